package program_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// namedRecords has wrong answers whose finding names a record or an input. Each is either stored, or replaces old with
// new in the solution. The trace must contain traced, up to its deciding statement. If traced is "", there is no trace.
var namedRecords = []struct{ id, stored, old, new, named, traced string }{
	{id: "countries", stored: "remembers", named: "ordered for 7 cents", traced: `Order{"alice", 7}`},
	{id: "countries", stored: "own-pstate", named: `"NO"`, traced: `Order{"alice", 50}`},
	{"countries", "", `Key("*customer")`, `Key("*customer"), NilToVal("unknown")`, "mallory", `Order{"mallory", 9}`},
	{"countries", "", `Key("*customer")`, `Key("*customer"), NilToVal("SE")`, "mallory", `Order{"mallory", 9}`},
	{id: "invoices", stored: "never-again", named: "bob ordered from the shop north", traced: "was not retried"},
	{
		"invoices", "", `AckReturn("*number")`, `AckReturn(ops.Min("*number", 15))`,
		"the invoice number is incorrect", "set the ack return to 15",
	},
	{
		"invoices", "", `AckReturn("*number")`, `If(ops.Eq("*number", 8), AckReturn(-1)).Else(AckReturn("*number"))`,
		"got number -1", "",
	},
	{"top-three", "", "OriginPartition(),", `Filter(ops.NotEq("*song", "")), OriginPartition(),`, `1. ""`, `*song = ""`},
	{"meter-readings", "", `Term(ops.Plus, "*wh")`, `TermVal("*wh")`, "Two readings", "the value was already 12"},
	{
		"write-a-closure", "", `Invoke("%first", "*x")`, `Or(Invoke("%first", "*x"), "*x")`,
		`Both("emit false"`, "emitted [1]",
	},
	{id: "connections", stored: "no-source", named: "appended to *closed"},
	{id: "groups", stored: "five-levels", named: "sent to team 1", traced: "mail to team 1"},
	{id: "auctions", stored: "as-much", named: "returned carol", traced: `"by": "carol"`},
	{id: "auctions", stored: "a-second-early", named: "bob bid more", traced: `"by": "bob"`},
	{id: "inventory", stored: "takes-nothing", named: "order o1", traced: `"id": "o1"`},
	{id: "library", stored: "book-stays", named: "Return{", traced: "Return{"},
	{id: "library", stored: "return-hops-after-check", named: `reader of "Volume 4"`, traced: "Volume 4"},
	{
		"who-is-there", "", "tell(fmt.Sprint(who, verb))", `tell(fmt.Sprint(who, verb)); if verb == " leaves" { break }`,
		"replaced alice and frank", "",
	},
	{id: "polls", stored: "random-microbatch", named: "The votes of alice"},
	{id: "chat", stored: "three-digit-positions", named: "Message 102"},
}

func TestTraceFollowsTheNamedRecord(t *testing.T) {
	t.Parallel()
	for _, c := range namedRecords[:suite.Few(t, 1, len(namedRecords))] {
		t.Run(c.id, func(t *testing.T) {
			e := exercise(t, c.id)
			text := []byte(strings.ReplaceAll(string(e.Solution), c.old, c.new))
			if i := slices.IndexFunc(e.Wrong(), func(w exercises.Wrong) bool { return w.Name == c.stored }); i >= 0 {
				text = e.Wrong()[i].Text
			}
			v, err := grader(t).Grade(t.Context(), e, text, patient)
			if err != nil {
				t.Fatal(err)
			}
			failed := failedCheck(v)
			if !strings.Contains(failed.Finding, c.named) {
				t.Errorf("the finding is %q, want %q", failed.Finding, c.named)
			}
			steps := stepsOf(failed)
			_, record := decidingStep(steps)
			if record == "" && len(steps) > 0 {
				record = steps[0].Text
			}
			if !strings.Contains(record, c.traced) || c.traced == "" && len(steps) > 0 {
				t.Errorf("the trace follows %q, want %q", record, c.traced)
			}
		})
	}
}

func TestTraceCountsMaterializedRows(t *testing.T) {
	t.Parallel()
	for rows, want := range map[string]string{
		`GlobalPartition()`:                              "*saved = 250",
		`ops.Range(0, 3).Out("*i"), GlobalPartition()`:   " of 3)",
		`ops.Range(0, 5).Out("*i"), HashPartition("*i")`: " of 5)",
	} {
		v := verdictOn(t, exercise(t, "bank"), "GlobalPartition(),", rows+`, Materialize("*cents").Out("$$rows")), Batch(
			Invoke("$$rows").Out("*saved"),
			GlobalPartition(),`, `aggs.Sum("*cents")`, `aggs.Sum(ops.Inc("*saved"))`)
		var got []string
		for _, s := range stepsOf(failedCheck(v)) {
			if strings.HasPrefix(s.Code, `Invoke("$$rows")`) {
				got = append(got, s.Text)
			}
		}
		if len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("%s: got %q, want one step that ends in %q", rows, got, want)
		}
	}
}

func TestWrongResultIsNotCalledCorrectLater(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	v := verdictOn(t, exercise(t, "auctions"), `ops.Times("*minutes",`, `ops.Times(ops.Min("*minutes", 24*60),`)
	if failedCheck(v).Name != "the winners are correct a day later" || strings.Contains(fmt.Sprint(v.Checks), "was correct") {
		t.Errorf("got %+v", v.Checks)
	}
}
