//go:build medium

package bench

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// TestBacklog runs the backlog benchmarks at a small size. A benchmark fails if either system returns a wrong count.
func TestBacklog(t *testing.T) {
	small := backlogSize{records: 30, rounds: 1}
	for _, run := range []func(context.Context) (Figure, error){small.stream, small.microbatch, small.query} {
		f, err := run(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", f.Name, err)
		}
		hasPeer := f.PeerValue > 0
		if f.Value <= 0 || hasPeer != (findPostgres() != nil) {
			t.Errorf("got %v, want a result for each installed system", f)
		}
	}
}

func TestBacklogChecksTheCount(t *testing.T) {
	for _, c := range []struct {
		counts   []int64 // what the reads return; the last one repeats
		writeErr error
		want     string
	}{
		{counts: []int64{0, 2, 3}, want: "<nil>"},
		{counts: []int64{0, 2}, want: "the final count is 2, want 3"},
		{counts: []int64{3, 4}, want: "the final count is 4, want 3"},
		{counts: []int64{2, 1}, want: "the count went backward from 2 to 1"},
		{counts: []int64{3}, writeErr: errors.New("disk full"), want: "disk full"},
	} {
		reads := 0
		allRead := make(chan struct{}) // closed by read
		read := func() (int64, error) {
			reads++
			if reads == len(c.counts) {
				close(allRead)
			}
			return c.counts[min(reads, len(c.counts))-1], nil
		}
		write := func() error {
			<-allRead
			return c.writeErr
		}
		rounds := backlogRounds{records: 3}
		if got := fmt.Sprint(rounds.run(write, read)); got != c.want {
			t.Errorf("counts %v: got %q, want %q", c.counts, got, c.want)
		}
	}
}
