//go:build unix

package link

import (
	"encoding/binary"
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"
)

// echo is a Handler that returns each message to its sender.
type echo struct{}

func (echo) Receive(l *Link, messages [][]byte) {
	for _, m := range messages {
		l.Send(m)
	}
}
func (echo) Gone(*Link, error) {}

// replyWaiters is a Handler with one channel for each goroutine that waits for a reply. The first four bytes of a reply
// are the index of the channel to signal.
type replyWaiters []chan struct{}

func (c replyWaiters) Receive(_ *Link, messages [][]byte) {
	for _, m := range messages {
		c[binary.BigEndian.Uint32(m)] <- struct{}{}
	}
}
func (replyWaiters) Gone(*Link, error) {}

func cpu() time.Duration {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkRoundTrips measures round trips of 100-byte messages over TCP, within one process. Many
// goroutines each send a message and wait for its reply.
//
// It also tries several values of writerYields. The more often the link's writer lets other goroutines run first, the
// more messages it can put into one frame.
func BenchmarkRoundTrips(b *testing.B) {
	for _, inFlight := range []int{64, 1024} {
		for _, n := range []int{0, 1, 2, 3} {
			b.Run(fmt.Sprintf("flying=%d/yields=%d", inFlight, n), func(b *testing.B) {
				defer func(before int) { writerYields = before }(writerYields)
				writerYields = n
				roundTrips(b, inFlight)
			})
		}
	}
}

func roundTrips(b *testing.B, inFlight int) {
	worker := New(Options{Self: Peer{"worker", 1}, Accept: func(*Link, []byte) (Handler, error) { return echo{}, nil }})
	client := New(Options{Self: Peer{"client", 1}, Dial: Network(nil)})
	defer worker.Close()
	defer client.Close()
	answers := make(replyWaiters, inFlight)
	for i := range answers {
		answers[i] = make(chan struct{}, 1)
	}
	l := client.Dial(listen(b, worker, nil), "worker", nil, answers)
	if err := l.Ready(b.Context()); err != nil {
		b.Fatal(err)
	}
	b.ResetTimer()
	before := cpu()
	var all sync.WaitGroup
	for i := range inFlight {
		all.Go(func() {
			for range (b.N + i) / inFlight {
				m := binary.BigEndian.AppendUint32(make([]byte, 0, 100), uint32(i))
				if l.Send(m[:100]) != nil {
					b.Error("the link has ended")
					return
				}
				<-answers[i]
			}
		})
	}
	all.Wait()
	b.StopTimer()
	b.ReportMetric(float64((cpu()-before).Nanoseconds())/float64(b.N), "cpu-ns/op")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "trips/s")
}
