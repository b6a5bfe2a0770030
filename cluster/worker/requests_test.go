package worker

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// slowReader is a link handler that sleeps in each call to Receive.
type slowReader struct {
	discardHandler
	pause time.Duration
}

func (r slowReader) Receive(*link.Link, [][]byte) { time.Sleep(r.pause) }

// TestAwaitDelivery checks that a worker waits only a limited time for a slow or stalled client to receive data. The
// limit matters because the wait blocks the selects of other clients.
func TestAwaitDelivery(t *testing.T) {
	for name, c := range map[string]struct{ pause, want time.Duration }{
		"fast":    {10 * time.Millisecond, 200 * time.Millisecond},
		"slow":    {900 * time.Millisecond, deliveryTimeout},
		"stalled": {time.Minute, stallTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			var net link.Memory
			reader := link.New(link.Options{Self: link.Peer{ID: "reader", Incarnation: 1},
				Accept: func(*link.Link, []byte) (link.Handler, error) { return slowReader{pause: c.pause}, nil }})
			defer reader.Close()
			net.Listen("r:1", reader)
			writer := link.New(link.Options{Self: link.Peer{ID: "writer", Incarnation: 1}, Dial: net.Dial})
			defer writer.Close()
			l := writer.Dial("r:1", "", nil, discardHandler{})
			for range 20 {
				if err := l.Send(make([]byte, 2*maxUncountedBytes-100)); err != nil {
					t.Fatal(err)
				}
			}
			began := time.Now()
			awaitDelivery(t.Context(), l)
			if took := time.Since(began).Truncate(10 * time.Millisecond); took != c.want {
				t.Errorf("%s client: waited %v, want %v", name, took, c.want)
			}
		})
	}
}
