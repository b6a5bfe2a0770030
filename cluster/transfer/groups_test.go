package transfer_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const groupTasks = 4

// versions are the declarations of a module whose depot takes groups at first.
var versions = map[string]func(*Setup, *Topologies){
	"same":      func(s *Setup, _ *Topologies) { s.DeclareDepot("*in", HashBy("k")) },
	"other key": func(s *Setup, _ *Topologies) { s.DeclareDepot("*in", HashBy("n")) },
	"stream": func(s *Setup, topologies *Topologies) {
		s.DeclareDepot("*in", HashBy("k"))
		topologies.Stream("s").Source("*in", "*record")
	},
	"random": func(s *Setup, _ *Topologies) { s.DeclareDepot("*in", Random) },
	// A client cannot see the migration of a depot without a partitioner.
	"migration": func(s *Setup, _ *Topologies) {
		s.DeclareDepot("*in", Random, DepotMigration("m", func(r map[string]any) any { r["migrated"] = true; return r }))
	},
}

func version(t *testing.T, name string) *engine.Module {
	t.Helper()
	m, err := ramabridge.Module(Module("M", versions[name]))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func launchGrouped(t *testing.T, name string, before ...func(*clustertest.Cluster)) *clustertest.Cluster {
	t.Helper()
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	for _, prepare := range before {
		prepare(c)
	}
	if err := c.Launch(t.Context(), version(t, name), engine.Launch{Tasks: groupTasks, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	return c
}

// disturbedClient runs an operation during the first large call of AppendGroups. The operation calls send to start the
// append.
type disturbedClient struct {
	*clustertest.Cluster
	once      sync.Once
	operation func(send func())
}

func (c *disturbedClient) AppendGroups(
	ctx context.Context, module, depot string, records []any, level task.AckLevel,
) (pending []engine.Pending, err error) {
	var call sync.WaitGroup
	send := sync.OnceFunc(func() {
		call.Go(func() { pending, err = c.Cluster.AppendGroups(ctx, module, depot, records, level) })
	})
	if len(records) > 100 {
		c.once.Do(func() { c.operation(send) })
	}
	send()
	call.Wait()
	return pending, err
}

// TestGroupsSurviveOperations checks that each record is stored once, in a partition that a version has chosen, and in
// order.
func TestGroupsSurviveOperations(t *testing.T) {
	n := suite.Size(6_000, 30_000)
	for _, next := range []string{"same", "other key", "stream", "migration"} {
		for _, operation := range []string{"crash", "update", "crash and update"} {
			t.Run(next+"/"+operation, func(t *testing.T) {
				first, ctx, disturbed := "same", t.Context(), false
				if operation == "crash" {
					first = next
				}
				c := &disturbedClient{Cluster: launchGrouped(t, first)}
				c.operation = func(send func()) {
					var err error
					switch disturbed = true; operation {
					case "crash":
						send()
						err = errors.Join(c.Kill("M", 1), c.Revive(ctx, "M", 1))
					case "update":
						send()
						err = c.Update(ctx, version(t, next), nil)
					default:
						err = c.CrashAndUpdate(ctx, version(t, next), send)
					}
					if err != nil {
						t.Error(err)
					}
				}
				r, err := load(ctx, c, "*in", strings.NewReader(keyedRecords(n)), nil, nil)
				if err != nil || r.Stored.String() != fmt.Sprint("1-", n) || disturbed == (first == "stream") {
					t.Fatalf("disturbed: %v, %+v, %v", disturbed, r, err)
				}
				checkGrouped(t, c.Cluster, n, next)
			})
		}
	}
}

func checkGrouped(t *testing.T, c *clustertest.Cluster, n int, next string) {
	t.Helper()
	seen := map[int64]bool{}
	for p := range groupTasks {
		offsets, err := c.PartitionInfo(t.Context(), "M", "*in", p)
		records, readErr := c.Read(t.Context(), "M", "*in", p, 0, offsets.End)
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}
		last := map[bool]int64{} // by version, because an update can store records in the gaps of another partition
		for _, r := range records {
			m := r.(*value.Map)
			v, _ := m.Get("n")
			i := v.(int64)
			byOld, byNew := value.TaskOf(i%7, groupTasks) == p, next == "other key" && value.TaskOf(i, groupTasks) == p
			isMigrated := m.Has("migrated")
			if seen[i] || isMigrated != (next == "migration") || !byOld && !byNew && !isMigrated {
				t.Fatalf("partition %d has %s; seen before: %v", p, m, seen[i])
			}
			if byOld && (byNew || isMigrated) {
				seen[i] = true // either version may have stored it
				continue
			}
			if i < last[byOld] {
				t.Fatalf("partition %d has record %d after %d", p, i, last[byOld])
			}
			seen[i], last[byOld] = true, i
		}
	}
	if len(seen) != n {
		t.Errorf("the depot has %d records, want %d", len(seen), n)
	}
}

func TestNothingIsStoredAfterAnInvalidRecord(t *testing.T) {
	for _, bad := range []string{"{\"k\": \n", "5\n"} { // invalid JSON, and a record that the partitioner refuses
		c := launchGrouped(t, "same")
		r, err := load(t.Context(), c, "*in", strings.NewReader(keyedRecords(5000)+bad+keyedRecords(5000)), nil, nil)
		if err == nil || r.FailedAt != 5001 || r.Stored.String() != "1-5000" || r.Unknown != nil || r.Complete {
			t.Fatalf("%+v, %v", r, err)
		}
		checkGrouped(t, c, 5000, "same")
	}
}

// TestGroupWithLostAnswer withholds a worker's answer to a stored group until the client has retried it.
func TestGroupWithLostAnswer(t *testing.T) {
	for _, next := range []string{"same", "other key", "stream"} {
		t.Run(next, func(t *testing.T) {
			t.Parallel()
			ctx, stored, withheld := t.Context(), make(chan struct{}), atomic.Bool{}
			withhold := func(c *clustertest.Cluster, from int) {
				if from != clustertest.FromClient {
					return
				}
				offsets, _ := c.PartitionInfo(ctx, "M", "*in", value.TaskOf(int64(0), groupTasks))
				if offsets.End > 0 && withheld.CompareAndSwap(false, true) {
					close(stored)
					<-ctx.Done()
				}
			}
			c := launchGrouped(t, "same", func(c *clustertest.Cluster) {
				c.Delay = func(from int, _ string) { withhold(c, from) }
			})
			client := c.NewClient()
			t.Cleanup(func() { client.Close() })
			var records []any
			for i := range int64(10) {
				records = append(records, value.MapOf("k", int64(0), "n", i))
			}
			crashed := make(chan error)
			go func() {
				<-stored
				crashed <- c.CrashAndUpdate(ctx, version(t, next), func() {})
			}()
			pending, err := client.AppendGroups(ctx, "M", "*in", records, task.FullAck)
			if err := errors.Join(err, <-crashed); err != nil || slices.Contains(pending, nil) {
				t.Fatalf("got %v, %v", pending, err)
			}
			if got := strings.Count(export(t, c, "*in").String(), "\n"); got != len(records) {
				t.Errorf("the depot has %d records, want %d", got, len(records))
			}
		})
	}
}

// unavailableClient is the client of a module that has no workers.
type unavailableClient struct {
	transfer.Client
	waiting func()
}

func (c unavailableClient) AppendGroups(
	ctx context.Context, _, _ string, records []any, _ task.AckLevel,
) ([]engine.Pending, error) {
	c.waiting()
	<-ctx.Done()
	for range 100 {
		runtime.Gosched() // a real client takes a moment to return
	}
	return make([]engine.Pending, len(records)), ctx.Err()
}

// A node that shuts down cancels its REST requests without a grace period.
func TestCanceledBatchIsKnownNotToBeStored(t *testing.T) {
	for range 20 {
		ctx, cancel := context.WithCancel(t.Context())
		to := transfer.Depot{Client: unavailableClient{waiting: cancel}, Grouped: true, KeepGoing: true}
		to.Send(ctx, func() (transfer.Record, bool) { return transfer.Record{}, true }, func(o *transfer.Outcome) {
			if stored, known := o.Stored(); stored || !known {
				t.Fatalf("a record that was never sent has stored = %v, known = %v", stored, known)
			}
		})
	}
}

// TestRandomDepotKeepsOrderThroughUpdate has an update overtake some groups of a batch after the others are stored.
func TestRandomDepotKeepsOrderThroughUpdate(t *testing.T) {
	c := &disturbedClient{Cluster: launchGrouped(t, "random")}
	ctx, records := t.Context(), 3000
	c.operation = func(send func()) {
		before, err := c.PartitionInfo(ctx, "M", "*in", 0)
		err = errors.Join(err, c.Kill("M", 1))
		send()
		waitFor(t, "the group of the other worker", func() bool {
			now, _ := c.PartitionInfo(ctx, "M", "*in", 0)
			return now.End > before.End
		})
		if err := errors.Join(err, c.CrashAndUpdate(ctx, version(t, "random"), func() {})); err != nil {
			t.Error(err)
		}
	}
	if r, err := load(ctx, c, "*in", strings.NewReader(keyedRecords(records)), nil, nil); err != nil {
		t.Fatalf("%+v, %v", r, err)
	}
	for p := range groupTasks {
		offsets, err := c.PartitionInfo(ctx, "M", "*in", p)
		stored, readErr := c.Read(ctx, "M", "*in", p, 0, offsets.End)
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}
		if !slices.IsSortedFunc(stored, func(a, b any) int {
			first, _ := a.(*value.Map).Get("n")
			second, _ := b.(*value.Map).Get("n")
			return value.Compare(first, second)
		}) {
			t.Errorf("partition %d is not in input order", p)
		}
		records -= len(stored)
	}
	if records != 0 {
		t.Errorf("the number of stored records is off by %d", -records)
	}
}
