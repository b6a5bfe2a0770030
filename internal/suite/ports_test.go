//go:build unix

package suite

import (
	"net"
	"os"
	"os/exec"
	"testing"
)

func TestClosedListenerFreesItsPortWhileProcessesStart(t *testing.T) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		for t.Context().Err() == nil {
			_ = exec.Command(os.Args[0], "-test.list=^$").Run() // only the fork matters
		}
	}()
	t.Cleanup(func() { <-done })
	address := ReserveAddress(t)
	for range 200 {
		l, err := net.Listen("tcp", address)
		if err == nil {
			err = awaitedListener{l}.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
