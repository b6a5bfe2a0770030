//go:build medium

package lifecycle

import (
	"bytes"
	"errors"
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
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The histories of Ledger check the verdict of every update against what then happens. An update must be refused if and
// only if it repeats or misses records of the counter, and the message must have the right counts. The user then adds
// the printed confirmations, so that the damage can be measured. A needless or missing warning is a violation too.

// ledgerWarnings holds the warnings of the current update. Only one history of Ledger runs at a time.
var ledgerWarnings []string

func noteLedgerWarning(text string) {
	if strings.HasPrefix(text, "module Ledger:") {
		ledgerWarnings = append(ledgerWarnings, text)
	}
}

func exploreLedgers(t *testing.T) {
	end, counts := time.Now().Add(*duration), map[string]int{}
	defer func() { t.Log(counts) }()
	const count = 12
	seed, last := simtest.Seeds(count)
	for ; *duration == 0 && seed <= last || time.Now().Before(end); seed++ {
		counts["histories"]++
		if !t.Run(fmt.Sprint(seed), func(t *testing.T) { runLedger(t, uint64(seed), counts) }) && !*keepGoing {
			t.Fatalf("to repeat it: go test -tags medium ./internal/lifecycle -run LifeCycles -seed %d", seed)
		}
	}
	for _, what := range []string{
		confirmedDamage, ignoredWarnings, awaitedMigrations, refusedLaunches, failedMigrations, repeatedMigrations,
	} {
		if counts["histories"] >= count && counts[what] == 0 {
			t.Errorf("the histories include no %s", what)
		}
	}
}

// The counts of verdicts that only Ledger has.
const (
	refusedLaunches    = "launches refused for an unfinished migration"
	failedMigrations   = "refused replacements of a failed migration"
	repeatedMigrations = "refused repetitions of a migration"
)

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
	counts            map[string]int
	// stopped is set from a crash until the next successful launch.
	stopped bool

	balances [ledgerUsers]int64
	amounts  [ledgerUsers][]int64
	// sent counts the records. The counter has received, or is known to have missed, the first settled of them.
	sent, settled int
}

var ledgerEdits = []string{
	"refactor", "erase", "trim", "add-field", "rename-field", "double", "shift", "rename-topology", "toggle-source",
	"rebuild", "roll-back", "undo", "add-report", "old-shift",
}

func runLedger(t *testing.T, seed uint64, counts map[string]int) {
	l := &ledger{t: t, rng: rand.New(rand.NewPCG(seed, 6)), db: memoryStore(t), counts: counts}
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
	if l.migrating("*in") || l.migrating("$$accounts") {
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
	case "drop-confirmations":
		v.Confirmed = nil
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
	case "old-shift":
		v.Shifts, v.Undone = v.Shifts-1, 0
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

// change performs an edit, with the updates that it needs first.
func (l *ledger) change(edit string) {
	switch edit {
	case "rename-field":
		l.checkRenamedField()
	case "old-shift":
		for l.running.Shifts < 2 {
			l.apply("shift")
		}
		l.expectRefusal(edit, fmt.Sprintf(`would run migration "%d" again`, l.running.Shifts-1), l.crashes())
		l.counts[repeatedMigrations]++
	case "undo":
		l.sim.Advance(5000) // the earlier migrations finish
		fails := slices.ContainsFunc(slices.Concat(l.amounts[:]...), func(n int64) bool { return n%100 == 7 })
		l.apply("fail")
		l.sim.Advance(l.rng.Int64N(200))
		if fails && l.rng.IntN(2) == 0 {
			l.expectRefusal("shift", fmt.Sprintf(`"unfinished migration %d")`, l.running.Shifts), l.crashes())
			l.counts[failedMigrations]++
		}
		l.book(l.rng.IntN(6))
		l.apply(edit)
	default:
		if damaged := l.apply(edit); damaged && l.rng.IntN(2) == 0 {
			previous := l.previous
			l.apply("drop-confirmations") // this leaves the module as deploy --yes does
			l.apply("redeploy")
			l.previous = previous
		}
	}
}

// crashes decides whether the next version is launched on the data, instead of being an update.
func (l *ledger) crashes() bool { return l.rng.IntN(3) == 0 }

// apply deploys an edit while the counter has a backlog, and compares the verdict with what then happens. It reports
// whether the update has damaged the counter.
func (l *ledger) apply(edit string) (damaged bool) {
	old, next, relaunch := l.running, l.edited(edit), edit != "rebuild" && l.crashes()
	if old.Counter.Start != "" {
		l.settled = l.sent
	}
	if relaunch && l.replacesUnfinished(edit) {
		l.expectRefusal(edit, "replaces the unfinished migration", true)
		l.counts[refusedLaunches]++
		return false
	}
	must(l.t, l.PauseMicrobatch(l.t.Context(), "Ledger", fmt.Sprint("count", old.Counter.Topology), true))
	l.book(l.rng.IntN(3))
	before := l.times()
	if edit == "rebuild" {
		before, l.settled = make([]int64, l.sent), 0
	}
	// The data shows whether the update has waited, because no migration is idempotent.
	if !relaunch && l.replacesUnfinished(edit) {
		l.counts[awaitedMigrations]++
	}
	refusals := l.deploy(edit, next, relaunch)
	must(l.t, l.PauseMicrobatch(l.t.Context(), "Ledger", fmt.Sprint("count", l.running.Counter.Topology), false))
	l.sim.Advance(settleMillis)

	var damage, gap effect
	reads := old.Counter.Start != "" || next.Counter.Start != ""
	for id, n := range l.times() {
		if before[id] > 0 && n > before[id] {
			damage.repeated++
		} else if n == 0 && id >= l.settled && reads {
			damage.missed++
		}
	}
	if edit == "add-report" && next.Replays {
		gap.missed = l.sent
	}
	l.checkCounts("refusals", refusals, damage)
	l.checkCounts("warnings", ledgerWarnings, gap)
	return len(refusals) > 0
}

// replacesUnfinished reports whether an edit replaces a migration that is still running. The migrations of one PState
// count as unfinished until the last one has finished.
func (l *ledger) replacesUnfinished(edit string) bool {
	old := l.running
	replaces := edit == "double" && old.Doublings > 0 || edit == "shift" && old.Shifts+old.Undone > 0
	return replaces && l.migrating("$$accounts")
}

// deploy deploys a version, and confirms its damage if it is refused. It applies the new migrations to the model, and
// returns the refusals that it has confirmed.
func (l *ledger) deploy(edit string, next ledgerVersion, relaunch bool) (refusals []string) {
	m := l.load(next)
	refuseWarnings, refusedWarnings := l.rng.IntN(4) == 0, 0
	m.RefuseWarnings = refuseWarnings
	if err := l.attempt(edit, next, m, relaunch); err != nil {
		all := reasons(err)
		refusals = slices.DeleteFunc(slices.Clone(all), isRefusedWarning)
		if refusedWarnings = len(all) - len(refusals); all == nil || slices.ContainsFunc(all, abandonsMigration) {
			l.failf("a safe update was refused: %v", err)
		}
		if len(refusals) > 0 {
			l.counts[confirmedDamage]++
		}
		for _, text := range refusals {
			next.Confirmed = append(slices.Clip(next.Confirmed), confirmation.FindString(text))
		}
		m = l.load(next)
		if err := l.attempt("confirmed "+edit, next, m, relaunch); err != nil {
			l.failf("the confirmations %q were not enough: %v", next.Confirmed, err)
		}
	}
	if refuseWarnings && refusedWarnings != len(ledgerWarnings) || !refuseWarnings && refusedWarnings > 0 {
		l.failf("RefuseWarnings is %v, and %d of the warnings %q were refused", refuseWarnings, refusedWarnings,
			ledgerWarnings)
	}
	l.counts[ignoredWarnings] += len(ledgerWarnings)
	for user := range ledgerUsers {
		l.balances[user] <<= next.Doublings - l.running.Doublings
		for i := range l.amounts[user] {
			l.amounts[user][i] += 100 * int64(next.Shifts-l.running.Shifts)
		}
	}
	m.RefuseWarnings = false
	l.previous, l.running, l.module = l.running, next, m
	return refusals
}

// attempt updates or relaunches the module, and checks that a refusal leaves the store unchanged.
func (l *ledger) attempt(edit string, next ledgerVersion, m *engine.Module, relaunch bool) (refusal error) {
	var del []string
	if next.Counter.PState != l.running.Counter.PState {
		del = []string{fmt.Sprint("$$times", l.running.Counter.PState)}
	}
	if relaunch {
		edit += " with a relaunch"
	}
	l.steps = append(l.steps, fmt.Sprint(edit, " ", next.Counter))
	if relaunch && !l.stopped {
		must(l.t, l.Close())
		l.simulated = simulate(l.t, l.rng.Uint64(), l.db)
	}
	before, err := contentsOf(l.db)
	must(l.t, err)
	if ledgerWarnings = nil; relaunch {
		refusal = l.Launch(l.t.Context(), m, twoThreads)
		l.stopped = refusal != nil
	} else {
		refusal = l.Update(l.t.Context(), m, del)
	}
	if refusal == nil {
		l.counts["accepted updates"]++
		return nil
	}
	l.counts["refused updates"]++
	after, err := contentsOf(l.db)
	must(l.t, err)
	// The old version keeps working while an update waits for its migration.
	if !bytes.Equal(before, after) && !errors.Is(refusal, engine.ErrMigrationStopped) {
		l.failf("the store has changed, although the update was refused: %v", refusal)
	}
	return refusal
}

// expectRefusal deploys an edit that must be refused with a phrase. The user then keeps the running version.
func (l *ledger) expectRefusal(edit, phrase string, relaunch bool) {
	next := l.edited(edit)
	err := l.attempt(edit, next, l.load(next), relaunch)
	if !slices.ContainsFunc(reasons(err), func(text string) bool { return strings.Contains(text, phrase) }) {
		l.failf("the result is %v, want a refusal with %q", err, phrase)
	}
	if l.stopped {
		if err := l.attempt("restart", l.running, l.module, true); err != nil {
			l.failf("the running version was refused: %v", err)
		}
	}
}

// An effect counts the records that an update makes a PState receive again, or miss.
type effect struct{ repeated, missed int }

var countInMessage = regexp.MustCompile(`would (receive|miss) (?:up to )?([1-9]\d*) record`)

func (l *ledger) checkCounts(kind string, messages []string, actual effect) {
	counts := map[string]int{}
	for _, text := range messages {
		m := countInMessage.FindStringSubmatch(text)
		if m == nil {
			l.failf("the %s unexpectedly include: %s", kind, text)
		}
		n, _ := strconv.Atoi(m[2]) // the pattern admits only digits
		counts[m[1]] += n
	}
	if (effect{counts["receive"], counts["miss"]}) != actual {
		l.failf("%d records were repeated and %d missed, but the %s are %q", actual.repeated, actual.missed, kind, messages)
	}
}

// checkRenamedField expects a refusal if a function would no longer find the amounts in the stored Maps.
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
	if plan == nil || !slices.ContainsFunc(verdictOf(plan).refusals, func(c engine.Change) bool {
		return c.Object == "*in" && strings.Contains(c.Detail, "Booking.cents")
	}) {
		l.failf("a renamed field was not refused: %v, %v", plan, err)
	}
}

func (l *ledger) migrating(object string) bool {
	l.sim.Advance(0) // a slice that is due could otherwise finish the migration just after the answer
	all, err := l.Migrations(l.t.Context(), "Ledger")
	must(l.t, err)
	return slices.ContainsFunc(all, func(m engine.Migrating) bool { return m.Object == object && m.Done < m.Tasks })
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
