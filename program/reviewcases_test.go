package program_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// reviewCase is a program, and what its review must report. The module has a depot *d that is partitioned by "k", a
// stream topology s, and its PStates $$a and $$b of counts. A line that ends in "// !CODE" has a finding, and no other
// line has one. The report must contain each of want, unless that starts with "!".
type reviewCase struct {
	name, module, main string
	want               []string
	// quick cases are part of the default suite.
	quick bool
}

func (c reviewCase) source() string {
	return `package main
import ("context"; "fmt"; "time"; . "github.com/ramaworkshop/ramaworkshop/rama")
import ("github.com/ramaworkshop/ramaworkshop/rama/ops"; "github.com/ramaworkshop/ramaworkshop/rama/invariant")
type (S = *invariant.State; counts = map[string]int; R struct{ ID, K string; N int })
var _, _, _ = fmt.Sprint, ops.Inc, time.Now
func module(version int) *ModuleDef { return Module("M", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*d", HashBy("k"))
	s := t.Stream("s")
	s.DeclarePState("$$a", MapSchema(String, Long))
	s.DeclarePState("$$b", MapSchema(String, Long))
	` + c.module + `
})}
func Main(ctx context.Context) error {
	c := launch(ctx, module(1))
	` + c.main + `
	return c.err
}`
}

func (c reviewCase) run(t *testing.T, o program.ReviewOptions) (string, program.ReviewOptions, *review.Report) {
	file, defaults := reviewFiles(t, c.source())
	o.Beside = defaults.Beside
	if o.Timeout == 0 {
		o.Timeout = defaults.Timeout
	}
	r, text := reviewed(t, file, o)
	marked := 0
	for i, line := range strings.Split(c.source(), "\n") {
		if _, code, ok := strings.Cut(line, "// !"); ok {
			marked++
			if found := fmt.Sprintf(`main.go:%d:`, i+1); !hasFinding(r, code, found) {
				t.Errorf("no %s at %s %s", code, found, text)
			}
		}
	}
	if len(r.Findings) != marked {
		t.Errorf("want %d findings, got: %s", marked, text)
	}
	for _, want := range c.want {
		if part, absent := strings.CutPrefix(want, "!"); strings.Contains(text, part) == absent {
			t.Errorf("want %q, got: %s", want, text)
		}
	}
	return file, o, r
}

func hasFinding(r *review.Report, code, at string) bool {
	for _, f := range r.Findings {
		if f.Code == code && strings.HasPrefix(f.At+":", at) {
			return true
		}
	}
	return false
}

const (
	source  = `s.Source("*d", Keys("*id", "*k", "*n"),` + "\n"
	setA    = `LocalTransform("$$a", Key("*k"), TermVal("*n")),`
	addA    = `LocalTransform("$$a", Key("*k"), NilToVal(0), Term(ops.Plus, "*n")),`
	addB    = `LocalTransform("$$b", Key("*k"), NilToVal(0), Term(ops.Plus, "*n")),`
	accept  = "//review:accept rerun an estimate\n"
	sendOne = `c.send("*d", R{"r1", "ana", 500}); c.read("$$a", Key("ana")); c.read("$$b", Key("ana"))` + "\n"
	macro   = `add := func(p string) Stmt { return Do(
		%s
		LocalTransform(p, Key("*k"), NilToVal(0), Term(ops.Plus, "*n"))) }` + "\n"
	batch = `mb := t.Microbatch("mb"); mb.DeclarePState("$$m", MapSchema(String, Long))
		mb.Source("*d", "%mb", Invoke("%mb").Out(Keys("*id", "*k", "*n")),` + "\n"
	highest = `c.c.Invariant("keeps the highest", func(s S) error {
		want := counts{}
		for _, r := range invariant.Sent[R](s) { want[r.K] = max(want[r.K], r.N) }
		return invariant.Diff(invariant.PState[counts](s, "$$m"), want)
	})` + "\n"
	setM    = `LocalTransform("$$m", Key("*k"), TermVal("*n")),`
	divide  = `LocalTransform("$$m", Key("*k"), TermVal(ops.Quot(1000, "*n"))),`
	members = `s.DeclarePState("$$sets", MapSchema(String, SetSchema(String).Subindexed()))
		s.Source("*d", Keys("*id", "*k"), LocalTransform("$$sets", Key("*k"), NoneElem, TermVal("*id")))
		setup.DeclareDepot("*posts", HashBy("k"))
		s.Source("*posts", Keys("*k", "*n"),
		LocalSelect("$$sets", Key("*k"), All)%s
		HashPartition("*member"), LocalTransform("$$a", Key("*member"), NilToVal(0), Term(ops.Max, "*n")))`
	sendPost = `c.send("*d", R{"bob", "ana", 0}); c.send("*posts", M{"k": "ana", "n": 1}); c.read("$$a", Key("bob"))
		//review:accept-file overtaken not the subject`
	divideA  = `LocalTransform("$$a", Key("*k"), TermVal(ops.Quot(1000, "*n"))),`
	sendZero = `c.c.Depot("M", "*d").Append(ctx, R{"r0", "bob", 0})` + "\n"
	anyState = `c.c.Invariant("x", func(S) error { return nil })` + "\n"
)

var lastWins = reviewCase{module: batch + setM + ") // !invariant", main: highest + sendOne, want: []string{
	`The last record wrote $$m`, `["ana"] is 1 instead of 2.`,
	`Input: 1. *d R{"r1", "ana", 2} 2. *d R{"r1", "ana", 1} Remedy`, "!Results were not checked",
}}

var reviewCases = []reviewCase{
	// Invariants and generated inputs.
	{"invariant holds", batch + `LocalTransform("$$m", Key("*k"), NilToVal(0), Term(ops.Max, "*n")))`,
		highest + sendOne, []string{"generated inputs, with 1 invariant.", "!incomplete"}, false},
	{"needs a microbatch", batch + `LocalSelect("$$m", Key("*k"), NilToVal(0)).Out("*old"), HashPartition("*id"),
		HashPartition("*k"), LocalTransform("$$m", Key("*k"), TermVal(ops.Max("*old", "*n")))) // !invariant`,
		highest + sendOne + accepting("race"), []string{"in the same microbatch"}, false},
	{"needs a fault", source + `LocalSelect("$$a", Key("*k"), Pred(ops.IsNil)),` + setA + ` // !invariant
		HashPartition("*id"), HashPartition("*k"), LocalTransform("$$b", Key("*k"), TermVal("*n")))`,
		`c.c.Invariant("copied", func(s S) error {
			return invariant.Diff(invariant.PState[counts](s, "$$b"), invariant.PState[counts](s, "$$a"))
		})` + "\n" + sendOne + accepting("lost-work") + accepting("overtaken"),
		[]string{"The failure needs a fault", ", with the fault"}, false},
	{"needs time", `setup.DeclareTickDepot("*tick", time.Second); mb := t.Microbatch("mb")
		mb.DeclarePState("$$m", MapSchema(String, Long))
		mb.Source("*d", "%mb", Invoke("%mb").Out(Keys("*k")), LocalTransform("$$m", Key("*k"), TermVal(ops.NowMillis())))
		mb.Source("*tick", "%mb", Invoke("%mb"), AllPartition(), ops.Minus(ops.NowMillis(), 5000).Out("*limit"),
		LocalTransform("$$m", MapVals, PredLt("*limit"), None)) // !invariant`,
		`c.c.Invariant("kept for a minute", func(s S) error {
			if len(invariant.PState[counts](s, "$$m")) == 0 && len(s.Records()) > 0 && s.Idle() < time.Minute { return fmt.Errorf("gone") }
			return nil
		})` + "\n" + sendOne + accepting("grows-with-data"), []string{"2. wait ", "*tick #0", `$$m["ana"]: removed`}, false},
	{"assumption excludes it", batch + setM + ")", highest + sendOne + `c.c.Assume(func(r R) bool { return r.N > 0 })
		c.c.Assume(invariant.Unique(func(r R) string { return r.K }))`, []string{"assumptions refused", "!incomplete"}, false},
	{"assumption without an invariant", batch + setM + ")", sendOne + `c.c.Assume(func(r R) bool { return r.N > 0 })`,
		[]string{"states no invariant", "!unless Main calls"}, false},
	{"assumption refuses Main", source + setA + ")", sendOne + `c.c.Assume(func(R) bool { return false })`,
		[]string{"main.go:17:1: The assumptions refuse every record of Main"}, true},
	{"assumption refuses the rest", source + setA + ")", sendOne + `c.c.Assume(func(r R) bool { return r == R{"r1", "ana", 500} })`,
		[]string{"main.go:17:1: This assumption refused", "; incomplete."}, true},
	{"invariant panics", source + setA + ")", `c.c.Invariant("x", func(s S) error {
		panic("oops") })` + "\n" + sendOne, []string{`main.go:16:2: The invariant "x" cannot be evaluated: panic: oops`, "(main.go:17)"}, true},
	{"poison without assumptions", batch + divide + ")", sendOne, []string{"Results were not checked"}, true},
	{"poison with an assumption", batch + divide + ") // !poison-record", sendOne + `c.c.Assume(invariant.AllKeys)`,
		[]string{"error: poison-record", "n: 0}"}, false},
	{"missing keys", batch + `LocalTransform("$$m", Key("*k"), TermVal(ops.Inc("*n"))))`,
		`c.send("*d", M{"k": "ana", "n": 1}); c.c.Assume(invariant.AllKeys)`, nil, false},

	{"schedule of a microbatch", batch + `HashPartition("*id"), HashPartition("*k"),` + setM + ") // !invariant",
		latest("$$m") + `for i := range 4 { c.send("*d", R{fmt.Sprint("r", i), "ana", i + 1}) }`, []string{"in the same microbatch"}, true},
	{"broadcast that ends empty", source + `AllPartition(), If(ops.Eq("*n", 0), LocalTransform("$$a", Key("*k"), None)).Else(` + setA + "))",
		latest("$$a") + sendOne + `c.send("*d", R{K: "ana"})` + accepting("overtaken") + accepting("rerun"), nil, false},
	{"failure that does not repeat", source + setA + ")", `calls := 0; c.c.Invariant("x", func(S) error {
		if calls++; calls == 1 { return fmt.Errorf("once") }; return nil })` + "\n" + sendOne,
		[]string{`"x" failed once (once)`, "incomplete", "No invariant reads the records"}, false},
	{"field that is never varied", source + setA + ")", `c.c.Invariant("x", func(S) error { return nil })
		c.send("*d", M{"id": "r", "k": "ana", "n": 1, "raw": []byte{1}}); c.c.Assume(invariant.AllKeys)`, []string{"never varied: raw."}, false},
	{"limit in a Go function", batch + `LocalTransform("$$m", Key("*k"), NilToVal(0), Term(func(n int) int { return min(n+1, 200) }))) // !invariant`,
		`c.c.Invariant("counts", func(s S) error {
			want := counts{}
			for _, r := range invariant.Sent[R](s) { want[r.K]++ }
			return invariant.Diff(invariant.PState[counts](s, "$$m"), want)
		})` + "\n" + sendOne, []string{"is 200 instead of 201", "func(200) returned 200"}, false},
	{"threshold in a Go function", batch + `LocalTransform("$$m", Key("*k"), TermVal(Call(func(n int) int { if n == 7300 { return 0 }; return n }, "*n")))) // !invariant`,
		latest("$$m") + sendOne, []string{"instead of 7300"}, false},
	{"rule about one record", batch + setM + ") // !invariant", `c.c.Invariant("grows", invariant.After(func(r R, before, after S) error {
		return invariant.Diff(invariant.PState[counts](after, "$$m")[r.K], max(r.N, invariant.PState[counts](before, "$$m")[r.K]))
	}))` + "\n" + sendOne, []string{"is 1 instead of 2"}, true},
	{"microbatch ahead of a stream", source + `LocalTransform("$$a", Key("*k"), TermVal(1)))` + "\n" + batch +
		`LocalSelect("$$a", Must("*k")),` + setM + ") // !invariant", latest("$$m") + sendOne,
		[]string{"event 1 of a record fails", `stopped: Must("ana") found nothing`}, true},
	{"expiry index", `setup.DeclareTickDepot("*tick", time.Second); s.DeclarePState("$$due", MapSchema(List, Bool), Private)` + "\n" + source +
		`ops.Plus(ops.NowMillis(), 60000).Out("*at"), LocalTransform("$$a", Key("*k"), TermVal("*at")),
		LocalTransform("$$due", Key(L{"*at", "*k"}), TermVal(true))) // !rerun
		s.Source("*tick", "*t", AllPartition(), LocalSelect("$$due", SortedMapRangeTo(L{ops.NowMillis()}), MapKeys).Out(Elems("*at", "*k")),
		LocalTransform("$$a", Must("*k"), PredEq("*at"), None), LocalTransform("$$due", Key(L{"*at", "*k"}), None))`,
		sendOne + accepting("overtaken") + accepting("differs-from-rama"), []string{"No errors found", "until a much later tick"}, true},
	{"Go function in a query", batch + setM + `) // !invariant
		shown := func(n int) int {
			if n > 100 {
				return 100
			}
			return n
		}
		t.Query("q", In("*k"), "*r", Select("$$m", Key("*k"), NilToVal(0)).Out("*n"), Call(shown, "*n").Out("*r"), OriginPartition())`,
		`c.c.Invariant("x", invariant.After(func(r R, _, s S) error { return invariant.Diff(invariant.Query[int](s, "q", r.K), r.N) }))` +
			"\n" + sendOne, []string{`if n > 100 true, with n = 500`, "returned 100"}, true},

	{"doubling that overflows", batch + `LocalTransform("$$m", Key("*k"), NilToVal(1), Term(func(n int) int { return n * 2 }))) // !invariant`,
		`c.c.Invariant("positive", func(s S) error {
			for _, n := range invariant.PState[counts](s, "$$m") { if n <= 0 { return fmt.Errorf("a wait is %d", n) } }
			return nil
		})` + "\n" + sendOne, []string{"63. *d", "returned -9223372036854775808"}, false},

	// Records of Main that fail.
	{"poison in Main", source + divideA + ") // !poison-record", anyState + sendZero,
		[]string{"error: poison-record", "Main itself sends", `Input: 1. *d R{"r0", "bob", 0}`}, true},
	{"poison in Main without invariants", source + divideA + ") // !poison-record", sendZero,
		[]string{"advice: poison-record", "every replayed record failed; 1 piece of advice", "!Add a call"}, true},
	{"poison among other records", source + divideA + ") // !poison-record", sendOne + sendZero + sendZero,
		[]string{`Input: 1. *d R{"r0", "bob", 0} Remedy`, "; 2 records failed"}, true},
	{"failing query", source + setA + `)
		t.Query("q", In("*k"), "*r", ops.Inc("*k").Out("*r"), OriginPartition())`,
		sendOne + `c.c.Query("M", "q").Invoke(ctx, "bob")`, []string{"; 1 read of Main failed"}, true},
	{"poison in a sample", source + divideA + ") // !poison-record",
		`for i := range 80 { c.send("*d", R{K: fmt.Sprint(i)}) }; c.err = nil`,
		[]string{"!No errors", "In the sample of Main's records, this statement fails"}, false},
	{"poison that Main returns", source + divideA + ") // !poison-record", anyState + `c.send("*d", R{K: "bob"})`,
		[]string{"error: poison-record", "Main failed"}, true},
	{"poison without an ack", source + divideA + ") // !poison-record",
		`c.c.Depot("M", "*d").Append(ctx, R{K: "bob"}, NoAck)`, nil, true},
	{"poison that Main does not await", source + divideA + ") // !poison-record",
		`c.c.Depot("M", "*d").AppendAsync(ctx, R{K: "bob"})`, nil, true},
	{"accepted poison", source + "//review:accept poison-record a drill\n" + divideA + ")", anyState + sendZero,
		[]string{"1 accepted", "!No errors"}, true},
	{"poison that an assumption refuses", source + divideA + ")",
		`c.c.Assume(func(r R) bool { return r.N != 0 });` + sendZero, []string{"!No errors"}, true},
	{"poison in a microbatch", batch + divide + ") // !poison-record", anyState + sendZero,
		[]string{"error: poison-record", "processes no more records"}, true},
	{"later poison in a microbatch", batch + divide + ") // !poison-record", sendOne + sendZero,
		[]string{"advice: poison-record", "The replay stopped", "!No errors"}, true},
	{"failure without a retry", `s.SourceWith(SourceOptions{Depot: "*d", Retry: NoRetry}, Keys("*k", "*n"),` +
		divideA + ")", anyState + sendZero, []string{"every replayed record failed"}, true},
	{"retry after a later record", source + `If(ops.IsPos("*n"),` + setA + `).Else(
		LocalSelect("$$a", Key("*k")).Out("*a"), AckReturn(ops.Inc("*a"))))`,
		sendZero + `c.send("*d", R{"r1", "bob", 1})`, []string{"; 1 record failed"}, true},
	{"retries that wait for each other", source + `Select("$$a", Key("*id")).Out("*parent"), HashPartition("*k"),
		LocalTransform("$$a", Key("*k"), TermVal(IfExpr(ops.IsPos("*n"), 1, ops.Min(1, "*parent")))))`,
		`//review:accept-file hot-task not the subject
		for _, r := range []R{{"mid", "leaf", 0}, {"root", "mid", 0}, {"", "root", 1}} { c.c.Depot("M", "*d").Append(ctx, r) }`,
		[]string{"; 2 records failed", "!Main itself sends"}, false},
	{"a long chain of retries", source + `Select("$$a", Key("*id")).Out("*parent"), HashPartition("*k"),
		LocalTransform("$$a", Key("*k"), TermVal(IfExpr(ops.IsPos("*n"), 1, ops.Min(1, "*parent")))))`,
		`for i := range 20 { // the record that can succeed first is the oldest one that fails
			c.c.Depot("M", "*d").Append(ctx, R{string(rune('a' + i)), string(rune('b' + i)), 0})
		}
		c.send("*d", R{"", "a", 1})` + accepting("hot-task"),
		[]string{"; 20 records failed", "!Main itself sends", "!The budget ended before"}, false},
	{"retry after an update", source + `If(version == 1,` + divideA + "))",
		sendZero + `c.print(nil, c.c.Update(ctx, module(2)))`, nil, true},

	// Comments that accept findings.
	{"accept hides no other write", source + accept + addA + "\n" + addB + ") // !rerun", sendOne, []string{"1 accepted"}, true},
	{"accept the second write", source + addA + " // !rerun\n" + accept + addB + ")", sendOne, []string{"1 accepted"}, false},
	{"accept in other comments", source + addA + " //nolint " + accept + "/* review:accept rerun why */\n" + addB + ")", sendOne,
		[]string{"2 accepted"}, false},
	{"accepted retry covers a rerun", source + addA + "\n" + `HashPartition("*id"), HashPartition("*k"),` + addB + ")",
		sendOne + accepting("not-idempotent"), nil, false},
	{"accept hides no later check", source + "HashPartition(\"*n\"),\n//review:accept wrong-task spread\n" + addA +
		") // !not-idempotent", sendOne + accepting("hot-task"), nil, false},
	{"macro", fmt.Sprintf(macro, "") + source + `add("$$a"), // !rerun` + "\n" + `add("$$b")) // !rerun`, sendOne, nil, false},
	{"accept at a caller", fmt.Sprintf(macro, "") + source + accept + `add("$$a"),` + "\n" + `add("$$b")) // !rerun`, sendOne,
		[]string{"1 accepted"}, true},
	{"accept in a macro", fmt.Sprintf(macro, accept) + source + `add("$$a"), // !rerun` + "\n" + `add("$$b")) // !rerun`, sendOne,
		[]string{"2 callers of its macro"}, false},

	// Samples and budgets.
	{"sample follows the data", source + `If(ops.IsPos("*n"), LocalTransform("$$a", Key(ops.Str("*n")), TermVal(0))).Else(
		LocalTransform("$$a", Key(ops.Str(ops.Minus(0, "*n"))), Term(ops.Inc)))) // !rerun`,
		`for i := range 70 { c.send("*d", R{K: "k", N: i + 1}) }; c.send("*d", R{K: "k", N: -70})` + accepting("hot-task") + accepting("wrong-task"),
		[]string{`The sample omits R{"", "k", 49}`, "; incomplete."}, false},
	{"sample counts repeated records", source + setA + `)`,
		`for i := range 80 { c.send("*d", R{K: "k", N: i % 2}) }`,
		[]string{"50 of Main's 80 records", "and 28 more"}, true},
	{"update", source + `If(version == 1,` + setA + `).Else(
		` + addA + `)) // !rerun`, sendOne + `c.print(nil, c.c.Update(ctx, module(2)))` + "\n" + sendOne, nil, true},
	{"invariant after an update", batch + `If(version == 1, LocalTransform("$$m", Key("*k"), NilToVal(0), Term(ops.Max, "*n"))).Else(
		` + setM + `)) // !invariant`, highest + sendOne + `c.print(nil, c.c.Update(ctx, module(2)))` + "\n" + sendOne,
		[]string{". update M"}, false},

	{"invariant on all records", batch + `LocalTransform("$$m", Key("*k"), NilToVal(0), Term(func(n int) int { return (n + 1) % 70 }))) // !invariant`,
		`c.c.Invariant("counts", func(s S) error {
			for _, n := range invariant.PState[counts](s, "$$m") { if n == 0 { return fmt.Errorf("a count is 0") } }
			return nil
		}); for range 80 { c.send("*d", R{K: "ana"}) }`, []string{"Main's own input", "50 more steps", "70. *d"}, false},
	{"records that are never sent", source + setA + ")", `c.c.Invariant("x", func(s S) error {
		return invariant.Diff(len(invariant.Sent[struct{ Key string }](s)), 0) })` + "\n" + sendOne,
		[]string{"but Main sends none", "incomplete"}, false},
	{"invariant that uses the client", source + setA + ")", `c.c.Invariant("x", func(S) error {
		_, err := c.c.PState("M", "$$a").SelectOne(ctx, Key("ana")); return err })` + "\n" + sendOne,
		[]string{"uses the cluster of Main"}, false},

	// Causes and remedies.
	{"key from the clock", `s.DeclarePState("$$due", MapSchema(Long, SetSchema(String).Subindexed()))` + "\n" + source +
		`LocalTransform("$$due", Key(ops.Plus(ops.NowMillis(), 1000)), NoneElem, TermVal("*k"))) // !rerun`,
		sendOne + `c.read("$$due", Key(0), All)`, []string{`has "ana" under 2 keys`, "Put the time in the record"}, false},
	{"generated ID", `s.DeclarePState("$$ids", MapSchema(UUID, Long))` + "\n" + source + `ops.NewUUID().Out("*new"), // !not-idempotent
		HashPartition("*new"), LocalTransform("$$ids", Key("*new"), TermVal("*n")))`, sendOne, []string{"generate the ID"}, false},
	{"duplicate in a microbatch", `setup.DeclareDepot("*e", Disallow); s.Source("*d", "*r", DepotAppend("*e", "*r"))
		` + strings.Replace(batch, "*d", "*e", 1) + strings.Replace(addA, "$$a", "$$m", 1) + ") // !not-idempotent", sendOne,
		[]string{"!use a microbatch"}, false},
	{"yield", source + `LocalSelect("$$a", Key("*k"), Pred(ops.IsNil)), YieldIfOvertime(),
		` + addA + ") // !race", sendOne, []string{"error: race"}, false},
	{"fan-out", fmt.Sprintf(members, `.AllowYield().Out("*member"),`), sendPost, nil, false},
	{"fan-out that blocks", fmt.Sprintf(members, `.Out("*member"), // !grows-with-data`), sendPost, []string{"during this fan-out"}, false},
	{"order across depots", `setup.DeclareDepot("*e", HashBy("k")) // !race
		` + batch + setM + `); mb.Source("*e", "%mb", Invoke("%mb").Out(Keys("*k", "*n")),` + setM + ")",
		`c.send("*e", R{K: "ana", N: 1}); c.send("*d", R{K: "ana", N: 2})`, nil, false},
	{"keys in a tuple and a text", `setup.DeclareDepot("*e", HashBy(ops.First)); s.Source("*e", Elems("*n", "*text"),
		ops.Explode(ops.Words("*text")).Out("*k"), HashPartition("*k"), LocalTransform("$$a", Key("*k"), TermVal(1)),
		HashPartition("*n"), LocalTransform("$$c", Key("*n"), TermVal(1))); s.DeclarePState("$$c", MapSchema(Long, Long))`,
		`c.send("*e", L{0, "tea pot"})`, nil, false},
	{"failed first attempt", `setup.DeclareTaskGlobal("*calls", func(int) any { return new(int) })` + "\n" + source +
		`Call(func(n *int) (int, error) { if *n++; *n == 1 { return 0, fmt.Errorf("503") }; return 0, nil }, "*calls"),` + setA + ")",
		`c.send("*d", R{K: "ana"}); c.send("*d", R{K: "ana", N: 1}); c.err = nil`, nil, false},
	{"temporary PState", source + setA + `); t.Query("q", In("*n"), "*r", HashPartition("*n"),
		LocalTransform("$$q$$", TermVal("*n")), LocalSelect("$$q$$", Stay).Out("*r"), OriginPartition())`,
		sendOne + `c.ask("q", 7)`, []string{"!Not checked"}, false},
}

// latest returns the invariant that a PState has the last number of each key.
func latest(pstate string) string {
	return strings.NewReplacer("$$m", pstate, "max(want[r.K], r.N)", "r.N", "highest", "latest").Replace(highest)
}

func accepting(code string) string { return "\n//review:accept-file " + code + " not the subject\n" }

func TestReviewCases(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, c := range reviewCases {
		t.Run(c.name, func(t *testing.T) {
			if !c.quick {
				suite.OnlyLong(t)
			}
			c.run(t, program.ReviewOptions{})
		})
	}
}

func TestReviewShowsAGeneratedInput(t *testing.T) {
	t.Parallel()
	early := false
	file, o, r := lastWins.run(t, program.ReviewOptions{Progress: func(check string, soFar *review.Report) {
		early = early || check == "generated inputs" && len(soFar.Findings) > 0
	}})
	if !early {
		t.Fatal("the finding was not reported during its check")
	}
	if want := `{Depot: "*d", Record: R{ID: "r1", K: "ana", N: 1}},`; !strings.Contains(r.Findings[0].Test, want) {
		t.Errorf("the test lacks %s:\n%s", want, r.Findings[0].Test)
	}
	if got, _, err := program.ReplayFinding(t.Context(), file, o, r.Findings[0]); len(got) == 0 {
		t.Errorf("no run to step through: %v", err)
	}
}

func TestReviewEndsAtTheWantedFinding(t *testing.T) {
	c := reviewCase{module: source + addA + ") // !rerun", main: `c.c.Assume(func(R) bool { return true }); ` + sendOne}
	if _, _, r := c.run(t, program.ReviewOptions{MaxErrors: 1}); r.Inputs > 0 {
		t.Errorf("%d inputs were generated after the first error", r.Inputs)
	}
}

func TestReviewOfAHangingInvariant(t *testing.T) {
	suite.OnlyLong(t)
	reviewCase{
		module: source + setA + ")", main: `c.c.Invariant("x", func(S) error { for {} })` + "\n" + sendOne,
		want: []string{`main.go:16:2: The invariant "x" did not return`},
	}.run(t, program.ReviewOptions{Timeout: 20 * time.Second})
}

func TestReviewEffort(t *testing.T) {
	suite.OnlyLong(t)
	c := reviewCase{module: source + setA + ")", main: `for i := range 60 { c.send("*d", R{K: fmt.Sprint("k", i)}) }`}
	for effort, want := range map[int]string{1: "incomplete", 2: "!incomplete"} {
		c.want = []string{want}
		c.run(t, program.ReviewOptions{Effort: effort})
	}
}

func TestReviewNativeInvariantsAndMacros(t *testing.T) {
	suite.OnlyLong(t)
	c := lastWins
	c.module = fmt.Sprintf(macro, "") + source + accept + `add("$$a"),` + "\n" + `add("$$b")) // !rerun` + "\n" + c.module
	c.want = c.want[1:] // the route is longer
	c.run(t, program.ReviewOptions{Native: true})
}

func TestReviewComparesTimesAcrossTaskCounts(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const (
		module = `s.DeclarePState("$$seen", MapSchema(String, Object))
			setup.DeclareDepot("*visits", HashBy(%q))
			s.Source("*d", Keys("*k"), LocalTransform("$$seen", Key("*k"), TermVal(%s)))
			s.Source("*visits", Keys("*k"), LocalTransform("$$seen", Key("*k"), TermVal(%[2]s))) %s`
		main = `clock := StartSimTime(); defer clock.Close()
			c.send("*d", R{"r1", "bo", 0}); clock.Advance(time.Minute)
			c.send("*visits", R{"ann", "bo", 0}); c.read("$$seen", Key("bo"))`
	)
	for _, c := range []struct{ key, value, finding string }{
		{"id", "ops.NowMillis()", "// !wrong-task"},
		{"id", "ops.Str(ops.NowMillis())", "// !wrong-task"},
		{"id", `M{"at": ops.NowMillis(), "session": ops.Str(ops.NewUUID())}`, "// !wrong-task"},
		{"k", `M{"at": ops.NowMillis(), "session": ops.Str(ops.NewUUID())}`, ""},
	} {
		reviewCase{module: fmt.Sprintf(module, c.key, c.value, c.finding), main: main}.run(t, program.ReviewOptions{})
	}
}
