package program_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// variant is a modified solution of an exercise. wantCode and wantText describe the expected finding. If both are
// empty, the variant must pass.
type variant struct {
	exercise, name string
	imports        string // import paths, separated by spaces
	setup, decls   string // source code: setup goes into the module function, decls into the file
	// replace lists the text replacements to make in the exercise's solution, as pairs: old, new, old, new, and so on.
	replace            []string
	wantCode, wantText string
	wantLine           string // the finding must point to a line that contains this text
	// If quick is set, the variant also runs in the default test suite. If native is set, the variant is checked a
	// second time, as a compiled program.
	quick, native bool
}

const (
	chatGuard = `LocalSelect("$$messages", Key("*room", "ids"), NotSelected(SetElem("*id"))),`
	isNew     = "func isNew(m map[string]bool, id string) bool { old := m[id]; m[id] = true; return !old }\n"
	idsGlobal = `setup.DeclareTaskGlobal("*ids", func(int) any { return map[string]bool{} })` + "\n"
	counted   = "var calls int\nfunc count() { calls++ }\n"
	core      = `s := topologies.Stream("core")`
	decision  = `LocalSelect("$$decisions", Key("*product", "*id")).Out("*before"),`
)

func boundedSets(class string, limit int) string {
	return fmt.Sprintf("%s\nrecent := helpers.DeclareBoundedSets(`$$recent`, s, %s, %[2]s, %d)", core, class, limit)
}

func unlessRecent(key, id string) string {
	return fmt.Sprintf(`LocalSelect("$$recent", helpers.Has(%q, %q)...).Out("*had"),
		Filter(ops.Not("*had")), recent.Add(%[1]q, %[2]q),`, key, id)
}

var variants = []variant{{
	exercise: "stocktaking", name: "temporary variable of an optional input",
	replace: []string{`MapVals, All).Out(Elems("*product", "**ordered"))`,
		`MapVals).Out("*m"), ops.ExplodeMap("*m").Out("*product", "**ordered")`},
	wantCode: "in-one-source-only", wantText: "rename *m to *___m", wantLine: "OriginPartition",
}, {
	exercise: "invoices", name: "task global", quick: true,
	setup:    `setup.DeclareTaskGlobal("*issued", func(int) any { return map[string]int{} })`,
	decls:    "func issue(m map[string]int, shop string) int { m[shop]++; return m[shop] }",
	replace:  []string{`LocalSelect("$$numbers", Key("*shop"))`, `Call(issue, "*issued", "*shop")`},
	wantCode: "state-in-memory", wantText: "the task global *issued", wantLine: "DeclareTaskGlobal",
}, {
	exercise: "chat", name: "package map beside a harmless counter", quick: true,
	decls:    counted + isNew + "var ids = map[string]bool{}",
	replace:  []string{chatGuard, `Call(count), Filter(Call(func(id string) bool { return isNew(ids, id) }, "*id")),`},
	wantCode: "state-in-memory", wantText: "in the Go variable ids.", wantLine: "var ids",
}, {
	exercise: "chat", name: "captured struct", native: true,
	setup: "log := &history{}", imports: "slices",
	decls: `type history struct{ ids []string }
		func (h *history) add(id string) bool { old := slices.Contains(h.ids, id); h.ids = append(h.ids, id); return !old }`,
	replace:  []string{chatGuard, `Filter(Call(log.add, "*id")),`},
	wantCode: "state-in-memory", wantText: "the Go variable log", wantLine: "log :=",
}, {
	exercise: "polls", name: "sync.Map", imports: "sync",
	decls: `var chosen sync.Map
		func swap(poll, by, choice string) any { old, _ := chosen.Swap([2]string{poll, by}, choice); return old }`,
	replace:  []string{`LocalSelect("$$choices", Key("*poll", "*by"))`, `Call(swap, "*poll", "*by", "*choice")`},
	wantCode: "state-in-memory", wantText: "the Go variable chosen",
}, {
	exercise: "inventory", name: "package map",
	decls:    isNew + "var ids = map[string]bool{}\nfunc fresh(id string) bool { return isNew(ids, id) }",
	replace:  []string{`ops.IsNil("*before")`, `Call(fresh, "*id")`},
	wantCode: "state-in-memory", wantText: "resent", wantLine: "var ids",
}, {
	exercise: "bank", name: "task global in a microbatch",
	setup:    `setup.DeclareTaskGlobal("*sum", func(int) any { return &total{} })`,
	decls:    "type total struct{ n int }\nfunc plus(t *total, n int) int { t.n += n; return t.n }",
	replace:  []string{`.Into("$$moved")`, `.Out("*n"), LocalTransform("$$moved", TermVal(Call(plus, "*sum", "*n")))`},
	wantCode: "state-in-memory", wantText: "the task global *sum",
}, {
	exercise: "chat", name: "cache in a task global", setup: idsGlobal,
	decls: `func unknown(m map[string]bool, id string) bool { return !m[id] }
		func learn(m map[string]bool, id string) { m[id] = true }`,
	replace: []string{chatGuard, `Filter(Call(unknown, "*ids", "*id")),
		Atomic(LocalSelect("$$messages", Key("*room", "ids"), SetElem("*id")), Call(learn, "*ids", "*id")),` + chatGuard},
}, {
	exercise: "invoices", name: "tables and a counter", imports: "sync", setup: `defined["step"] = 1`,
	decls: counted + `var fixed, defined, lazy = []int{1}, map[string]int{}, map[string]int{}
		var fill sync.Once
		func step(n int) int {
			count()
			fill.Do(func() { lazy["step"] = 1 })
			return n + fixed[0]*defined["step"]*lazy["step"]
		}`,
	replace: []string{`Key("*shop"), NilToVal(0), Term(ops.Inc)`, `Key("*shop"), NilToVal(0), Term(step)`},
}, {
	exercise: "chat", name: "another mistake beside a counter", decls: counted, setup: idsGlobal, quick: true,
	replace: []string{chatGuard, "Call(count),"}, wantCode: "said-twice",
}, {
	exercise: "chat", name: "bounded set", imports: "rama/helpers rama/ops",
	replace:  []string{core, boundedSets("String", 5_000_000), chatGuard, unlessRecent("*room", "*id")},
	wantCode: "old-duplicate", wantText: "last 5000000 elements", wantLine: "DeclareBoundedSets",
}, {
	exercise: "chat", name: "bounded set in front of all IDs", imports: "rama/helpers rama/ops",
	replace: []string{core, boundedSets("String", 500), chatGuard, unlessRecent("*room", "*id") + chatGuard},
}, {
	exercise: "add-todo", name: "bounded set", imports: "rama/helpers",
	replace: []string{
		core, boundedSets("UUID", 500), `NotSelected(All, Key("todoID"), PredEq("*todoID")), `, "",
		"\tCall(newTodo,", `LocalSelect("$$lists", Must("*listID"), Key("name")),
		LocalSelect("$$lists", Key("*listID", "items"), Subselect(All, Key("todoID"), PredEq("*todoID"))).Out("*same"),
		LocalSelect("$$recent", helpers.Size("*listID")...).Out("*size"),
		Filter(Or(ops.Gt("*size", 0), ops.Eq(ops.Count("*same"), 0))),` + unlessRecent("*listID", "*todoID") +
			"Call(newTodo,",
	},
	wantCode: "old-duplicate",
}, {
	exercise: "inventory", name: "cleared when full", decls: "const most = 1 << 8",
	replace: []string{decision, `LocalSelect("$$decisions", Key("*product"), View(ops.Count)).Out("*n"),
		If(ops.Gt("*n", most), LocalTransform("$$decisions", Key("*product"), None)),` + decision},
	wantCode: "old-duplicate", wantText: "more than 256 other records", wantLine: `"*n", most`,
}, {
	exercise: "chat", name: "joined set element", imports: "rama/ops",
	replace: []string{
		`Key("*room", "ids")`, `Key("all", "ids")`, `SetElem("*id")`, `SetElem(ops.Str("*id", "/", "*room"))`,
		`TermVal("*id")`, `TermVal(ops.Str("*id", "/", "*room"))`,
	},
	wantCode: "key-collision", wantText: `{"id": `,
}, {
	exercise: "inventory", name: "joined key",
	replace:  []string{`Key("*product", "*id")`, `Key(ops.Str("*product", "*id"), "decision")`},
	wantCode: "key-collision", wantText: "$$decisions", wantLine: "ops.Str",
}, {
	exercise: "unread", name: "joined key",
	replace:  []string{`Key("*room", "*who")`, `Key("all", ops.Str("*room", "|", "*who"))`},
	wantCode: "key-collision", wantText: `"who": "z4"} both get the key "x4|y|z4"`,
}, {
	exercise: "polls", name: "joined key that cannot collide",
	replace: []string{`Key("*poll", "*by")`, `Key("*poll", ops.Str("*poll", ":", "*by"))`},
}, {
	exercise: "polls", name: "lower-case key", imports: "strings",
	replace:  []string{`Key("*poll", "*by")`, `Key(Call(strings.ToLower, "*poll"), "*by")`},
	wantText: "no count is stored",
}, {
	exercise: "my-lists", name: "count as a string",
	replace: []string{`"open": "*open"`, `"open": ops.Str("*open")`}, wantCode: "open-is-a-text", wantText: `"2"`,
}, {
	exercise: "share-list", name: "stops unless the sharer is an owner",
	replace:  []string{`SetElem("*toUsername")`, `SetElem("*username")`},
	wantCode: "late-repeat", wantText: "must not depend on whether alice is still an owner",
}}

func (v variant) text(t *testing.T) string {
	text := string(exercise(t, v.exercise).Solution)
	pairs := append(slices.Clip(v.replace), "*Topologies) {\n", "*Topologies) {\n"+v.setup+"\n")
	for path := range strings.FieldsSeq(strings.ReplaceAll(v.imports, "rama/", ramaPath)) {
		pairs = append(pairs, "import (\n", fmt.Sprintf("import (\n%q\n", path))
	}
	for pair := range slices.Chunk(pairs, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("the solution does not contain %s", pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text + v.decls
}

const ramaPath = "github.com/ramaworkshop/ramaworkshop/rama/"

// TestGeneralCauses checks that the grader diagnoses common mistakes that are not specific to one exercise. A correct
// answer must pass even if it looks like such a mistake.
func TestGeneralCauses(t *testing.T) {
	t.Parallel()
	for _, v := range variants {
		if !v.quick && !suite.Long() {
			continue
		}
		t.Run(v.exercise+"/"+v.name, func(t *testing.T) {
			if v.check(t, false); v.native {
				v.check(t, true)
			}
		})
	}
}

func (v variant) check(t *testing.T, native bool) {
	text, options := v.text(t), patient
	options.Native = native
	verdict, err := grader(t).Grade(t.Context(), exercise(t, v.exercise), []byte(text), options)
	if err != nil {
		t.Fatal(err)
	}
	failed := slices.DeleteFunc(verdict.Checks, func(c grade.Check) bool { return c.Status == grade.Passed })
	correct := v.wantCode == "" && v.wantText == ""
	if correct && verdict.Status == grade.Passed {
		return
	}
	if correct || len(failed) != 1 {
		t.Fatalf("got %s %s %+v, want the code %q", verdict.Status, verdict.Reason, failed, v.wantCode)
	}
	c, line := failed[0], 1
	if c.Code != v.wantCode || !strings.Contains(c.Finding, v.wantText) || strings.Contains(c.Finding, "NilToVal") {
		t.Errorf("got %+v, want the code %s and the text %q", c, v.wantCode, v.wantText)
	}
	_, _ = fmt.Sscanf(c.At, "main.go:%d", &line)
	if !strings.Contains(strings.Split(text, "\n")[line-1], v.wantLine) {
		t.Errorf("the finding points to %q, want the line with %q", c.At, v.wantLine)
	}
}

func TestEmptyCollectionIsNotShownAsNil(t *testing.T) {
	t.Parallel()
	cases := []struct{ id, old, replacement, got string }{
		{"add-todo", `AfterElem, TermVal("*item")`, `TermVal(L{})`, "[]"},
		{"add-todo", `AfterElem, TermVal("*item")`, `TermVal(nil)`, "nil"},
		{"create-list", `"owners": Set{"*username"}`, `"owners": Set{}`, "#{}"},
	}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		e := exercises.All().Find(c.id)
		answer := strings.Replace(string(e.Solution), c.old, c.replacement, 1)
		v, err := grader(t).Grade(t.Context(), e, []byte(answer), patient)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(v.Checks, func(k grade.Check) bool { return k.Got == c.got }) {
			t.Errorf("with %s, no check got %s: %+v", c.replacement, c.got, v.Checks)
		}
	}
}

func TestNilEntryIsNotShownAsMissing(t *testing.T) {
	t.Parallel()
	e := exercises.All().Find("remove-list")
	answer := strings.Replace(string(e.Solution), `Key("*listID"), None)`, `Must("*listID"), TermVal(nil))`, 1)
	v, err := grader(t).Grade(t.Context(), e, []byte(answer), patient)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range v.Checks {
		if c.Got == "nil" && strings.Contains(c.Want, "no entry") {
			return
		}
	}
	t.Errorf("no check expects a missing entry instead of nil: %+v", v.Checks)
}

// TestReplacedSchemaComesFirst grades answers that drop the error of a write, or panic with it. That error names a type
// that is only in the grader's schema.
func TestReplacedSchemaComesFirst(t *testing.T) {
	e := exercises.All().Find("build-the-value")
	for _, handling := range []string{"_ = err", "panic(err)"} {
		answer := strings.Replace(string(e.Solution), "return err", handling, 1)
		r, err := grader(t).Grade(t.Context(), e, []byte(answer), patient)
		if err != nil {
			t.Fatal(err)
		}
		at := slices.IndexFunc(r.Checks, func(c grade.Check) bool { return c.Status == grade.NotYet })
		if at < 0 || !strings.HasPrefix(r.Checks[at].Finding, "The grader used a schema of its own") {
			t.Errorf("%s: got %+v", handling, r.Checks)
		}
	}
}
