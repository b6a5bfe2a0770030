package program_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// withFields adds fields of many types at the start of every command of the to-do app.
func withFields(app []byte) string {
	command := regexp.MustCompile(`(\w+(User|Field|List|Todo) +struct ?\{)`)
	text := command.ReplaceAllString(string(app),
		"$1\nPriority level; Color string; Tags []string; Due time.Duration; Note *string; Origin; hidden bool\n")
	text = strings.Replace(text, `"fmt"`, `"fmt"; "time"`, 1)
	return text + "type level int8\nconst (low = iota; high)\ntype Origin struct{ Levels map[string][high]level; ops int }\n"
}

// firstFailureOf grades a file, and returns its first failed check, or the zero value if it passes.
func firstFailureOf(t *testing.T, id, file string, o exercises.Options) grade.Check {
	t.Helper()
	g := program.NewGrader()
	defer g.Close()
	v, err := g.Grade(t.Context(), exercises.All().Find(id), []byte(file), o)
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(v.Checks, func(k grade.Check) bool { return k.Status == grade.NotYet }); i >= 0 {
		return v.Checks[i]
	}
	if v.Status != grade.Passed {
		t.Fatalf("%s: %s", id, v.Reason)
	}
	return grade.Check{}
}

func TestAppCompilesWithAddedFields(t *testing.T) {
	suite.OnlyMedium(t)
	for _, e := range exercises.All().Exercises {
		if e.App() == exercises.EditsApp {
			changed := *e
			changed.Solution = []byte(withFields(e.Solution))
			if own, grader := program.CodeMistakes(&changed); own != nil || grader != nil {
				t.Errorf("%s: %v %v", e.ID, own, grader)
			}
		}
	}
}

func TestAppPassesWithAddedFields(t *testing.T) {
	suite.OnlyMedium(t)
	storeColor := strings.NewReplacer(
		`"owners": SetSchema`, `"color": String, "owners": SetSchema`,
		`Keys("*listID", "*username", "*name"`, `Keys("*listID", "*username", "*name", "*color"`,
		`"owners": Set{`, `"color": "*color", "owners": Set{`)
	for _, id := range []string{"remove-list", "analytics"} {
		file := storeColor.Replace(withFields(exercises.All().Find(id).Solution))
		if failed := firstFailureOf(t, id, file, exercises.Options{}); failed.Name != "" {
			t.Errorf("%s: %s", id, failed.Finding)
		}
	}
}

func TestAnalyticsAcceptsRenamedFields(t *testing.T) {
	suite.OnlyMedium(t)
	file := strings.NewReplacer(" Field", " What", "\tField", "\tWhat", `"*field"`, `"*what"`,
		"Index          int", "At int64", "Index:", "At:", `"*index"`, `"*at"`,
	).Replace(string(exercises.All().Find("analytics").Solution))
	if failed := firstFailureOf(t, "analytics", file, exercises.Options{}); failed.Name != "" {
		t.Error(failed.Finding)
	}
}

func TestClientsGetAddedFields(t *testing.T) {
	app := exercises.All().Find("remove-list").Solution
	var clients []string
	for _, e := range exercises.All().Exercises {
		if !e.IsAppClient() {
			continue
		}
		clients = append(clients, e.ID)
		start := exercises.WithAppFields(e.Start, []exercises.File{{Name: "main.go", Text: app}})
		if string(start) != string(e.Start) {
			t.Errorf("%s changes without an added field:\n%s", e.ID, start)
		}
		start = exercises.WithAppFields(e.Start, []exercises.File{{Name: "main.go", Text: []byte(withFields(app))}})
		start = append(start, "var _ = CreateList{Priority: 1, Due: time.Hour, Origin: Origin{}}"...)
		if _, problems := interp.Check([]interp.File{{Name: "main.go", Text: start}}, interp.CheckOptions{}); problems != nil {
			t.Errorf("%s: %v\n%s", e.ID, problems, start)
		}
	}
	if want := []string{"shopping", "kill-the-leader"}; !slices.Equal(clients, want) {
		t.Errorf("the clients are %v, want %v", clients, want)
	}
}

func TestCompilerErrorPointsAtChangedField(t *testing.T) {
	suite.OnlyMedium(t)
	file := strings.Replace(string(exercises.All().Find("move-todo").Solution), "Index          int", "Index int64", 1)
	line := 1 + strings.Count(file[:strings.Index(file, "Index int64")], "\n")
	for _, native := range []bool{false, true} {
		failed := firstFailureOf(t, "move-todo", file, exercises.Options{Native: native})
		if want := fmt.Sprintf("main.go:%d:3", line); failed.At != want {
			t.Errorf("native: %v: got %s: %s, want %s", native, failed.At, failed.Finding, want)
		}
	}
}

func TestVerdictPointsAtEmptyHandler(t *testing.T) {
	suite.OnlyMedium(t)
	for _, e := range exercises.All().Exercises {
		if e.Handler == "" {
			continue
		}
		head := "On(" + e.Handler + "{}"
		apps := []apptest.App{{Name: "the start file", Main: e.Start}}
		// The third app has statements after its SubSource, so its records do not end in a handler.
		for _, app := range apptest.All(t)[:suite.Size(0, 2)] {
			// The app's own handler gets a type that is never appended.
			empty := regexp.MustCompile(regexp.QuoteMeta(head)+".*").FindString(string(e.Start)) + "\nOn(NeverSent{}"
			app.Main = []byte(strings.Replace(string(app.Main), head, empty, 1) + "type NeverSent " + e.Handler)
			apps = append(apps, app)
		}
		for _, app := range apps {
			failed := firstFailureOf(t, e.ID, string(app.Main), exercises.Options{Beside: app.Beside})
			isHandler := func(s traceview.Step) bool { return s.Deciding && strings.HasPrefix(s.Source, head) }
			if failed.Trace == nil || !slices.ContainsFunc(*failed.Trace, isHandler) {
				t.Errorf("%s, %s: %s\n%v", e.ID, app.Name, failed.Finding, failed.Trace)
			}
		}
	}
}
