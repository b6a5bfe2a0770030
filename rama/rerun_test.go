package rama_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// logModule returns a module that runs the given statements for each record, and then appends the record to a list.
func logModule(retry Retry, before ...Stmt) *ModuleDef {
	return Module("Log", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		s := topologies.Stream("log")
		s.DeclarePState("$$log", MapSchema(String, ListSchema(String)))
		s.SourceWith(SourceOptions{Depot: "*in", Retry: retry}, "*v", Do(before...),
			LocalTransform("$$log", Key(logKey), AfterElem, TermVal("*v")))
	})
}

// In a module with two tasks, logKey hashes to task 0 and farKey hashes to task 1.
var logKey, farKey = HashingKeys("log", 2)[0], HashingKeys("log", 2)[1]

// rerunResult launches m and appends the records "a", "b" and "c". It returns the module's log of the records that it
// has processed.
func rerunResult(ctx context.Context, c *Cluster, m *ModuleDef, l Launch, settle func() error) (string, error) {
	if err := c.Launch(ctx, m, l); err != nil {
		return "", err
	}
	for _, v := range []string{"a", "b", "c"} {
		// Ignore the error. If a simulated crash makes Append fail, the record has still been stored.
		_, _ = c.Depot("Log", "*in").Append(ctx, v)
	}
	if err := settle(); err != nil {
		return "", err
	}
	var log []string
	err := c.PState("Log", "$$log").SelectInto(ctx, &log, Key(logKey))
	return strings.Join(log, ""), err
}

func TestRerun(t *testing.T) {
	plain := Launch{Tasks: 2, Threads: 2}
	replicated := Launch{Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 3}
	hops := Do(HashPartition(farKey), HashPartition(logKey))
	for _, c := range []struct {
		name         string
		module       *ModuleDef
		launch       Launch
		faults, want string
	}{
		{"last record", logModule(Individual), plain, "rerun task 0 after write 2", "abbc"},
		{"in order", logModule(Individual), plain, "rerun 2 records of task 0 after write 3", "abcbc"},
		{"fewer records than requested", logModule(AllAfter), plain,
			"rerun 9 records of task 0 after write 2", "ababc"},
		{"waits for the hops", logModule(Individual, hops), plain, "rerun 2 records of task 0 after write 3", "ababc"},
		{"replicated", logModule(Individual), replicated, "rerun 3 records of task 0 after write 3", "abcabc"},
		{"twice", logModule(Individual), plain, "rerun task 0 after write 1; rerun task 0 after write 2", "aaabc"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster := NewCluster(Faults(c.faults))
			got, err := rerunResult(t.Context(), cluster, c.module, c.launch, func() error { return nil })
			if err = errors.Join(err, cluster.Close()); err != nil || got != c.want {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestRerunSparesNoRetry(t *testing.T) {
	c := NewCluster(Faults("rerun task 0 after write 2"))
	got, err := rerunResult(t.Context(), c, logModule(NoRetry), Launch{Tasks: 2, Threads: 2},
		func() error { return nil })
	if err != nil || got != "abc" {
		t.Errorf("got %q, %v", got, err)
	}
	if err := c.Close(); err == nil || !strings.Contains(err.Error(), "had started no record that a stream topology") {
		t.Errorf("Close: %v", err)
	}
}

// searchLogs runs module m under ExploreFaults, with up to k faults per run. It returns the contents of $$log after
// each run.
func searchLogs(t *testing.T, m *ModuleDef, faults string, k int) (logs []string) {
	t.Helper()
	_, err := ExploreFaults(t.Context(), faults, k, func(ctx context.Context, r *FaultRun) error {
		log, err := rerunResult(ctx, r.NewCluster(), m, Launch{Tasks: 2, Threads: 2}, r.Settle)
		logs = append(logs, log)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return logs
}

func TestSearchTriesEveryLengthOfRerun(t *testing.T) {
	want := []string{"abc", "aabc", "abbc", "ababc", "abcc", "abcbc", "abcabc"}
	if got := searchLogs(t, logModule(Individual), "rerun", 1); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestOtherFaultsDoNotRerun checks that a topology without partitioners processes each record exactly once, despite
// crashes and network faults. Only the "rerun" fault can make it repeat a record.
func TestOtherFaultsDoNotRerun(t *testing.T) {
	for _, got := range searchLogs(t, logModule(Individual), "stop; lose; double; delay", 2) {
		if got != "abc" {
			t.Fatalf("got %q", got)
		}
	}
}

// TestInterruptedRerunIsRetried checks that a rerun reaches the last record, "c", even if another fault interrupts it.
// A rerun is a fault that makes a task process its recent records again.
func TestInterruptedRerunIsRetried(t *testing.T) {
	m := logModule(AllAfter, HashPartition(farKey), HashPartition(logKey))
	for _, got := range searchLogs(t, m, "rerun; stop; lose", 2) {
		if !strings.HasSuffix(got, "c") || !strings.Contains(got, "a") || !strings.Contains(got, "b") {
			t.Fatalf("got %q", got)
		}
	}
}

func TestRerunOfAMirror(t *testing.T) {
	owner := Module("Owner", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random, Global) })
	reader := Module("Reader", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*in", "Owner", "*in")
		s := topologies.Stream("count")
		s.DeclarePState("$$n", Long, Global)
		s.Source("*in", "_", GlobalPartition(), LocalTransform("$$n", NilToVal(0), Term(ops.Inc)))
	})
	_, err := ExploreFaults(t.Context(), "rerun", 1, func(ctx context.Context, r *FaultRun) error {
		c, l := r.NewCluster(), Launch{Tasks: 1, Threads: 1}
		if err := errors.Join(c.Launch(ctx, owner, l), c.Launch(ctx, reader, l)); err != nil {
			return err
		}
		_, err := c.Depot("Owner", "*in").Append(ctx, "a")
		if err = errors.Join(err, r.Settle()); err != nil {
			return err
		}
		n, err := c.PState("Reader", "$$n").SelectOne(ctx, Stay)
		if err == nil && !Equal(n, 1) {
			err = fmt.Errorf("counted %v", n)
		}
		return err
	})
	var found *FaultError
	if !errors.As(err, &found) || found.Err.Error() != "counted 2" {
		t.Errorf("got %v", err)
	}
}
