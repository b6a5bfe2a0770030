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

// A slice of a slow migration keeps its task from answering for minutes, but the migration has not stalled.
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

func TestUpdateStopsWaitingForAHungMigration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		module, release := pricedVersions["PState"], make(chan int)
		defer close(release)
		c := launchWith(t, module("none", settingBit(0, 0)), 1)
		update(t, c, module("hung", func(int) int { return <-release }))
		err := c.Update(t.Context(), module("next", settingBit(4, 0)), UpdateOptions{RefuseWarnings: true})
		wantRefusal(t, err, `replaces the unfinished migration "hung"`)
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
		all, err := c.PState("M", "$$p").Select(t.Context(), MapVals)
		if got := fmt.Sprint(all); strings.Count(got, "7") != pricedRows {
			t.Errorf("got %s, %v", got, err)
		}
	})
}
