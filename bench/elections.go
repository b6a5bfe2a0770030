package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

const (
	// termChanges is the unit of the benchmark "false-elections", which counts changes of the Raft term.
	termChanges = "terms"
	// lightLoad is the number of appends per second in the benchmark "false-elections".
	lightLoad = 20
	// busyLoop is a shell script that uses a whole core until its parent exits.
	busyLoop = `while kill -0 "$PPID"; do :; done`
)

// falseElections counts unnecessary Raft elections, which occur although no replica has failed. To provoke them, it
// runs two busy loops that compete with the replicas for the CPU.
func (s replicationSize) falseElections(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "false-elections", Unit: termChanges,
		What: fmt.Sprintf("new Raft terms of 3 replicated workers in %v, beside two busy loops, at %d appends/s (at most 0)",
			s.elections, lightLoad),
		Peer: "new terms after one leader is killed",
	}
	if _, err := exec.LookPath("sh"); err != nil {
		f.Skipped = "the busy loops require sh, which is not in PATH"
		return f, nil
	}
	err := s.withReplicas(ctx, func(c *nodeCluster) error {
		before, err := c.terms(ctx)
		if err != nil {
			return err
		}
		if err := withBusyLoops(2, func() error { return appendLightly(ctx, c, s.elections, &f) }); err != nil {
			return err
		}
		after, err := c.terms(ctx)
		if err != nil {
			return err
		}
		if f.Value = float64(after - before); f.Value > 0 {
			f.Failed = "a worker held an election"
		}
		f.PeerValue, err = c.termsAfterKill(ctx, after)
		return err
	})
	return f, err
}

// termsAfterKill kills a leader, waits for the sum of the workers' Raft terms to exceed oldSum, and returns the
// increase. The increase proves that the benchmark can detect an election.
func (c *nodeCluster) termsAfterKill(ctx context.Context, oldSum uint64) (float64, error) {
	all, err := c.awaitReplicas(ctx, "Words", 0)
	if err != nil {
		return 0, err
	}
	leader, err := os.FindProcess(all[slices.IndexFunc(all, func(p replicaProcess) bool { return p.term != 0 })].pid)
	if err != nil {
		return 0, err
	}
	if err := leader.Kill(); err != nil {
		return 0, err
	}
	var newSum uint64
	err = poll(ctx, "a higher term", func() (ok bool, err error) {
		newSum, err = c.terms(ctx)
		return newSum > oldSum, err
	})
	return float64(newSum) - float64(oldSum), err
}

// terms returns the sum of all workers' Raft terms. It gets each term from the worker's leader replica, because the
// cluster metadata lags behind elections.
func (c *nodeCluster) terms(ctx context.Context) (sum uint64, err error) {
	err = poll(ctx, "the leaders to report their terms", func() (bool, error) {
		state, i, err := c.instance(ctx, "Words")
		if err != nil {
			return false, err
		}
		workers := c.admin.Telemetry(ctx, state, func(m *meta.Module, _ meta.Worker) bool { return m.Name == "Words" })
		sum = 0
		for _, w := range workers {
			if w.Group == nil {
				return false, nil
			}
			sum += w.Group.Term
		}
		return len(workers) == len(i.Workers), nil
	})
	return sum, err
}

// withBusyLoops calls run under CPU load from the given number of busy loops. The loops are child processes, because
// busy goroutines would starve the cluster nodes that run in this process.
func withBusyLoops(count int, run func() error) (err error) {
	for range count {
		loop, startErr := startChild(exec.Command("sh", "-c", busyLoop))
		if startErr != nil {
			return startErr
		}
		defer func() {
			select {
			case <-loop.done:
				if err == nil {
					err = errors.Join(errors.New("a busy loop exited during the measurement"), loop.err)
				}
			default:
				err = errors.Join(err, loop.stop(syscall.SIGKILL))
			}
		}()
	}
	return run()
}

// appendLightly appends lightLoad records per second, one at a time, for the given period. It adds a note to f with the
// number of appends and the highest latency.
func appendLightly(ctx context.Context, c *nodeCluster, period time.Duration, f *Figure) error {
	depot := c.client.Depot("Words", "*words")
	count, slowest := 0, time.Duration(0)
	for end := time.Now().Add(period); count == 0 || time.Now().Before(end); count++ {
		began := time.Now()
		if _, err := depot.Append(ctx, word{fmt.Sprint("word-", count%1000)}); err != nil {
			return err
		}
		took := time.Since(began)
		slowest = max(slowest, took)
		if err := sleep(ctx, time.Second/lightLoad-took); err != nil {
			return err
		}
	}
	f.note("%d appends, the slowest in %s", count, number(slowest.Seconds()*1e3, "ms"))
	return nil
}
