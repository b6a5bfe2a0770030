package prompt

import (
	"context"
	"testing"
	"testing/synctest"
)

func TestSequenceKeepsItsOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Sequence
		ended, slow := make(chan string, 4), make(chan struct{})
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		go s.add(t.Context(), func() { <-slow; ended <- "first" })()
		go s.add(canceled, func() { ended <- "canceled" })()
		go s.add(t.Context(), func() { ended <- "second" })()
		go s.add(t.Context(), func() { ended <- "third" })()
		synctest.Wait()
		close(slow)
		for _, want := range []string{"canceled", "first", "second", "third"} {
			if got := <-ended; got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	})
}
