package clustertest_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

const shopTasks = 4

// An order is a record of the module Shop. All of its fields derive from its number.
func order(n int) any {
	return value.MapOf("n", int64(n), "user", fmt.Sprint("User ", n), "item", fmt.Sprint("item ", n))
}

// A routing is a way to declare the depot of orders, with a model of it.
type routing struct {
	name      string
	by        DepotPartitioner
	migration func(r map[any]any) any
	partition func(n int) int // nil if any partition is right
}

func hashOf(prefix string) func(n int) int {
	return func(n int) int { return value.TaskOf(fmt.Sprint(prefix, n), shopTasks) }
}

func lowerUser(r map[any]any) any {
	r["user"] = strings.ToLower(r["user"].(string))
	return r
}

func addCustomer(r map[any]any) any {
	r["customer"] = fmt.Sprint("customer ", r["n"])
	return r
}

var routings = []routing{
	{"field", HashBy("user"), nil, hashOf("User ")},
	{"other field", HashBy("item"), nil, hashOf("item ")},
	{"function", HashBy(func(r map[any]any) any { return r["item"] }), nil, hashOf("item ")},
	{"custom", PartitionBy(func(v any, n int) int { return int(v.(map[any]any)["n"].(int64)) % n }), nil,
		func(n int) int { return n % shopTasks }},
	{"random", Random, nil, nil},
	{"migrated value", HashBy("user"), lowerUser, hashOf("user ")},
	{"migrated field", HashBy("customer"), addCustomer, hashOf("customer ")},
	{"migrated function", HashBy(func(r map[any]any) any { return r["customer"].(string) }), addCustomer,
		hashOf("customer ")},
	{"migrated custom", PartitionBy(func(v any, n int) int { return value.TaskOf(v.(map[any]any)["customer"], n) }),
		addCustomer, hashOf("customer ")},
}

// shop returns a version of the module Shop. Its depot *relay passes orders on with DepotAppend. If stalls is set, its
// topology never finishes an order.
func (r routing) shop(t *testing.T, stalls bool) *engine.Module {
	m, err := ramabridge.Module(Module("Shop", func(setup *Setup, topologies *Topologies) {
		var options []Option
		if r.migration != nil {
			options = append(options, DepotMigration(r.name, r.migration))
		}
		setup.DeclareDepot("*orders", r.by, options...)
		topologies.Stream("s").Source("*orders", "*order", Async(func(ctx context.Context) (any, error) {
			if stalls {
				<-ctx.Done()
			}
			return nil, nil
		}))
		relay(setup, topologies)
	}))
	must(t, err)
	return m
}

func relay(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*relay", Random)
	topologies.Stream("relay").Source("*relay", "*order",
		Call(func(r map[any]any) any { return r["user"] }, "*order").Out("*user"),
		HashPartitionOf("*orders", "*user"),
		DepotAppend("*orders", "*order", AppendAck))
}

// shopClient is the part of a cluster that the tests of routing use.
type shopClient interface {
	Append(module, depot string, v any, level task.AckLevel) (engine.Pending, error)
	PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error)
	Read(ctx context.Context, module, depot string, partition int, from, to int64) ([]any, error)
	Migrations(ctx context.Context, module string) ([]engine.Migrating, error)
}

// storedOrders returns the numbers of the orders in each partition.
func storedOrders(t *testing.T, c shopClient) (out [shopTasks][]int) {
	t.Helper()
	for p := range out {
		var records []any
		for err := task.ErrLost; err != nil; {
			var offsets task.Offsets
			if offsets, err = c.PartitionInfo(t.Context(), "Shop", "*orders", p); err == nil {
				records, err = c.Read(t.Context(), "Shop", "*orders", p, 0, offsets.End)
			}
			if !simtest.Unsure(err) {
				must(t, err)
			}
		}
		for _, r := range records {
			n, _ := r.(*value.Map).Get("n")
			out[p] = append(out[p], int(n.(int64)))
		}
	}
	return out
}

// partitionsOf returns the partition of each stored copy of an order.
func partitionsOf(stored [shopTasks][]int, n int) (out []int) {
	for p, numbers := range stored {
		for _, other := range numbers {
			if other == n {
				out = append(out, p)
			}
		}
	}
	return out
}

// checkOrder checks that an order is stored once, and in the partition that one of the routings chooses.
func checkOrder(t *testing.T, stored [shopTasks][]int, n int, allowed ...routing) {
	t.Helper()
	got := partitionsOf(stored, n)
	if len(got) != 1 || !slices.ContainsFunc(allowed, func(r routing) bool {
		return r.partition == nil || r.partition(n) == got[0]
	}) {
		t.Errorf("order %d, routed by %q, is stored in the partitions %v", n, allowed[0].name, got)
	}
}

func awaitMigrations(t *testing.T, c shopClient) {
	t.Helper()
	suite.Eventually(t, "the migration finishes", func() bool {
		ms, err := c.Migrations(t.Context(), "Shop")
		return err == nil && (len(ms) == 0 || ms[0].Done == ms[0].Tasks)
	})
}

// orders appends numbered orders.
type orders struct {
	t       *testing.T
	c       shopClient
	pending []engine.Pending // by number
}

// send appends 8 orders without waiting, and returns their numbers.
func (o *orders) send(module, depot string) (numbers []int) {
	for range 8 {
		p, err := o.c.Append(module, depot, order(len(o.pending)), task.FullAck)
		must(o.t, err)
		numbers, o.pending = append(numbers, len(o.pending)), append(o.pending, p)
	}
	return numbers
}

func (o *orders) await(numbers []int) []int {
	o.t.Helper()
	for _, n := range numbers {
		must(o.t, awaitAck(o.pending[n]))
	}
	return numbers
}

// TestRecordsAreRoutedByMigratedForm appends records of the old form on every route, while each migration runs and
// after it has finished.
func TestRecordsAreRoutedByMigratedForm(t *testing.T) {
	front, err := ramabridge.Module(Module("Front", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*orders", "Shop", "*orders")
		relay(setup, topologies)
	}))
	must(t, err)
	local, err := engine.New(engine.Config{})
	must(t, err)
	defer local.Close()
	for _, c := range []interface {
		shopClient
		Launch(context.Context, *engine.Module, engine.Launch) error
		Update(context.Context, *engine.Module, []string) error
	}{local, emptyCluster(t, 2)} {
		must(t, c.Launch(t.Context(), routings[0].shop(t, false), engine.Launch{Tasks: shopTasks, Threads: 2}))
		must(t, c.Launch(t.Context(), front, engine.Launch{Tasks: 1}))
		o := &orders{t: t, c: c}
		for _, r := range routings {
			if r.migration == nil {
				continue
			}
			must(t, c.Update(t.Context(), r.shop(t, false), nil))
			for range 2 {
				direct := o.await(o.send("Shop", "*orders"))
				relayed := o.await(slices.Concat(o.send("Shop", "*relay"), o.send("Front", "*relay")))
				stored := storedOrders(t, c)
				for _, n := range slices.Concat(direct, relayed) {
					checkOrder(t, stored, n, r)
				}
				awaitMigrations(t, c)
			}
		}
	}
}

// TestMigrationKeepsOtherAppends checks what a migration must not change: the partition of a DepotAppend whose key
// stays the same, and the number of times that a record is converted. It also drops and rejects records.
func TestMigrationKeepsOtherAppends(t *testing.T) {
	r := routing{"count", HashBy("item"), func(r map[any]any) any {
		switch n := r["n"].(int64); n {
		case 0:
			return Tombstone
		case 1:
			panic("bad order")
		default:
			r["n"] = n + 100
		}
		return r
	}, nil}
	c := emptyCluster(t, 2)
	must(t, c.Launch(t.Context(), r.shop(t, false), engine.Launch{Tasks: shopTasks, Threads: 2}))
	o := &orders{t: t, c: c}
	direct, relayed := o.send("Shop", "*orders"), o.await(o.send("Shop", "*relay"))
	o.await(slices.Delete(slices.Clone(direct), 1, 2))
	err := awaitAck(o.pending[1])
	if stored, known := task.AppendOutcome(err); stored || !known || !strings.Contains(err.Error(), "bad order") {
		t.Errorf("the rejected append returns: %v", err)
	}
	var want [shopTasks][]int
	for _, n := range direct[2:] {
		want[hashOf("item ")(n)] = append(want[hashOf("item ")(n)], n+100)
	}
	for _, n := range relayed {
		want[hashOf("User ")(n)] = append(want[hashOf("User ")(n)], n+100)
	}
	for p, got := range storedOrders(t, c) {
		if slices.Sort(got); !slices.Equal(got, want[p]) {
			t.Errorf("partition %d has %v, want %v", p, got, want[p])
		}
	}
}

// TestRetriesAcrossUpdates crashes the workers during updates, which change the partitioner, while appends are
// unanswered. Some of these are stored, and the others have not arrived.
func TestRetriesAcrossUpdates(t *testing.T) {
	suite.OnlyMedium(t)
	type history struct {
		routings    []routing
		replication int
	}
	histories := []history{
		{[]routing{routings[2], routings[3], routings[0], routings[5]}, 1},
		{[]routing{routings[0], routings[1], routings[7], routings[6]}, 1},
		{[]routing{routings[3], routings[4], routings[2]}, 3},
	}
	if suite.Long() {
		for _, from := range routings {
			for _, to := range routings {
				histories = append(histories, history{[]routing{from, to}, 1})
			}
		}
	}
	for i, h := range histories {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			c := emptyCluster(t, 2)
			c.Replication = h.replication
			retryAcross(t, c, h.routings)
		})
	}
}

func retryAcross(t *testing.T, c *clustertest.Cluster, history []routing) {
	must(t, c.Launch(t.Context(), history[0].shop(t, true), engine.Launch{Tasks: shopTasks, Threads: 2}))
	o := &orders{t: t, c: c}
	var allowed [][]routing // by number
	send := func(rs ...routing) {
		for range o.send("Shop", "*orders") {
			allowed = append(allowed, rs)
		}
	}
	for i, next := range history[1:] {
		send(history[i])
		suite.Eventually(t, "the orders are stored", func() bool {
			stored := storedOrders(t, c)
			return len(slices.Concat(stored[:]...)) >= len(o.pending)
		})
		awaitMigrations(t, c)
		must(t, c.CrashAndUpdate(t.Context(), next.shop(t, i+2 < len(history)), func() { send(next) }))
	}
	for _, p := range o.pending {
		must(t, awaitAck(p))
	}
	stored := storedOrders(t, c)
	for n, rs := range allowed {
		checkOrder(t, stored, n, rs...)
	}
}

// TestSimRoutingAcrossUpdates updates the partitioner several times while appends are in flight.
func TestSimRoutingAcrossUpdates(t *testing.T) {
	simtest.Each(t, func(t *testing.T, seed int64, sim *sched.Sim) { simulateRouting(t, seed, sim, 1) })
}

func TestSimReplicatedRoutingAcrossUpdates(t *testing.T) {
	simtest.EachReplicated(t, func(t *testing.T, seed int64, sim *sched.Sim) { simulateRouting(t, seed, sim, 3) })
}

var repeatedMigration = regexp.MustCompile(`repeated migration [^"]+`)

func simulateRouting(t *testing.T, seed int64, sim *sched.Sim, replication int) {
	c, err := engine.New(engine.Config{Scheduler: sim, Seed: uint64(seed)})
	must(t, err)
	defer c.Close()
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	r := routings[rng.IntN(len(routings))]
	must(t, c.Launch(t.Context(), r.shop(t, false),
		engine.Launch{Tasks: shopTasks, Threads: 2, Workers: 2, ReplicationFactor: replication}))
	o, history := &orders{t: t, c: c}, []routing{r}
	var sentIn []int // by number: an index in history
	for range 4 {
		awaitMigrations(t, c)
		for range o.send("Shop", "*orders") {
			sentIn = append(sentIn, len(history)-1)
		}
		r = routings[rng.IntN(len(routings))]
		history = append(history, r)
		next := r.shop(t, false)
		if refusal := c.Update(t.Context(), next, nil); refusal != nil { // the history has returned to a migration
			next.Confirmed = map[string][]string{"*orders": repeatedMigration.FindAllString(refusal.Error(), 1)}
			must(t, c.Update(t.Context(), next, nil))
		}
	}
	var acked []int
	for n, p := range o.pending {
		err := awaitAck(p)
		if stored, known := task.AppendOutcome(err); err == nil || stored {
			acked = append(acked, n)
		} else if known || replication > 1 {
			t.Errorf("order %d: %v", n, err)
		}
	}
	stored := storedOrders(t, c)
	for _, n := range acked {
		checkOrder(t, stored, n, history[sentIn[n]:]...)
	}
}

// TestDelayedAppendsUseNewPartitioner appends during an in-process update, when the old version has stopped.
func TestDelayedAppendsUseNewPartitioner(t *testing.T) {
	for _, from := range routings {
		for _, to := range routings {
			var during func()
			c, err := engine.New(engine.Config{Tap: func(*storage.Batch) {
				if f := during; f != nil {
					during = nil
					f()
				}
			}, Scheduler: sched.NewSim(1)})
			must(t, err)
			must(t, c.Launch(t.Context(), from.shop(t, false), engine.Launch{Tasks: shopTasks, Threads: 2}))
			o := &orders{t: t, c: c}
			var numbers []int
			during = func() { numbers = o.send("Shop", "*orders") }
			must(t, c.Update(t.Context(), to.shop(t, false), nil))
			o.await(numbers)
			stored := storedOrders(t, c)
			for n := range 8 {
				checkOrder(t, stored, n, to)
			}
			for p, numbers := range stored {
				if !slices.IsSorted(numbers) {
					t.Errorf("from %q to %q: partition %d has the orders %v", from.name, to.name, p, numbers)
				}
			}
			must(t, c.Close())
		}
	}
}
