package process

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// alertInterval is how often a worker looks for a reason to alert its node.
const alertInterval = time.Second

// sendAlerts prints "alert" whenever a retry has failed or a task thread is busy with one event, until stop is called.
// An alert is only a hint: the node then asks the tasks, and decides whether there is a problem.
func (p *process) sendAlerts(busy func(within time.Duration) []task.Busy, out io.Writer) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(alertInterval):
			}
			if p.failures.retryFailed.Swap(false) || len(busy(alertInterval)) > 0 {
				fmt.Fprintln(out, "alert")
			}
		}
	}()
	return cancel
}
