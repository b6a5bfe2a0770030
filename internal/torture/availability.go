package torture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	// PromisedOutage is how long a module may be unavailable because one node or link is impaired.
	PromisedOutage = 15 * time.Second
	// An outage that lasts longer than outageLimit is reported as a violation. The factor of 4 allows for a busy
	// machine.
	outageLimit = 4 * PromisedOutage
)

// awaitService waits until every workload has completed an append and a read on every worker. The appends also test the
// link between every pair of workers.
func (r *run) awaitService(ctx context.Context, limit time.Duration) error {
	workers := layout.Workers
	errs := make([]error, len(r.loads)*workers*workers)
	var probes sync.WaitGroup
	for n := range errs {
		l, from, to := r.loads[n/workers/workers], n/workers%workers, n%workers
		probes.Go(func() {
			probe, written := session{l, probeClient, r.clients[from%len(r.clients)].Router}, op{}
			what := fmt.Sprintf("workload %s on worker %d of %s", l.name, to, l.module)
			errs[n] = awaitWithin(ctx, limit, what, func(ctx context.Context) error {
				if written.Outcome != acknowledged {
					if written = l.write(ctx, probe, to, l.idOn(from)); written.Error != "" {
						return errors.New(written.Error)
					}
				}
				return probe.readBack(ctx, written)
			})
		})
	}
	probes.Wait()
	return cmp.Or(errs...)
}

// readBack checks that a key can be read after an append to that key was acknowledged. In the bank workload, the result
// must also include the appended transfer.
func (s session) readBack(ctx context.Context, written op) error {
	read := s.read(ctx, written.Key)
	if read.Error != "" {
		return errors.New(read.Error)
	}
	if _, ok := s.workload.(bank); ok {
		sent, _ := totals(written.Key, s.history.opsOn(written.Key), func(t op) bool {
			return !t.isRead() && t.doneBy() <= written.Return
		})
		if read.Result[0] < sent {
			return errors.New("the microbatch topology has not processed an acknowledged transfer")
		}
	}
	return nil
}

// requireService checks that the modules become available again after a fault. It repeats the check while keepChecking
// returns true, and adds the longest outage to the report.
func (r *run) requireService(ctx context.Context, fault string, faultStart time.Time, keepChecking func() bool) error {
	var longest time.Duration
	for {
		err := r.awaitService(ctx, max(outageLimit-time.Since(faultStart), PromisedOutage))
		outage := time.Since(faultStart)
		if v := (*Violation)(nil); errors.As(err, &v) {
			return violation("unavailable", "no service for %.0fs during the fault %s: %s", outage.Seconds(), fault, v.Message)
		} else if err != nil {
			return err
		}
		if longest = max(longest, outage); !keepChecking() {
			break
		}
		if err := sleep(ctx, 500*time.Millisecond); err != nil {
			return err
		}
		faultStart = time.Now()
	}
	r.logf("  longest outage: %.2fs", longest.Seconds())
	r.outages[fault] = append(r.outages[fault], longest)
	if longest > outageLimit {
		return violation("unavailable", "no service for %.0fs during the fault %s", longest.Seconds(), fault)
	}
	return nil
}

// trueFor returns a condition that holds for the duration d, starting now.
func trueFor(d time.Duration) func() bool {
	end := time.Now().Add(d)
	return func() bool { return time.Now().Before(end) }
}
