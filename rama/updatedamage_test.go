package rama_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// userCounts is a module that counts the records of each user. Its fields are the parts that the tests edit.
type userCounts struct {
	topology    string
	partitioner DepotPartitioner
	schema      Schema
	options     []Option
	// generatesIDs replaces the local access to the counts with one to a single value.
	generatesIDs bool
}

func (v userCounts) module() *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", v.partitioner)
		s := topologies.Stream(v.topology)
		s.DeclarePState("$$p", MapSchema(String, v.schema), v.options...)
		s.DeclarePState("$$ids", Long)
		first := Do()
		if v.generatesIDs {
			first = Do(LocalTransform("$$ids", NilToVal(0), Term(ops.Inc)), HashPartition("*user"))
		}
		s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, Keys("*user"),
			first, LocalTransform("$$p", Key("*user"), NilToVal(0), Term(ops.Inc)))
	})
}

func byField(name string) DepotPartitioner {
	return HashBy(func(r map[string]any) any { return r[name] })
}

// Each edit is made by an update and by a launch. Afterward, the code must restart without its confirmations, as it
// does if an earlier release has applied the edit.
func TestDamageIsRefusedOnce(t *testing.T) {
	plain := userCounts{topology: "t", partitioner: HashBy("user"), schema: Long}
	with := func(v userCounts, edit func(*userCounts)) userCounts {
		edit(&v)
		return v
	}
	partitioned := func(p DepotPartitioner) userCounts { return with(plain, func(v *userCounts) { v.partitioner = p }) }
	cents := with(plain, func(v *userCounts) { v.schema = Migrated(Long, "cents", func(n int) int { return 100 * n }) })
	keyed := with(plain, func(v *userCounts) { v.options = []Option{KeyPartitioner(func(int, any) int { return 0 })} })
	renamed := with(plain, func(v *userCounts) { v.topology = "u" })
	withIDs := func(v *userCounts) { v.generatesIDs = true }
	random := partitioned(PartitionBy(func(_ any, n int) int { return rand.IntN(n) }))
	for name, tc := range map[string]struct {
		versions []userCounts
		records  int
		want     string
	}{
		"renamed topology":         {[]userCounts{plain, renamed}, 16, "would receive 16 records of *in again"},
		"renamed without records":  {[]userCounts{plain, renamed}, 0, ""},
		"older version":            {[]userCounts{plain, cents, plain, cents}, 16, "16 of 16 stored values"},
		"older version, no values": {[]userCounts{plain, cents, plain, cents}, 0, ""},
		"other field":              {[]userCounts{plain, partitioned(HashBy("shop"))}, 16, "new partitioner after 16 records"},
		"other field, no records":  {[]userCounts{plain, partitioned(HashBy("shop"))}, 0, ""},
		"other function":           {[]userCounts{partitioned(byField("user")), partitioned(byField("shop"))}, 16, "of 16"},
		"equivalent function":      {[]userCounts{plain, partitioned(byField("user"))}, 16, ""},
		"function after an equivalent one": {
			[]userCounts{plain, partitioned(byField("user")), partitioned(byField("shop"))}, 16, "of 16",
		},
		"to Random":                 {[]userCounts{plain, partitioned(Random)}, 16, "new partitioner after 16 records"},
		"from Random":               {[]userCounts{partitioned(Random), plain}, 16, ""},
		"random function":           {[]userCounts{random, random}, 1, ""},
		"only an ID is local":       {[]userCounts{with(plain, withIDs), with(partitioned(Random), withIDs)}, 16, ""},
		"key partitioner":           {[]userCounts{plain, keyed}, 16, "new key partitioner for 16 values"},
		"key partitioner, no value": {[]userCounts{plain, keyed}, 0, ""},
	} {
		for _, relaunches := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", relaunches), func(t *testing.T) {
				t.Parallel()
				dir, last := t.TempDir(), len(tc.versions)-1
				c := start(t, dir, tc.versions[0].module(), 4)
				defer func() { c.Close() }()
				launch := func(m *ModuleDef) error {
					must(t, c.Close())
					c = NewCluster(OnDisk(dir))
					return c.Launch(t.Context(), m, Launch{Tasks: 4})
				}
				deploy := func(m *ModuleDef) error {
					if relaunches {
						return launch(m)
					}
					return c.Update(t.Context(), m)
				}
				for i := range tc.records {
					append1(t, c, M{"user": fmt.Sprint("u", i), "shop": "north"})
				}
				for _, v := range tc.versions[1:last] {
					must(t, deploy(v.module()))
					finish(t, c)
				}
				next := tc.versions[last].module()
				refusal := deploy(next)
				if wantOutcome(t, refusal, tc.want); refusal != nil {
					must(t, launch(tc.versions[last-1].module()))
					wantSelected(t, c, map[bool]string{false: "1", true: "100"}[last == 3], Key("u0"))
					must(t, deploy(accepting(next, refusal)))
				}
				must(t, launch(next))
				must(t, launch(next))
			})
		}
	}
}

// A better partitioner does not move the records from which a new PState is built.
func TestRebuildWithANewPartitioner(t *testing.T) {
	c := start(t, t.TempDir(), version(logDepot()), 4)
	for n := range 32 {
		append1(t, c, M{"user": fmt.Sprint("u", n)})
	}
	counts := userCounts{topology: "counts", partitioner: HashBy("user"), schema: Long}
	wantRefusal(t, c.Update(t.Context(), counts.module()), "has a new partitioner after 32 records")
	counts.generatesIDs = true // it then starts with a HashPartition
	update(t, c, counts.module())
}

// A partitioner that ignores its record looks like a new one. Only an update is refused for it.
func TestPartitionerThatIgnoresItsRecord(t *testing.T) {
	var hour atomic.Int64
	byHour := userCounts{topology: "t", schema: Long}
	byHour.partitioner = PartitionBy(func(_ any, n int) int { return int(hour.Load()) % n })
	dir := t.TempDir()
	c := start(t, dir, byHour.module(), 4)
	append1(t, c, M{"user": "ann"})
	hour.Add(1)
	wantRefusal(t, c.Update(t.Context(), byHour.module()), "selects another task")
	must(t, c.Close())
	update(t, start(t, dir, byHour.module(), 4), byHour.module())
}

// Only the check can test a partitioner function, so the workers must learn from it whether records are misplaced.
func TestWorkersLearnThePlacement(t *testing.T) {
	module := func(p DepotPartitioner) *ModuleDef {
		return version(state("$$p", FixedKeys{"seen": SetSchema(Long)}), func(setup *Setup, s *StreamTopology) {
			setup.DeclareDepot("*in", p)
			s.Source("*in", "*r", LocalTransform("$$p", Key("seen"), NoneElem, TermVal("*r")))
		})
	}
	shifted := module(HashBy(func(n int) any { return n + 1 }))
	hereAndOnWorkers(t, module(HashBy(ops.Identity)), func(t *testing.T, c *Cluster) {
		update(t, c, module(HashBy(func(n int) any { return n })))
		wantDamage(t, c, shifted, "selects another task")
		update(t, c, shifted)
	})
}

// The update waits, and then finds that the records are where their new keys belong.
func TestKeysAreCheckedAfterTheWait(t *testing.T) {
	module := func(key string, options ...Option) *ModuleDef {
		return version(state("$$p", MapSchema(Long, Long)), func(setup *Setup, s *StreamTopology) {
			setup.DeclareDepot("*in", HashBy(key), options...)
			s.Source("*in", Keys("*"+key), LocalTransform("$$p", Key("*"+key), TermVal(1)))
		})
	}
	rename := func(r map[string]any) any {
		time.Sleep(50 * time.Millisecond)
		return M{"id": cmp.Or(r["id"], r["user"])}
	}
	synctest.Test(t, func(t *testing.T) {
		c := start(t, t.TempDir(), module("user"), 2)
		for n := range 200 {
			append1(t, c, M{"user": n})
		}
		update(t, c, module("id", DepotMigration("rename", rename)))
		update(t, c, module("id", DepotMigration("next", ops.Identity)))
	})
}

func TestUpdateDoesNotWaitForAnOmittedMigration(t *testing.T) {
	dir := t.TempDir()
	c := start(t, dir, keyedByRecord(Long), 1)
	append1(t, c, 7)
	updateToFailure(t, c, keyedByRecord(Migrated(Long, "a", failsAtSeven)))
	must(t, c.Close())
	c = start(t, dir, version(logDepot()), 1)
	wantRefusal(t, c.Update(t.Context(), keyedByRecord(Migrated(Long, "b", ops.Inc))), "the running version omits it")
}

// An event that blocks its thread stops the migration too, but only for a while.
func TestUpdateWaitsDuringASlowEvent(t *testing.T) {
	module := func(id string, bit int) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(Long, Migrated(Long, id, settingBit(bit, time.Millisecond)))),
			sourceOn("*in", ops.Range(0, pricedRows).Out("*k"), LocalTransform("$$p", Key("*k"), TermVal("*r"))),
			func(setup *Setup, s *StreamTopology) {
				setup.DeclareDepot("*slow", Random)
				s.Source("*slow", "*r", Call(settingBit(0, 40*time.Second), "*r").Out("*n"))
			})
	}
	synctest.Test(t, func(t *testing.T) {
		c := launchWith(t, module("none", 0), 1)
		update(t, c, module("first", 2))
		_, err := c.Depot("M", "*slow").Append(t.Context(), 1, NoAck)
		must(t, err)
		began := time.Now()
		update(t, c, module("next", 4))
		if waited := time.Since(began); waited < 40*time.Second {
			t.Errorf("the update returned after %v of virtual time, before the event", waited)
		}
		wantPrices(t, c)
	})
}

func TestUpdateDoesNotWaitForABlockedMigration(t *testing.T) {
	module := func(first Schema, id string, body ...Stmt) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$first", MapSchema(Long, first))
			mb.DeclarePState("$$p", MapSchema(Long, Migrated(Long, id, settingBit(2, time.Second))))
			mb.Source("*in", "%mb", Invoke("%mb").Out("*r"), ops.Range(0, pricedRows).Out("*k"),
				LocalTransform("$$first", Key("*k"), TermVal("*r")), LocalTransform("$$p", Key("*k"), TermVal("*r")), Do(body...))
		})
	}
	failing := Migrated(Long, "bad", failsAtSeven)
	for want, versions := range map[string][2]*ModuleDef{
		`because of this failure: migration "bad" of $$first`: {module(failing, "a"), module(failing, "b")},
		"because its topology is failing":                     {module(Long, "a", Throw("no")), module(Long, "b")},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := launchWith(t, module(Long, "none"), 7)
			must(t, c.WaitForMicrobatch(t.Context(), "M", "mb", 1))
			update(t, c, versions[0])
			append1(t, c, 7)
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			wantRefusal(t, c.Update(ctx, versions[1]), want)
		})
	}
}

func TestWaitForDroppedRecords(t *testing.T) {
	counting := func(depot string, topologies *Topologies) {
		topologies.Microbatch("mb").SourceWith(SourceOptions{Depot: depot, StartFrom: Beginning}, "%mb")
	}
	dropping := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, DepotMigration("m", func(n int) any {
			return map[bool]any{true: Tombstone, false: n}[n < 0]
		}))
		counting("*in", topologies)
	})
	reader := Module("Reader", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*m", "M", "*in")
		counting("*m", topologies)
	})
	clusters(t, func(t *testing.T, c *Cluster) {
		launched(t, c, dropping, 2)
		launched(t, c, reader, 1)
		for i, n := range []int{-1, -1, 1, -1} {
			append1(t, c, n)
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second) // less than the pause of an idle topology
			defer cancel()
			must(t, c.WaitForMicrobatch(ctx, "M", "mb", i+1))
			must(t, c.WaitForMicrobatch(ctx, "Reader", "mb", i+1))
		}
	})
}
