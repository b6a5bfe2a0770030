package supervisor

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// suspectAfter is how many consecutive pings a process must fail to answer before it is reported as unresponsive.
const suspectAfter = 5

// heartbeat is the state shared by the goroutines that send "ping" to a process and read its "pong".
type heartbeat struct {
	// pings asks the writeCommands goroutine to send "ping".
	pings chan struct{}
	// gotPong is set whenever the process prints "pong".
	gotPong atomic.Bool
	// notReading is set while the node is not reading the process's output, for example because a log write is blocked.
	// During that time, an unanswered ping does not count against the process.
	notReading atomic.Bool
}

func newHeartbeat() *heartbeat { return &heartbeat{pings: make(chan struct{}, 1)} }

// watchHeartbeat pings a worker process until the process exits or is asked to stop. It returns true if the process
// must be killed. Pinging starts once the process has printed "pong" to show that it has started.
//
// watchHeartbeat counts missed pings instead of elapsed time, so that suspending the machine does not get a healthy
// worker killed.
func (w *worker) watchHeartbeat(beat *heartbeat, log *logFile, exited <-chan struct{}) (kill bool) {
	cfg := &w.s.cfg
	limit := max(2, int(cfg.FreezeLimit/cfg.Heartbeat))
	suspect := min(suspectAfter, limit-1)
	if cfg.FreezeLimit < 0 {
		limit, suspect = -1, suspectAfter
	}
	next := time.NewTimer(cfg.Heartbeat)
	defer next.Stop()
	for missed, probing := 0, false; ; next.Reset(cfg.Heartbeat) {
		select {
		case <-exited:
			return false
		case <-w.leave:
			// The worker has been asked to stop, so stop probing it. A shutdown has its own timeout, Config.Patience.
			return false
		case <-next.C:
		}
		switch {
		case beat.gotPong.Swap(false):
			if missed >= suspect {
				w.setUnresponsive(false)
				log.writeLine("-- the process is responding again")
				w.logger().Info("worker is responding again")
			}
			missed, probing = 0, true
		case !probing || beat.notReading.Load():
			continue
		default:
			missed++
		}
		switch missed {
		case suspect:
			w.setUnresponsive(true)
			log.writeLine(fmt.Sprintf("-- the process is not responding: %d heartbeats missed", missed))
			w.logger().Warn("worker is not responding", "missed heartbeats", missed)
		case limit:
			log.writeLine("-- " + w.freezeReason())
			w.logger().Error("killing unresponsive worker to restart it", "after", cfg.FreezeLimit)
			return true
		}
		select {
		case beat.pings <- struct{}{}:
		default: // skip this ping, because the process's standard input is full
		}
	}
}

func (w *worker) setUnresponsive(unresponsive bool) {
	w.updateStatus(func(s *Status) {
		if w.unresponsive = unresponsive; s.State == meta.Serving {
			s.Reason = w.servingReason()
		}
	})
}

// freezeReason returns the exit reason for a process that was killed because it stopped answering pings.
func (w *worker) freezeReason() string {
	return fmt.Sprintf("the process did not respond for %v and was killed", w.s.cfg.FreezeLimit)
}
