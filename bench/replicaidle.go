package bench

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"
)

// replicaIdle measures the CPU use of idle replicas that hold data. It reports the busiest process.
func (s replicationSize) replicaIdle(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "replica-idle", Unit: "%", RatioAtMost: 4, Peer: "the busiest idle worker of the same module at factor 1",
		What: fmt.Sprintf("share of one core that the busiest idle replica process uses over %v", s.idle),
	}
	if runtime.GOOS != "linux" {
		f.Skipped = "reading the CPU time of a process requires Linux"
		return f, nil
	}
	err := s.withReplicas(ctx, func(c *nodeCluster) error {
		if err := c.launchUnreplicated(ctx); err != nil {
			return err
		}
		for _, module := range []string{"Words", unreplicated} {
			if _, err := floodDepot(ctx, c.client.Depot(module, "*words"), s.appends/4); err != nil {
				return err
			}
		}
		workers, err := c.workers(ctx, unreplicated)
		if err != nil {
			return err
		}
		// Wait for the background work that the appends have caused.
		if err := sleep(ctx, s.idle/6); err != nil {
			return err
		}
		before, err := c.awaitReplicas(ctx, "Words", s.balanceTimeout)
		if err != nil {
			return err
		}
		shares, err := cpuShares(ctx, slices.Concat(before, workers), s.idle)
		if err != nil {
			return err
		}
		var leader, follower float64
		for i, p := range before {
			if p.term != 0 {
				leader = max(leader, shares[i])
			} else {
				follower = max(follower, shares[i])
			}
		}
		f.Value, f.PeerValue = max(leader, follower), slices.Max(shares[len(before):])
		f.note("leader %s, follower %s", number(leader, f.Unit), number(follower, f.Unit))
		after, err := c.awaitReplicas(ctx, "Words", 0)
		if err == nil && !slices.Equal(before, after) {
			f.Failed = "a leader changed or a replica restarted during the measurement"
		}
		return err
	})
	return f, err
}

// cpuShares observes the processes for the given period, and returns the CPU use of each as a percentage of one core.
func cpuShares(ctx context.Context, processes []replicaProcess, period time.Duration) (shares []float64, err error) {
	began := time.Now()
	before := make([]time.Duration, len(processes))
	for i, p := range processes {
		if before[i], err = cpuTime(p.pid); err != nil {
			return nil, err
		}
	}
	if err := sleep(ctx, period); err != nil {
		return nil, err
	}
	for i, p := range processes {
		after, err := cpuTime(p.pid)
		if err != nil {
			return nil, err
		}
		shares = append(shares, 100*(after-before[i]).Seconds()/time.Since(began).Seconds())
	}
	return shares, nil
}
