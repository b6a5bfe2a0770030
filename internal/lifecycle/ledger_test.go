//go:build medium

package lifecycle

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The histories of Ledger predict the verdict of every update. A needless refusal or warning is a violation, and so is
// a missing warning or a wrong count in one.

// ledgerWarnings holds the warnings of the current update. Only one history of Ledger runs at a time.
var ledgerWarnings []string

func noteLedgerWarning(text string) {
	if strings.HasPrefix(text, "module Ledger:") {
		ledgerWarnings = append(ledgerWarnings, text)
	}
}

func exploreLedgers(t *testing.T) {
	end := time.Now().Add(*duration)
	seed, last := simtest.Seeds(suite.Size[int64](4, 8))
	for ; *duration == 0 && seed <= last || time.Now().Before(end); seed++ {
		if !t.Run(fmt.Sprint(seed), func(t *testing.T) { runLedger(t, uint64(seed)) }) && !*keepGoing {
			t.Fatalf("to repeat it: go test -tags medium ./internal/lifecycle -run LifeCycles -seed %d", seed)
		}
	}
}

const ledgerUsers = 12

// A ledger is one history, and the model of its data.
type ledger struct {
	simulated
	t   *testing.T
	rng *rand.Rand
	db  *storage.DB
	// previous is the version before running.
	running, previous ledgerVersion
	module            *engine.Module
	steps             []string

	balances [ledgerUsers]int64
	amounts  [ledgerUsers][]int64
	// sent counts the records. The counter has received, or is known to have missed, the first settled of them.
	sent, settled int
}

var ledgerEdits = []string{
	"refactor", "erase", "trim", "add-field", "rename-field", "double", "shift", "rename-topology", "toggle-source",
	"rebuild", "roll-back", "undo", "add-report",
}

func runLedger(t *testing.T, seed uint64) {
	l := &ledger{t: t, rng: rand.New(rand.NewPCG(seed, 6)), db: memoryStore(t)}
	l.running = ledgerVersion{Counter: counter{Start: "Beginning"}, Field: "Cents", Microbatch: l.rng.IntN(2) == 0}
	l.previous, l.module, l.simulated = l.running, l.load(l.running), simulate(t, seed, l.db)
	defer func() { must(t, l.Close()) }()
	must(t, l.Launch(t.Context(), l.module, twoThreads))
	l.book(2 * ledgerUsers)
	favored := []string{pick(l.rng, ledgerEdits...), pick(l.rng, ledgerEdits...), pick(l.rng, ledgerEdits...)}
	for range 10 {
		l.change(pick(l.rng, pick(l.rng, favored, ledgerEdits)...))
		l.book(l.rng.IntN(6))
		l.check()
		l.sim.Advance(pick[int64](l.rng, 0, 30, 1500))
	}
	l.sim.Advance(5000)
	l.check()
	if l.migrating() {
		l.failf("a migration does not finish")
	}
}

func (l *ledger) failf(format string, args ...any) {
	l.t.Helper()
	l.t.Fatalf("%s\nafter %s", fmt.Sprintf(format, args...), strings.Join(l.steps, ", "))
}

func (l *ledger) load(v ledgerVersion) *engine.Module {
	m, err := v.load()
	must(l.t, err)
	return m
}

// settleMillis is enough simulated time for the microbatches, and too little for a migration.
const settleMillis = 10

// book appends records. They are Maps, or in half of the histories structs of the first version.
func (l *ledger) book(count int) {
	for range count {
		id, user, cents := int64(l.sent), l.rng.Int64N(ledgerUsers), 1+l.rng.Int64N(9)
		var record any = value.MapOf("id", id, "user", user, "cents", cents, "tag", value.MapOf("name", "a"))
		if l.running.Microbatch {
			tag := value.NewRecord(value.RecordTypeOf("main.Tag", "name"), "a")
			record = value.NewRecord(value.RecordTypeOf("main.Booking", "id", "user", "cents", "tag"), id, user, cents, tag)
		}
		p, err := l.Append("Ledger", "*in", record, task.FullAck)
		if err == nil {
			_, err = p.Wait(l.t.Context())
		}
		if err != nil {
			l.failf("an append failed: %v", err)
		}
		l.sent++
		l.balances[user] += cents
		l.amounts[user] = append(l.amounts[user], cents)
	}
	l.sim.Advance(settleMillis)
}

func (l *ledger) edited(edit string) ledgerVersion {
	v, start := l.running, pick(l.rng, "Beginning", "End", `OffsetAgo(2, "records")`)
	switch edit {
	case "refactor":
		v.TakesTag = !v.TakesTag
		v.Erases = v.Erases || l.rng.IntN(2) == 0
	case "erase":
		v.Erases = true
	case "trim":
		v.Trims = true
	case "add-field":
		v.Noted = true
	case "add-report":
		v.Reports, v.Replays = v.Reports+1, start != "End"
	case "double":
		v.Doublings++
	case "shift", "fail":
		v.Shifts, v.Undone, v.Fails = v.Shifts+1, 0, edit == "fail"
	case "undo":
		v.Shifts, v.Undone = v.Shifts-1, v.Shifts
	case "rename-topology":
		v.Counter.Topology, v.Counter.Start = (v.Counter.Topology+1)%3, start
	case "toggle-source":
		if v.Counter.Start != "" {
			start = ""
		}
		v.Counter.Start = start
	case "rebuild":
		v.Counter = counter{3 + len(l.steps), v.Counter.PState + 1, "Beginning"}
	case "roll-back":
		v.TakesTag, v.Trims = l.previous.TakesTag, l.previous.Trims
		if v.Counter.PState == l.previous.Counter.PState {
			v.Counter = l.previous.Counter
		}
	}
	return v
}

// change deploys an edit while the counter has a backlog, and compares the warnings with what then happens.
func (l *ledger) change(edit string) {
	if edit == "rename-field" {
		l.checkRenamedField()
		return
	}
	if edit == "undo" {
		l.sim.Advance(5000) // the earlier migrations finish
		l.change("fail")
		l.sim.Advance(l.rng.Int64N(200))
		l.book(l.rng.IntN(6))
	}
	old, next := l.running, l.edited(edit)
	if old.Counter.Start != "" {
		l.settled = l.sent
	}
	must(l.t, l.PauseMicrobatch(l.t.Context(), "Ledger", fmt.Sprint("count", old.Counter.Topology), true))
	l.book(l.rng.IntN(3))
	before := l.times()
	if edit == "rebuild" {
		before, l.settled = make([]int64, l.sent), 0
	}
	replaces := edit == "double" && old.Doublings > 0 || edit == "shift" && old.Shifts+old.Undone > 0
	mayRefuse := replaces && l.migrating()
	// The migrations are not idempotent, so the warning about an unfinished one must stop the new version.
	err := l.deploy(edit, next, mayRefuse)
	if err != nil && !(mayRefuse && strings.Contains(err.Error(), "replaces the unfinished migration")) {
		l.failf("a safe update was refused: %v", err)
	}
	must(l.t, l.PauseMicrobatch(l.t.Context(), "Ledger", fmt.Sprint("count", l.running.Counter.Topology), false))
	l.sim.Advance(settleMillis)

	var repeated, missed int
	reads := old.Counter.Start != "" || next.Counter.Start != ""
	for id, n := range l.times() {
		if before[id] > 0 && n > before[id] {
			repeated++
		} else if n == 0 && id >= l.settled && reads {
			missed++
		}
	}
	if edit == "add-report" && next.Replays {
		missed += l.sent
	}
	l.checkWarnings(repeated, missed)
}

// deploy updates or relaunches the module. If that succeeds, it applies the new migrations to the model.
func (l *ledger) deploy(edit string, next ledgerVersion, refuseWarnings bool) (err error) {
	ctx, m := l.t.Context(), l.load(next)
	ledgerWarnings, m.RefuseWarnings = nil, refuseWarnings
	switch {
	case edit == "rebuild":
		err = l.Update(ctx, m, []string{fmt.Sprint("$$times", l.running.Counter.PState)})
	case l.rng.IntN(3) > 0:
		err = l.Update(ctx, m, nil)
	default:
		edit += " with a relaunch"
		must(l.t, l.Close())
		l.simulated = simulate(l.t, l.rng.Uint64(), l.db)
		if err = l.Launch(ctx, m, twoThreads); err != nil {
			must(l.t, l.Launch(ctx, l.module, twoThreads))
		}
	}
	l.steps = append(l.steps, fmt.Sprint(edit, " ", next.Counter))
	if err != nil {
		return err
	}
	for user := range ledgerUsers {
		l.balances[user] <<= next.Doublings - l.running.Doublings
		for i := range l.amounts[user] {
			l.amounts[user][i] += 100 * int64(next.Shifts-l.running.Shifts)
		}
	}
	l.previous, l.running, l.module = l.running, next, m
	return nil
}

var countInWarning = regexp.MustCompile(`would (receive|miss) (?:up to )?(\d+) record`)

func (l *ledger) checkWarnings(repeated, missed int) {
	counts := map[string]int{}
	for _, text := range ledgerWarnings {
		m := countInWarning.FindStringSubmatch(text)
		if m == nil {
			l.failf("unexpected warning: %s", text)
		}
		n, _ := strconv.Atoi(m[2]) // the pattern admits only digits
		counts[m[1]] += n
	}
	if counts["receive"] != repeated || counts["miss"] != missed {
		l.failf("%d records were repeated and %d missed, but the warnings are %q", repeated, missed, ledgerWarnings)
	}
}

// checkRenamedField expects the dry run to object if a function would no longer find the amounts in the stored Maps.
func (l *ledger) checkRenamedField() {
	next, launch := l.running, twoThreads
	if next.TakesTag {
		return
	}
	next.Field = "Amount"
	var err error
	launch.After, err = l.ModuleMetadata(l.t.Context(), "Ledger")
	must(l.t, err)
	plan, err := l.Check(l.load(next), launch)
	if plan == nil || !slices.ContainsFunc(plan.Changes, func(c engine.Change) bool {
		return c.Object == "*in" && strings.Contains(c.Detail, "Booking.cents")
	}) {
		l.failf("a renamed field was not reported: %v, %v", plan, err)
	}
}

func (l *ledger) migrating() bool {
	all, err := l.Migrations(l.t.Context(), "Ledger")
	must(l.t, err)
	return slices.ContainsFunc(all, func(m engine.Migrating) bool { return m.Done < m.Tasks })
}

func (l *ledger) read(pstate string, navs ...Nav) []any {
	p, err := ramabridge.Path(navs)
	must(l.t, err)
	vs, err := l.Select(l.t.Context(), "Ledger", pstate, p, nil)
	if err != nil {
		l.failf("a read failed: %v", err)
	}
	return vs
}

// times returns how often the counter has processed each record.
func (l *ledger) times() []int64 {
	out := make([]int64, l.sent)
	for _, e := range l.read(fmt.Sprint("$$times", l.running.Counter.PState), All) {
		pair := e.(*value.List)
		out[pair.At(0).(int64)] = pair.At(1).(int64)
	}
	return out
}

func (l *ledger) check() {
	for user := range ledgerUsers {
		balance := l.read("$$accounts", Key(user, fmt.Sprint("v", l.running.Doublings)), NilToVal(0))[0]
		got := fmt.Sprint(balance, l.read("$$accounts", Key(user, "amounts"), MapVals))
		if want := fmt.Sprint(l.balances[user], l.amounts[user]); got != want {
			l.failf("user %d has %s, want %s", user, got, want)
		}
	}
	if n, err := l.Invoke(l.t.Context(), "Ledger", "tags", nil); n != int64(1) {
		l.failf("equal tags form %v groups: %v", n, err)
	}
}
