package program

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// firstFailure grades an answer, and returns its first failed check. ok is false if the answer passes.
func firstFailure(t *testing.T, g *Grader, id, text string) (c grade.Check, ok bool) {
	t.Helper()
	o := exercises.Options{Seeds: []uint64{1}, Timeout: 5 * time.Minute}
	v, err := g.Grade(t.Context(), exercises.All().Find(id), []byte(text), o)
	if err != nil || v.Status == grade.CouldNotJudge {
		t.Fatalf("%s: %v, %+v", id, err, v)
	}
	if i := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status != grade.Passed }); i >= 0 {
		return v.Checks[i], true
	}
	return c, false
}

// TestSuggestionsFixTheMistake breaks a solution, replaces the mistake with what the verdict suggests, and expects
// the result to pass.
func TestSuggestionsFixTheMistake(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := NewGrader()
	defer g.Close()
	suggestion := regexp.MustCompile(`did you mean ([^?]+)\?|(?:; write |, write |so use x)(.+)`)
	cases := []struct{ id, before, right, wrong string }{
		{"first-module", "", "MapSchema(String, Long)", "map[string]int{}"},
		{"invoices", "", `Keys("*shop", "*customer")`, `"*shop", "*customer"`},
		{"statements", "m[", `"account"`, `"Account"`},
		{"subindex", "Key(user, ", `"followers"`, `"follower"`},
		{"first-module", "", "MapSchema(String, Long)", `map[string]int{"alice": 0}`},
		{"first-module", "", "MapSchema(String, Long)", "map[string]int64"},
		{"first-module", "", "var Guestbook =", "Guestbook :="},
		{"invoices", "", `Keys("*shop", "*customer")`, `Key("*shop", "*customer")`},
		{"four-edits", "PredEq(3), ", "None", "Term(None)"},
		{"four-edits", "", "PredEq(3)", "Pred(3)"},
		{"four-edits", "", "PredEq(3)", "Pred(PredEq(3))"},
		{"four-edits", "", "All, PredEq(3)", "All(PredEq(3))"},
		{"four-edits", "", `AfterElem, TermVal("z")`, `AfterElem("z")`},
		{"prices", "", `TermVal("*price")`, `Term("*price")`},
		{"four-queries", "View(", "ops.Count", "len"},
		{"hash-and-global", "", `HashBy("id")`, `HashBy(Key("id"))`},
		{"invoices", "", `HashBy("shop")`, `HashBy(Keys("*shop"))`},
		{"prices", "Key(", "product", `"*product"`},
		{"first-module", "MapSchema(String, ", "Long", "Int"},
		{"first-module", "MapSchema(", "String", "string"},
		{"first-module", "HashPartition(", `"*name"`, "*name"},
		{"statements", "r", ".(map[any]any)", ".(map[string]any)"},
		{"statements", "HashBy(", `"account"`, `"acount"`},
		{"statements", "if ", `m["account"]`, "m.Account"},
		{"four-queries", "", "PredGt(2)", "ops.Gt(2)"},
		{"subindex", "time, ", "RangeOptions{Max: n}", "n"},
		{"create-user", "", `Path(Key("name"), TermVal("*name"))`, `Key("name"), TermVal("*name")`},
		{"arithmetic", "", `ops.Times("*a", "*b")`, `"*a" * "*b"`},
		{"create-user", "TermVal(", "ops.NowMillis()", "ops.NowMillis"},
		{"create-user", `Key("*username", `, `"registrationID"`, `"registrationId"`},
	}
	for _, c := range cases[:suite.Size(5, len(cases))] {
		with := func(text string) string {
			return strings.ReplaceAll(string(exercises.All().Find(c.id).Solution), c.before+c.right, c.before+text)
		}
		failed, _ := firstFailure(t, g, c.id, with(c.wrong))
		if m := suggestion.FindStringSubmatch(failed.Finding); m == nil {
			t.Errorf("%s: no suggestion in %q", c.wrong, failed.Finding)
		} else if again, fails := firstFailure(t, g, c.id, with(m[1]+m[2])); fails {
			t.Errorf("%s: %q leads to %q", c.wrong, failed.Finding, again.Finding)
		}
	}
}

// TestVerdictPointsToTheMistake expects the verdict to name the cause, and the line that contains at.
func TestVerdictPointsToTheMistake(t *testing.T) {
	t.Parallel()
	g := NewGrader()
	defer g.Close()
	cases := []struct{ id, right, wrong, at, want string }{
		{"invoices", "*customer", "*user", "Keys(", `does not read are ["customer"]`},
		{"share-list", `HashPartition("*listID"),`, "", `Must("*listID")`, "but the key is stored on task"},
		{"prices", "Key(product)", `Key("product")`, `Key("product")`, "omit the quotes"},
		// No caret: the run cannot show whether this Must is wrong, or CreateList should have written "items".
		{"add-todo", `Must("*listID"), Key("items")`, `Must("*listID", "items")`, "Must(", `"items") found nothing`},
		{"create-user", "*registrationID", "*registrationId", "On(CreateUser", `did you mean "registrationID"`},
		{"edit-todo", `Key("todoID"), PredEq("*todoID")), Key`, `Key("content"), PredEq("*todoID")), Key`, `"items"`,
			`found nothing in TodoItem{milk,`},
		{"edit-todo", `Key("items"), All,`, `Key("items"),`, `Key("items")`, "its elements with All"},
		{"move-todo", "Selected(Nth(1), ", "Selected(", "IndexedVals", "one element with Nth"},
		{"remove-list", `SetElem("*listID")`, `SetElem("*username")`, `"lists"`, "are of class UUID"},
		{"first-module", "Term(ops.Inc)", "Term(ops.Plus)", "ops.Plus", "adds nothing"},
		{"first-module", `Key("*name"), NilToVal(0)`, `NilToVal(0), Key("*name")`, "NilToVal", "move it after Key"},
		{"first-module", `Key("*name")`, `Key("*name"`, "Key(", "the ( after Key is never closed"},
		{"invoices", `)).Out("*number")`, `).Out("*number"))`, "Out", "parenthesis before .Out"},
		{"first-module", `Key("*name"), `, "", "Term", "the whole map"},
		{"subindex", "NoneElem, ", "", "TermVal", "put NoneElem before"},
		{"add-todo", "AfterElem, ", "", `"items"`, "put AfterElem before"},
		{"subindex", `NoneElem, TermVal("*by")`, `TermVal(L{"*by"})`, "TermVal", "build a set"},
		{"delete-todo", `Selected(Key("todoID"), PredEq("*todoID")), None`, `Key("todoID"), PredEq("*todoID"), None`,
			`"items"`, "inside Selected"},
		{"explode-map", "Out(Elems(", "Out(Keys(", "Keys(", "use Elems"},
		{"invoices", `)).Out("*number")`, `), "*number")`, "LocalSelect", `LocalSelect(...).Out("*number")`},
		{"create-user", `"*username", "registrationID"`, `"*username", "*registrationID"`, "LocalSelect", "no * prefix"},
		{"invoices", "Keys(", "Elems(", "Key(", "use Keys"},
		{"first-module", `"*visits", "*name",`, `"*visits",`, "HashPartition", "needs a binding"},
		{"subindex", "NoneElem", "AfterElem", "AfterElem", "use NoneElem"},
		{"add-todo", "AfterElem", "NoneElem", `"items"`, "use AfterElem"},
		{"orders", "aggs.SetAgg", "aggs.VecAgg", "Compound", "or aggs.SetAgg"},
		{"four-queries", "Pred(ops.IsEven)", "Pred(ops.Gt(ops.Count, 2))", "ops.Gt", "not a call"},
		{"four-queries", "MapVals, MapKeys", "All, MapKeys", "", "applies MapKeys to a list"},
	}
	for _, c := range cases[:suite.Size(4, len(cases))] {
		text := strings.ReplaceAll(string(exercises.All().Find(c.id).Solution), c.right, c.wrong)
		failed, _ := firstFailure(t, g, c.id, text)
		if failed.At == "" && failed.Suspects != nil { // without a caret, the mistake must be the first line to look at
			failed.At = (*failed.Suspects)[0].At
		}
		line, _ := strconv.Atoi(strings.Split(failed.At+":", ":")[1])
		said := failed.Finding + "\n" + failed.History
		if !strings.Contains(said, c.want) || !strings.Contains(strings.Split("\n"+text, "\n")[line], c.at) {
			t.Errorf("%s with %s: at %s: %s", c.id, c.wrong, failed.At, said)
		}
	}
}

// A handler that misses an end of the list must fail the basic check, and not one about crashes or concurrency.
func TestOffByOneFailsBasicCheck(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := NewGrader()
	defer g.Close()
	for id, check := range map[string]string{
		"edit-todo": "EditTodo", "move-todo": "MoveTodo", "delete-todo": "DeleteTodo",
	} {
		text := string(exercises.All().Find(id).Solution)
		at := strings.Index(text, "On("+check+"{}")
		at += strings.Index(text[at:], `Key("items")`)
		for _, end := range []string{"First", "Last"} {
			skip := `NotSelected(Key("items"), ` + end + `, Key("todoID"), PredEq("*todoID")), `
			if failed, _ := firstFailure(t, g, id, text[:at]+skip+text[at:]); failed.Name != check {
				t.Errorf("%s without the %s item fails the check %q", id, end, failed.Name)
			}
		}
	}
}

// TestAdviceFitsTheRun swaps two levels of a schema. The advice to add a level would be false, even if the inner map is
// written as a whole.
func TestAdviceFitsTheRun(t *testing.T) {
	g := NewGrader()
	defer g.Close()
	text := strings.NewReplacer(
		"MapSchema(String, MapSchema(Long, Long).Subindexed())", "MapSchema(Long, MapSchema(String, Long))",
		`Key("*product", "*shop", "*day")`, `Key("*product", "*day", "*shop")`,
		"Key(product), MapVals,", "Key(product),", "true}), MapVals", "true}), MapVals, MapVals",
	).Replace(string(exercises.All().Find("prices").Solution))
	if failed, _ := firstFailure(t, g, "prices", text); failed.Code != "day-before-shop" {
		t.Errorf("%s: %s", failed.Code, failed.Finding)
	}
}
