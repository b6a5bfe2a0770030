package program_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func verdictOn(t *testing.T, e *exercises.Exercise, replace ...string) *exercises.Verdict {
	t.Helper()
	v, err := grader(t).Grade(t.Context(), e, []byte(variant{exercise: e.ID, replace: replace}.text(t)), patient)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestFailedCheckHasOneSubject(t *testing.T) {
	t.Parallel()
	const countK2 = `LocalTransform("$$counts", Key("*k2"), NilToVal(0), Term(ops.Inc)),`
	cases := []struct {
		name, id       string
		replace        []string
		want, unwanted string
	}{{
		"a read on the wrong task", "partition-in-depot", []string{
			`HashPartition("*k2"),`, `LocalSelect("$$counts", Key("*k2"), NilToVal(0)).Out("*old"), HashPartition("*k2"),`,
			countK2, `LocalTransform("$$counts", Key("*k2"), TermVal(ops.Inc("*old"))),`,
		}, `looks for the key "b"`, `the key "carol"`,
	}, {
		"no record has the key", "countries", []string{`Key("*country"), NilToVal`, `Key("*customer"), NilToVal`,
			`Key("*customer"))`, `Key("*customer"), View(ops.Str, "?"))`},
		`records that do not contain "NO"`, "shown before the trace",
	}, {
		"a tick has rows for many keys", "parking",
		[]string{`LocalTransform("$$fines", Key("*car"), NilToVal(0), Term(ops.Inc)),`, ""},
		`$$until["car 0"]: removed`, `$$until["van 0"]`,
	}, {
		"no evidence against the write", "exactly-once", []string{"NilToVal(0)", "NilToVal(1)"},
		"This statement last wrote the value:", "(marked)",
	}, {
		"a field has the name of its variable", "mend-the-counts",
		[]string{`AckReturn("*count")`, `AckReturn(M{"count": "*count"})`}, "set the ack return", "literal string",
	}, {
		"too many writes", "mend-the-counts", []string{countK2, `ops.Range(0, 10).Out("*i"),` + countK2},
		"wrote 132 counts for 12 records", "AllPartition",
	}, {
		"a join drops the key", "stocktaking", []string{"**inStock", "*inStock"}, `no row has *product = "hats"`, "(marked)",
	}, {
		"a scan reads the key", "parking", []string{`ops.Lt("*until", ops.NowMillis())`, `ops.Lt("*until", 0)`},
		`NilToVal replaced nil from $$serials["car 0"]`, `Ticket{"van`,
	}, {
		"an element is added again", "groups", []string{
			".Subindexed()", "", `TermVal("*text")),`,
			`TermVal("?")), LocalTransform("$$inbox", Key("*person"), NoneElem, TermVal("?")),`,
		}, `the set already had "?"`, "the value was already",
	}, {
		"a record has two keys", "mend-the-counts",
		[]string{countK2, `ops.Range(0, 4).Out("*i"), AllPartition(),` + "\n" + countK2},
		"This statement wrote to the value", "did not change the checked value",
	}, {
		"a view returns nil", "mend-the-counts",
		[]string{`Key("*k1")).Out`, `Key("*k1"), View(func(any) any { return nil }), NilToVal(0)).Out`},
		"*count = 0", "replaced nil from",
	}, {
		"a microbatch is retried", "exactly-once",
		[]string{"if cuts == 0 {", "if cuts++; cuts != 1 {", "cuts--", "", "NilToVal(0)", "NilToVal(1)"},
		"last wrote the value", "Invoke ran more than once",
	}, {
		"an ID is a list", "create-user", []string{
			`"registrationID": UUID`, `"registrationID": Object`,
			`TermVal("*registrationID")`, `TermVal(L{"*registrationID"})`,
		}, `"registrationID"`, "the grader failed",
	}, {
		"an item is a string", "add-todo",
		[]string{"ListSchema(ClassOf(TodoItem{}))", "ListSchema(Object)", `TermVal("*item")`, `TermVal("*content")`},
		`got ["milk"]`, "todoID: nil",
	}, {
		"a record is invoked twice", "bank",
		[]string{
			`LocalTransform("$$balances", Key("*from"), NilToVal(0), Term(ops.Minus, "*cents")),`, `Filter(ops.Gt(1, 0)),`,
			`LocalTransform("$$balances", Key("*to"), NilToVal(0), Term(ops.Plus, "*cents")),`, "",
		}, "with no write to $$balances", "ran before the check",
	}, {
		"an ack is missing", "inventory", []string{`AckReturn("sold out"),`, `Filter(true),`},
		"with no AckReturn", "ran before the check",
	}, {
		"an earlier record changed nothing", "library",
		[]string{`LocalTransform("$$books", Key("*book"), PredEq("*reader"), None),`, ""},
		"This write did not change the checked value", "This statement changed nothing",
	}, {
		"concurrent records get equal acks", "invoices",
		[]string{`LocalSelect("$$numbers"`, `HashPartition("*shop"), LocalSelect("$$numbers"`},
		`$$numbers["north"]`, "south",
	}, {
		"a batch block has the wrong partitioner", "bank", []string{
			`LocalTransform("$$balances", Key("*to"), NilToVal(0), Term(ops.Plus, "*cents")),`, "",
			"Batch(", `Batch(Invoke("%transfers").Out(Keys("*from", "*to", "*cents")),
				HashPartition("*from"),
				Compound("$$balances", M{"*to": aggs.Sum("*cents")})),
				Batch(`,
		}, `HashPartition("*from")  is the partitioner before`, "continued",
	}, {
		"a function returns a nil error", "exactly-once", []string{"NilToVal(0)", "NilToVal(1)"},
		"power() finished", "returned nothing",
	}}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		t.Run(c.name, func(t *testing.T) {
			v := verdictOn(t, exercise(t, c.id), c.replace...)
			failed, faults := failedCheck(v), faultsOfVerdict(v)
			text := strings.Join(traceview.Spoken(stepsOf(failed), failed.Finding), "\n") + "\ngot " + failed.Got
			if !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) || faults != nil {
				t.Errorf("want %q without %q, got %q in\n%s", c.want, c.unwanted, faults, text)
			}
		})
	}
}

// withGrader returns an exercise whose grader appends one record, reads its count into got, and then runs body.
func withGrader(t *testing.T, body string) *exercises.Exercise {
	e := *exercise(t, "mend-the-counts")
	e.Grader = []byte(`package main
import (
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)
func Grade(t *grade.T) {
	c := t.Cluster()
	t.NoError("it launches", c.Launch(t.Context(), StreamModule, Launch{Tasks: 1}))
	c.Depot("StreamModule", "*depot").Append(t.Context(), Item{"a", "b"})
	got, _ := c.PState("StreamModule", "$$counts").SelectOne(t.Context(), Key("a"))
	` + body + "\n}")
	return &e
}

func TestAdviceDoesNotRepeatTheStatement(t *testing.T) {
	t.Parallel()
	for advice, isShown := range map[string]bool{
		"Use NilToVal(0),  Term(ops.Inc).": false, "Use Term(...).": false,
		"Use NilToVal(1), Term(ops.Inc).": true, "Remove NilToVal(0).": true,
	} {
		failed := failedCheck(verdictOn(t, withGrader(t, `t.Advise(grade.Advice{Code: "low", Text: "`+advice+`"})
			t.Diagnose("low", "The count is low.")
			t.Check("the count", func(k *grade.C) { k.Equal(got, 2, "") })`)))
		statement, _ := decidingStep(stepsOf(failed))
		if failed.Code != "low" || strings.Contains(failed.Finding, advice) != isShown {
			t.Errorf("%s: got %q", advice, failed.Finding)
		}
		if recommends("It is low. "+advice, statement.Source) == isShown {
			t.Errorf("the test of mutants misjudges %q", advice)
		}
	}
}

func TestFailedCheckSurvivesPanicOfGrader(t *testing.T) {
	t.Parallel()
	const inCheck = `t.Check("the count", func(k *grade.C) { k.Equal(got, 2, "It is low."); _ = got.(string) })`
	for body, want := range map[string]grade.Status{
		inCheck: grade.NotYet,
		"t.Separately(func(t *grade.T) {" + inCheck + "})":                                   grade.NotYet,
		`t.Check("the count", func(k *grade.C) { k.Equal(got, 2, "It is low.") }); panic(1)`: grade.NotYet,
		strings.Replace(inCheck, "2", "1", 1):                                                grade.CouldNotJudge,
	} {
		v := verdictOn(t, withGrader(t, body))
		hasCheck := failedCheck(v).Finding == "It is low."
		if v.Status != want || hasCheck != (want == grade.NotYet) || len(faultsOfVerdict(v)) != 1 {
			t.Errorf("%s: got %+v, want the status %s", body, v.Result, want)
		}
	}
}

func TestVerdictAdmitsFullJournal(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const check = `t.Check("the count", func(k *grade.C) { k.Equal(got, 2, "It is low.") })`
	for body, isAdmitted := range map[string]bool{
		check:                                false,
		`t.Writes("$$counts");` + check:      true,
		`_, _ = got, t.Reads("$$counts")[0]`: true,
		`_ = got; t.Check("no writes", func(k *grade.C) { k.Equal(len(t.Writes("$$counts")), 0, "It writes.") })`: true,
	} {
		v := verdictOn(t, withGrader(t, body), `HashPartition("*k2"),`, `ops.Range(0, 100_000).Out("*i"), Filter(false),`)
		text := failedCheck(v).Finding + v.Reason
		if v.Status == grade.Passed || strings.Contains(text, "The journal was full") != isAdmitted {
			t.Errorf("%s: got %s: %s", body, v.Status, text)
		}
	}
}

func TestGraderAllowsFullJournal(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const body = `_ = got; t.AllowFullJournal(); t.Check("it reads", func(*grade.C) { t.Writes("$$counts") })`
	v := verdictOn(t, withGrader(t, body), `HashPartition("*k2"),`, `ops.Range(0, 100_000).Out("*i"), Filter(false),`)
	if v.Status != grade.Passed {
		t.Errorf("got %s: %s", v.Status, failedCheck(v).Finding+v.Reason)
	}
}
