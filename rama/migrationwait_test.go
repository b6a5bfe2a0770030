package rama_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const pricedRows = 600 // several slices

// pricedVersions stores a record pricedRows times, in an object that has the given migration.
var pricedVersions = map[string]func(id string, fn func(int) int) *ModuleDef{
	"PState": func(id string, fn func(int) int) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(Long, Migrated(Long, id, fn))),
			sourceOn("*in", ops.Range(0, pricedRows).Out("*k"), LocalTransform("$$p", Key("*k"), TermVal("*r"))))
	},
	"depot": func(id string, fn func(int) int) *ModuleDef {
		return version(logDepot(), sourceOn("*in", ops.Range(0, pricedRows).Out("*k"), DepotAppend("*out", "*r", AppendAck)),
			func(setup *Setup, _ *StreamTopology) { setup.DeclareDepot("*out", Random, DepotMigration(id, fn)) })
	},
}

// settingBit returns an idempotent migration function, each call of which takes the given time.
func settingBit(bit int, delay time.Duration) func(int) int {
	return func(n int) int {
		time.Sleep(delay)
		return n | bit
	}
}

// A migration that takes minutes has not stalled.
func TestUpdateWaitsForASlowMigration(t *testing.T) {
	for name, module := range pricedVersions {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := launchWith(t, module("none", settingBit(0, 0)), 1)
				update(t, c, module("slow", settingBit(2, time.Second)))
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				if err := c.Update(ctx, module("canceled", settingBit(8, 0))); !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("got %v, want the context's error", err)
				}
				update(t, c, module("next", settingBit(4, 0)))
				all, err := c.Depot("M", "*out").Read(t.Context(), 0, 0, pricedRows)
				if name == "PState" {
					all, err = c.PState("M", "$$p").Select(t.Context(), MapVals)
				}
				if got := fmt.Sprint(all); strings.Count(got, "7") != pricedRows {
					t.Errorf("got %s, %v", got, err)
				}
			})
		})
	}
}

func TestUpdateKeepsWaitingForAHungMigration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		module, release := pricedVersions["PState"], make(chan int)
		defer close(release)
		c := launchWith(t, module("none", settingBit(0, 0)), 1)
		update(t, c, module("hung", func(int) int { return <-release }))
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		if err := c.Update(ctx, module("next", settingBit(4, 0))); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the context's error", err)
		}
	})
}

// The update that loses the race must also wait for the migration of the winner.
func TestTwoUpdatesWaitForOneMigration(t *testing.T) {
	module := pricedVersions["PState"]
	c := launchWith(t, module("none", settingBit(0, 0)), 1)
	update(t, c, module("first", settingBit(2, 0)))
	var wg sync.WaitGroup
	for _, bit := range []int{4, 8} {
		wg.Go(func() {
			if err := c.Update(t.Context(), module(fmt.Sprint("bit ", bit), settingBit(bit, 0))); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	all, err := c.PState("M", "$$p").Select(t.Context(), MapVals)
	if got := fmt.Sprint(all); strings.Count(got, "15") != pricedRows {
		t.Errorf("got %s, %v", got, err)
	}
}

// The stored error of a migration outlasts the update that fixes its function.
func TestUpdateWaitsForARepairedMigration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		module := pricedVersions["PState"]
		c := launchWith(t, module("none", settingBit(0, 0)), 1)
		update(t, c, module("first", func(int) int { panic("a mistake") }))
		synctest.Wait()
		if migrations(t, c)[0].Err == "" {
			t.Fatal("the migration has not failed")
		}
		update(t, c, module("first", settingBit(2, time.Second)))
		update(t, c, module("next", settingBit(4, 0)))
		wantPrices(t, c)
	})
}

func wantPrices(t *testing.T, c *Cluster) {
	t.Helper()
	all, err := c.PState("M", "$$p").Select(t.Context(), MapVals)
	if got := fmt.Sprint(all); strings.Count(got, "7") != pricedRows {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestUpdateWaitsForARepairedMigrationAfterAnother(t *testing.T) {
	module := func(otherID, id string, fn func(int) int) *ModuleDef {
		return version(logDepot(), state("$$other", MapSchema(Long, Migrated(Long, otherID, settingBit(0, 0)))),
			state("$$p", MapSchema(Long, Migrated(Long, id, fn))),
			sourceOn("*in", ops.Range(0, 8*pricedRows).Out("*k"), LocalTransform("$$other", Key("*k"), TermVal("*r")),
				Filter(Call(func(k int) bool { return k < pricedRows }, "*k")), LocalTransform("$$p", Key("*k"), TermVal("*r"))))
	}
	synctest.Test(t, func(t *testing.T) {
		c := launchWith(t, module("none", "none", settingBit(0, 0)), 1)
		update(t, c, module("none", "first", func(int) int { panic("a mistake") }))
		suite.Eventually(t, "the migration fails", func() bool { return migrations(t, c)[1].Err != "" })
		update(t, c, module("other", "first", settingBit(2, 0)))
		update(t, c, module("other", "next", settingBit(4, 0)))
		wantPrices(t, c)
	})
}

func TestUpdateWaitsDuringASlowMicrobatch(t *testing.T) {
	module := func(id string, bit int) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			setup.DeclareDepot("*slow", Random)
			setup.SetOption("mb", "topology.microbatch.poll.new.data.frequency.millis", 1) // start during the migration
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$other", MapSchema(Long, Migrated(Long, id, settingBit(0, 0))))
			mb.DeclarePState("$$p", MapSchema(Long, Migrated(Long, id, settingBit(bit, 0))))
			mb.Source("*in", "%mb", Invoke("%mb").Out("*r"), ops.Range(0, 8*pricedRows).Out("*k"),
				LocalTransform("$$other", Key("*k"), TermVal("*r")),
				Filter(Call(func(k int) bool { return k < pricedRows }, "*k")), LocalTransform("$$p", Key("*k"), TermVal("*r")))
			mb.Source("*slow", "%mb", Invoke("%mb").Out("*r"), LocalTransform("$$other", Key(0), TermVal("*r")),
				Async(func(context.Context) (any, error) {
					time.Sleep(25 * time.Second)
					return nil, nil
				}))
		})
	}
	synctest.Test(t, func(t *testing.T) {
		c := launchWith(t, module("none", 0), 1)
		must(t, c.WaitForMicrobatch(t.Context(), "M", "mb", 1))
		update(t, c, module("first", 2))
		_, err := c.Depot("M", "*slow").Append(t.Context(), 1)
		must(t, err)
		began := time.Now()
		update(t, c, module("next", 4))
		if waited := time.Since(began); waited < 20*time.Second {
			t.Errorf("the update returned after %v of virtual time, before the microbatch", waited)
		}
		wantPrices(t, c)
	})
}

// Only a sample of the migrated records shows that a new partitioner leads to the same keys.
func TestUpdateWaitsBeforeItTestsAPartitioner(t *testing.T) {
	module := func(field, id string, delay time.Duration) *ModuleDef {
		migrate := func(r map[string]any) any {
			time.Sleep(delay)
			return M{"user": r["user"], field: r["user"]}
		}
		return version(
			func(setup *Setup, _ *StreamTopology) {
				setup.DeclareDepot("*in", HashBy(field), DepotMigration(id, migrate))
			},
			state("$$p", MapSchema(String, Long)),
			sourceOn("*in", LocalTransform("$$p", Key(ops.Get("*r", "user")), TermVal(1))))
	}
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		must(t, c.Launch(t.Context(), module("user", "none", 0), Launch{Tasks: 2}))
		for n := range pricedRows {
			append1(t, c, M{"user": fmt.Sprint("u", n)})
		}
		update(t, c, module("user", "slow", 10*time.Millisecond))
		update(t, c, module("name", "renamed", 0))
	})
}
