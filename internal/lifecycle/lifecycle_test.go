//go:build medium

package lifecycle

import (
	"flag"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var (
	duration  = flag.Duration("for", 0, "run histories with new seeds for this long, instead of a fixed number")
	only      = flag.String("history", "", "run only this history, as printed by a failure")
	keepGoing = flag.Bool("keep-going", false, "continue after a history has failed")
)

func TestMain(m *testing.M) {
	task.SlowMigrations(15)
	value.Warn = noteLedgerWarning // for Shop, the dry run has the same warnings
	audit()                        // before the interpreter registers the types of a program
	os.Exit(m.Run())
}

func TestLifeCycles(t *testing.T) {
	if *only != "" {
		replay(t, *only)
		return
	}
	var running sync.WaitGroup
	running.Go(func() {
		const count = 36
		if c := explore(t, false, count, 1); !t.Failed() && c.counts["histories"] >= count {
			checkCoverage(t, c)
		}
	})
	running.Go(func() { t.Run("ledger", exploreLedgers) })
	explore(t, true, suite.Size[int64](2, 3), 4) // a history on workers mostly waits
	running.Wait()
}

// explore runs histories of one kind on several goroutines. The flags can override their count.
func explore(t *testing.T, workers bool, count int64, goroutines int) *coverage {
	var mu sync.Mutex
	total, end := newCoverage(), time.Now().Add(*duration)
	seed, last := simtest.Seeds(count)
	next := func() (h history, ok bool) {
		mu.Lock()
		defer mu.Unlock()
		h, ok = generate(uint64(seed), workers), *duration == 0 && seed <= last || time.Now().Before(end)
		seed++
		return h, ok && (!t.Failed() || *keepGoing)
	}
	var running sync.WaitGroup
	for range goroutines {
		running.Go(func() {
			for h, ok := next(); ok; h, ok = next() {
				c := newCoverage()
				if _, err := execute(h, c); err != nil {
					report(t, h, err)
				}
				mu.Lock()
				total.add(c)
				total.counts["histories"]++
				mu.Unlock()
			}
		})
	}
	running.Wait()
	t.Logf("on workers: %v\n%v", workers, total)
	return total
}

// TestFailedHistories runs histories that have failed in the past.
func TestFailedHistories(t *testing.T) {
	for _, text := range []string{
		"simulated/1035 fold/578 retype/63 append/553 update/865",       // the migration missed a nested struct
		"simulated/1071 reorder/729 fold/382 update/647",                // payments were converted as refunds
		"simulated/1089 rename-field/33 relaunch/753",                   // another anonymous struct hid a rename
		"simulated/1087 add-field/735 update/896",                       // stored items differed from new ones
		"simulated/1062 partitioner/600 update/32 append/992",           // records were separated from their data
		"simulated/1106 rename-field/563 update/98 append/245 pass/668", // a rebuilt PState was on the wrong tasks
		// Old records became the keys of a new PState, after only a warning.
		"simulated/930461 add-field/620 relaunch/633 add-index/40 relaunch/278",
		// A refusal ended before the update, which then ran in spite of a warning.
		"simulated/940534 migrate/160 update/693 partitioner/376 migrate/121 update/241 append/634",
		"simulated/940545 migrate/212 update/562 append/563 unwrap/52 partitioner/185 update/696 append/157",
		// A field of a key became any, and the generated code changed the type of its values.
		"simulated/939833 retype/134 update/573 retype/380 update/139",
		"simulated/939519 add-index/899 retype/432 retype/144 update/394",
		// An update with a repeated key is refused without waiting for a migration.
		"simulated/10035414 rename-field/187 fold/871 update/756 add-field/236 update/908",
		// A migration overwrote staged rows.
		"simulated/3048 append/287 pass/84 old-client/139 crash/329 read/193 old-client/873 pass/96 migrate/156 append/777 " +
			"update/28 append/707 pass/799 append/979 pass/32 append/39 read/950",
	} {
		replay(t, text)
	}
}

// checkCoverage fails if the histories have become trivial, for example because a remedy is no longer recognized.
func checkCoverage(t *testing.T, c *coverage) {
	for _, what := range []string{
		"acknowledged appends", "reads", "accepted updates", "refused updates", "remedy " + addTag, "remedy " + migrateDepot,
		"remedy " + migratePState, "remedy " + rebuildPState, "remedy " + addPartitioner, "remedy " + awaitMigration,
		refusedDamage, confirmedDamage, ignoredWarnings, awaitedMigrations,
	} {
		if c.counts[what] == 0 {
			t.Errorf("the histories include no %s", what)
		}
	}
}

// shrinkTime limits the search for a shorter history. On workers, each failing attempt waits for a timeout.
const shrinkTime = 2 * time.Minute

func report(t *testing.T, h history, err error) {
	end := time.Now().Add(shrinkTime)
	h = shrink(h, func(shorter history) bool {
		if time.Now().After(end) {
			return false
		}
		_, failure := execute(shorter, newCoverage())
		if failure != nil {
			err = failure
		}
		return failure != nil
	})
	summary, _, _ := strings.Cut(err.Error(), "\n")
	t.Errorf("%s\nto repeat it: go test -tags medium ./internal/lifecycle -run LifeCycles -history '%v'", summary, h)
}

func replay(t *testing.T, text string) {
	h, err := parseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := execute(h, newCoverage()); err != nil {
		t.Errorf("%v\nwith %+v:\n%s\nthe running version:\n%s", err, r.setup, strings.Join(r.log, "\n"), r.running.source())
	}
}
