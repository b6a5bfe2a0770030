package rama_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestAppendOutcome compares Depot.Stored with the depot's contents, in process and across workers.
func TestAppendOutcome(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*text", Random, DepotMigration("text", func(v any) any { return v.(string) }))
		setup.DeclareDepot("*routed", HashBy(func(v any) any { return v.(string) }))
		setup.DeclareDepot("*internal", Disallow)
		setup.DeclareDepot("*throws", Random)
		setup.DeclareDepot("*forwards", Random)
		topologies.Stream("throw").SourceWith(SourceOptions{Depot: "*throws", Retry: NoRetry}, "*v", Throw("no"))
		topologies.Stream("forward").SourceWith(SourceOptions{Depot: "*forwards", Retry: NoRetry}, "*v",
			DepotAppend("*text", "*v", FullAck))
	})
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := timeoutContext(t)
		if err := c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		for _, test := range []struct {
			module, depot string
			record        any
			stored        bool
			is            error
		}{
			{"Missing", "*text", "a", false, ErrModuleNotFound},
			{"M", "*missing", "a", false, ErrObjectNotFound},
			{"M", "*internal", "a", false, ErrDisallowed},
			{"M", "*text", make(chan int), false, nil},
			{"M", "*text", 7, false, nil},
			{"M", "*routed", 7, false, nil},
			{"M", "*throws", 7, true, nil},
			{"M", "*forwards", 7, true, nil}, // only the topology's own append stores nothing
		} {
			depot := c.Depot(test.module, test.depot)
			_, err := depot.Append(ctx, test.record)
			stored, known := depot.Stored(fmt.Errorf("wrapped: %w", err))
			if !known || stored != test.stored || errors.As(err, new(*TopologyError)) != stored ||
				test.is != nil && !errors.Is(err, test.is) {
				t.Errorf("%v: stored %v, known %v: %v", test, stored, known, err)
			}
			first, _ := depot.PartitionInfo(ctx, 0) // a missing depot has no records
			second, _ := depot.PartitionInfo(ctx, 1)
			if n := first.End + second.End; (n == 1) != stored {
				t.Errorf("%v: the depot has %d records", test, n)
			}
		}
	})
}

// TestAppendOutcomeAfterCancellation cancels an append whose record is being processed, and is therefore stored.
func TestAppendOutcomeAfterCancellation(t *testing.T) {
	for _, c := range []*Cluster{NewCluster(), Joined(t.TempDir(), 1)} {
		defer c.Close()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		release := make(chan struct{})
		defer close(release)
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			topologies.Stream("s").Source("*in", "*v", Async(func(context.Context) (any, error) {
				cancel()
				<-release
				return nil, nil
			}))
		})
		if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		depot := c.Depot("M", "*in")
		_, err := depot.Append(ctx, 1)
		if _, known := depot.Stored(err); known || !errors.Is(err, context.Canceled) {
			t.Errorf("known %v: %v", known, err)
		}
		if _, err := depot.Append(ctx, 2); err != context.Canceled {
			t.Errorf("programs compare a context's error with ==, but got %#v", err)
		}
	}
}

// TestAppendAtLeastOnce crashes a task after it has stored the record, and compares the outcome with the depot.
func TestAppendAtLeastOnce(t *testing.T) {
	for name, test := range map[string]struct {
		faults        string
		body          Stmt
		refuseResend  bool
		copies        int64
		fails         bool
		stored, known bool
	}{
		"no fault":         {"delay", Do(), false, 1, false, true, true},
		"crash":            {"stop task 0 after write 1", Do(), false, 2, false, true, true},
		"failing topology": {"delay", Throw("no"), false, 1, true, true, true},
		"refused resend":   {"stop task 0 after write 1", Do(), true, 1, true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			attempts := 0
			m := Module("M", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*d", HashBy(func(v any) any {
					attempts++
					if attempts > 1 && test.refuseResend {
						panic("refused")
					}
					return v
				}))
				topologies.Stream("s").SourceWith(SourceOptions{Depot: "*d", Retry: NoRetry}, "*v", test.body)
			})
			c := NewCluster(Faults(test.faults))
			defer c.Close()
			if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
				t.Fatal(err)
			}
			depot := c.Depot("M", "*d")
			_, err := depot.AppendAtLeastOnce(t.Context(), 1)
			stored, known := depot.Stored(err)
			if (err != nil) != test.fails || stored != test.stored || known != test.known {
				t.Errorf("stored %v, known %v: %v", stored, known, err)
			}
			if info, err := depot.PartitionInfo(t.Context(), 0); err != nil || info.End != test.copies {
				t.Errorf("the depot has %d records, want %d: %v", info.End, test.copies, err)
			}
		})
	}
}

// TestCloseStoresAsyncAppends closes a durable cluster while appends are queued and their contexts have ended.
func TestCloseStoresAsyncAppends(t *testing.T) {
	const records = 2000
	dir, m := t.TempDir(), Module("M", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) })
	for run := range int64(2) {
		c := NewCluster(OnDisk(dir))
		if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		in := c.Depot("M", "*in")
		if info, err := in.PartitionInfo(t.Context(), 0); err != nil || info.End != run*records {
			t.Errorf("run %d: %+v, %v", run, info, err)
		}
		for i := range records {
			request, done := context.WithCancel(t.Context())
			in.AppendAsync(request, i, []Option{FullAck, AppendAck, NoAck}[i%3])
			done()
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}
