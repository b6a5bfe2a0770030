package rama_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var (
	oneGroup  = Launch{Tasks: 2, Threads: 2, ReplicationFactor: 3}
	twoGroups = Launch{Tasks: 4, Threads: 3, Workers: 2, ReplicationFactor: 3}
)

// A replicaCheck runs a workload in a simulation. It returns an error if a consistency guarantee is violated.
type replicaCheck func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) error

func (check replicaCheck) run(t *testing.T, seed int64, sim *sched.Sim) error {
	c := NewCluster()
	return errors.Join(check(t, seed, c, sim), c.Close())
}

func withEachSeed(t *testing.T, check replicaCheck) {
	simtest.EachReplicated(t, func(t *testing.T, seed int64, sim *sched.Sim) {
		if err := check.run(t, seed, sim); err != nil {
			t.Error(err)
		}
	})
}

// ledgerModule returns a module that processes the depot *in twice. A microbatch topology counts the records, after a
// hop to another task. A stream topology stores them in a set, which a query reads. If withExtra is true, the module
// has an extra PState for an update to delete.
func ledgerModule(withExtra bool) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("n"))
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$n", MapSchema(Long, Long))
		mb.Source("*in", "%mb", Invoke("%mb").Out(Keys("*k")), HashPartition("*k"), inc("*k"))
		s := topologies.Stream("t")
		if s.DeclarePState("$$seen", MapSchema(Long, SetSchema(Long))); withExtra {
			s.DeclarePState("$$extra", MapSchema(Long, Long))
		}
		s.Source("*in", Keys("*n", "*k"), HashPartition("*k"), LocalTransform("$$seen", Key("*k"), NoneElem, TermVal("*n")))
		topologies.Query("has", []any{"*k", "*n"}, "*has", GlobalPartition(), HashPartition("*k"),
			LocalSelect("$$seen", Key("*k")).Out("*ns"), ops.Contains("*ns", "*n").Out("*has"), OriginPartition())
	})
}

const ledgerKeys = 5

func ledgerRecord(n int) M { return M{"n": n, "k": n % ledgerKeys} }

// appendRecords appends the records numbered [from, to), a few at a time. No append may fail.
func appendRecords(t *testing.T, c *Cluster, from, to int) error {
	var pending []*Future
	for n := from; n < to; n++ {
		pending = append(pending, c.Depot("M", "*in").AppendAsync(t.Context(), ledgerRecord(n)))
		if n%3 < 2 && n < to-1 {
			continue
		}
		for _, f := range pending {
			// Ignore timeouts. If a message between tasks is lost, processing times out, but the record is already in
			// the depot.
			if _, err := f.Wait(t.Context()); err != nil && !errors.Is(err, task.ErrTimeout) {
				return fmt.Errorf("append: %w", err)
			}
		}
		pending = nil
	}
	return nil
}

// checkLedger checks that the depot has each record once and in order, and that both topologies have processed every
// record.
func checkLedger(t *testing.T, c *Cluster, sim *sched.Sim, records int) error {
	ctx, in := t.Context(), c.Depot("M", "*in")
	sim.Calm()
	sim.Advance(60_000)
	if err := c.WaitForMicrobatch(ctx, "M", "mb", records); err != nil {
		return err
	}
	info, err := in.Info(ctx)
	stored := 0
	for p := 0; p < info.Partitions && err == nil; p++ {
		offsets, infoErr := in.PartitionInfo(ctx, p)
		rs, readErr := in.Read(ctx, p, 0, offsets.End)
		err = errors.Join(infoErr, readErr)
		last := int64(-1)
		for _, r := range rs {
			n, _ := SelectIn(r, Key("n"))
			if n[0].(int64) <= last {
				return fmt.Errorf("partition %d has duplicate or reordered records: %v", p, rs)
			}
			last, stored = n[0].(int64), stored+1
		}
	}
	if err != nil || stored != records {
		return fmt.Errorf("the depot has %d of %d records (%v)", stored, records, err)
	}
	for k := range ledgerKeys {
		want := (records + ledgerKeys - 1 - k) / ledgerKeys
		if n, err := c.PState("M", "$$n").SelectOne(ctx, Key(k)); !Equal(n, want) {
			return fmt.Errorf("the microbatches counted %v records of key %d instead of %d (%v)", n, k, want, err)
		}
		if seen, err := c.PState("M", "$$seen").Select(ctx, Key(k), All); len(seen) != want {
			return fmt.Errorf("the stream topology has %v for key %d instead of %d records (%v)", seen, k, want, err)
		}
	}
	return nil
}

func exactlyOnce(t *testing.T, _ int64, c *Cluster, sim *sched.Sim) error {
	const records = 12
	must(t, c.Launch(t.Context(), ledgerModule(false), twoGroups))
	if err := appendRecords(t, c, 0, records); err != nil {
		return err
	}
	sim.Advance(1000)
	return checkLedger(t, c, sim, records)
}

func TestSimReplicasExactlyOnce(t *testing.T) { withEachSeed(t, exactlyOnce) }

// registerOp is a read or write of a register. A register keeps the highest number written to it, so a retried write is
// harmless.
type registerOp struct {
	key   int
	write int64 // the number to write, or 0 for a read
}

const registerKeys = 4

var registers = porcupine.Model{
	Init: func() any { return [registerKeys]int64{} },
	Step: func(state, input, output any) (bool, any) {
		s, op := state.([registerKeys]int64), input.(registerOp)
		s[op.key] = max(s[op.key], op.write)
		return op.write != 0 || output == any(s[op.key]), s
	},
}

// checkLinearizable runs reads concurrently with appends, and checks that the history is linearizable.
func checkLinearizable(t *testing.T, seed int64, c *Cluster, _ *sched.Sim) error {
	ctx := t.Context()
	must(t, c.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("k"))
		s := topologies.Stream("t")
		s.DeclarePState("$$n", MapSchema(Long, Long))
		s.Source("*in", Keys("*k", "*n"), LocalSelect("$$n", Key("*k"), NilToVal(0)).Out("*old"),
			LocalTransform("$$n", Key("*k"), TermVal(ops.Max("*old", "*n"))))
	}), oneGroup))
	rng := rand.New(rand.NewPCG(uint64(seed), 24))
	var history []porcupine.Operation
	var clock int64
	begin := func(op registerOp) int {
		clock++
		history = append(history, porcupine.Operation{Input: op, Call: clock})
		return len(history) - 1
	}
	end := func(i int, output any) {
		clock++
		history[i].Output, history[i].Return = output, clock
	}
	read := func(key int) error {
		i := begin(registerOp{key: key})
		v, err := c.PState("M", "$$n").SelectOne(ctx, Key(key), NilToVal(0))
		end(i, v)
		return err
	}
	for n := int64(1); n <= 15; n++ {
		op := registerOp{rng.IntN(registerKeys), n}
		i := begin(op)
		f := c.Depot("M", "*in").AppendAsync(ctx, M{"k": op.key, "n": n})
		err := read(rng.IntN(registerKeys))
		_, appendErr := f.Wait(ctx)
		end(i, nil)
		if err := errors.Join(err, appendErr, read(op.key)); err != nil {
			return err
		}
	}
	if !porcupine.CheckOperations(registers, history) {
		return fmt.Errorf("%w: %v", errNotLinearizable, history)
	}
	return nil
}

var errNotLinearizable = errors.New("the history is not linearizable")

func TestSimReplicasLinearizable(t *testing.T) { withEachSeed(t, checkLinearizable) }

// TestSimReplicasLifecycle checks that queries, proxies, mirrors, a module update and a destroy all work across
// failovers.
func TestSimReplicasLifecycle(t *testing.T) {
	mirror := Module("Mirror", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*in", "M", "*in")
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$n", MapSchema(Object, Long))
		mb.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "%mb", Invoke("%mb").Out("*r"),
			HashPartition("all"), inc("all"))
	})
	withEachSeed(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) error {
		const records = 6
		ctx, faults := t.Context(), sim.Faults
		sim.Calm()
		must(t, c.Launch(ctx, ledgerModule(true), oneGroup))
		must(t, c.Launch(ctx, mirror, Launch{Tasks: 1, ReplicationFactor: 1 + 2*int(seed%2)}))
		sim.Faults = faults
		proxy, err := c.PState("M", "$$n").Proxy(ctx, []Nav{Key(0)}, nil)
		must(t, err)
		defer proxy.Close()
		must(t, appendRecords(t, c, 0, 3))
		during := c.Depot("M", "*in").AppendAsync(ctx, ledgerRecord(3))
		must(t, c.Update(ctx, ledgerModule(false), UpdateOptions{Delete: []string{"$$extra"}}))
		if _, err = during.Wait(ctx); err != nil && !errors.Is(err, task.ErrTimeout) {
			return fmt.Errorf("append during the update: %w", err)
		}
		must(t, appendRecords(t, c, 4, records))
		if has, err := c.Query("M", "has").Invoke(ctx, 1, 99); has != false && !errors.Is(err, task.ErrTimeout) {
			return fmt.Errorf("query: %v, %v", has, err)
		}
		must(t, checkLedger(t, c, sim, records))
		must(t, c.WaitForMicrobatch(ctx, "Mirror", "mb", records))
		if n, err := c.PState("Mirror", "$$n").SelectOne(ctx, Key("all")); !Equal(n, records) || !Equal(proxy.Get(), 2) {
			return fmt.Errorf("the mirror has %v records (%v), and the proxy has %v", n, err, proxy.Get())
		}
		sim.Faults = faults
		must(t, appendRecords(t, c, records, records+3))
		return errors.Join(c.Destroy(ctx, "Mirror"), c.Destroy(ctx, "M"))
	})
}

// TestSimReplicasRepeat checks that the same seed gives the same journal, including every election.
func TestSimReplicasRepeat(t *testing.T) {
	from, to := simtest.Seeds(suite.Size[int64](15, 200))
	// Use only every fifth seed, because running a seed twice with a journal is slow.
	for seed := from; seed <= to; seed += 5 {
		var runs [2][]byte
		for i := range runs {
			simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
				env := runenv.Get()
				env.Journal, sim.Faults = journal.NewRecorder(0, nil), simtest.ReplicaFaults(seed)
				runenv.Set(env)
				c := NewCluster()
				must(t, c.Launch(t.Context(), ledgerModule(false), oneGroup))
				must(t, errors.Join(appendRecords(t, c, 0, 12), c.Close()))
				var err error
				runs[i], err = json.Marshal(env.Journal.Entries())
				must(t, err)
			})
		}
		if !bytes.Equal(runs[0], runs[1]) {
			t.Fatalf("seed %d produced two different journals", seed)
		}
	}
}

// findViolation shows that the given replication safeguards are necessary. It disables them, searches for a seed that
// makes the check fail, and returns the check's error. The same seed must pass with the safeguards enabled.
func findViolation(t *testing.T, disabled sched.Safeguards, faults sched.Faults, check replicaCheck) (found error) {
	run := func(seed int64, disabled sched.Safeguards) (err error) {
		simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
			sim.Faults, sim.Disabled = faults, disabled
			err = check.run(t, seed, sim)
		})
		return err
	}
	for seed := int64(1); seed <= 500; seed++ {
		if found = run(seed, disabled); found != nil {
			t.Logf("seed %d: %.200v", seed, found)
			must(t, run(seed, sched.Safeguards{}))
			return found
		}
	}
	t.Fatal("the check passed with every seed")
	return nil
}

func TestReplicasNeedReadConfirmation(t *testing.T) {
	err := findViolation(t, sched.Safeguards{Confirmation: true}, sched.Faults{Partition: 0.05}, checkLinearizable)
	if !errors.Is(err, errNotLinearizable) {
		t.Errorf("expected a stale read, but got: %v", err)
	}
}

func TestReplicasNeedFence(t *testing.T) {
	// Without the fence, workers accept messages from former leaders, and a microbatch can be lost. The test is slow
	// because few seeds trigger the loss: it takes two failovers during one microbatch.
	suite.OnlyLong(t)
	check := func(t *testing.T, _ int64, c *Cluster, sim *sched.Sim) error {
		must(t, c.Launch(t.Context(), ledgerModule(false),
			Launch{Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 3}))
		must(t, appendRecords(t, c, 0, 10))
		must(t, c.WaitForMicrobatch(t.Context(), "M", "mb", 10))
		return checkLedger(t, c, sim, 10)
	}
	err := findViolation(t, sched.Safeguards{Fence: true}, sched.Faults{Partition: 0.15, CrashLeader: 0.05}, check)
	if !strings.Contains(err.Error(), "the microbatches counted") {
		t.Errorf("expected a lost microbatch, but got: %v", err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
