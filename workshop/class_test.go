package workshop_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readClass writes the given progress files to a temporary directory, and calls class.Read on it.
func readClass(t *testing.T, files map[string]string) *class.Summary {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return class.Read(exercises.All(), []string{dir, dir}, 10*time.Minute)
}

// exportOf returns the JSON of a progress export that was written at the given minute past 10:00. The learner has been
// failing the exercise "fib" since 10:00.
func exportOf(name, folder string, minute int, records string) string {
	return fmt.Sprintf(`{"version": 1, "exercises": {%s}, "name": %q, "folder_id": %q,
		"exported_at": "2026-01-05T10:%02d:00Z", "current": {"exercise": "fib", "chapter": "dataflow", "attempts": 1,
		"since": "2026-01-05T10:00:00Z", "finding": {"check": "fib(5)", "code": "no-base-case"}}}`,
		records, name, folder, minute)
}

func TestClassCountsEachLearnerOnce(t *testing.T) {
	const pass = `"arithmetic": {"passed_at": "2026-01-05T09:00:00Z"}, "groups": null`
	c := readClass(t, map[string]string{
		"1": exportOf("Ada", "A", 20, ""), "2": exportOf(" ada", "A", 5, ""), "3": exportOf("", "A", 30, ""),
		// A different learner is also named Ada.
		"4": exportOf("Ada", "B", 9, ""),
		// Bob has a copy of the second Ada's folder.
		"5": exportOf("Bob", "B", 10, ""),
		// Cy has moved to another machine.
		"6": exportOf("Cy", "C", 1, pass), "7": exportOf("Cy", "D", 2, pass),
		"old.json": `{"version": 1, "exercises": {"first-module": {"attempts": 7}}}`,
	})
	var got []string
	for _, l := range c.Learners {
		got = append(got, fmt.Sprint(l.Name, " ", filepath.Base(l.File), " ", l.Current.Exercise, " ", l.Stuck, l.Minutes))
	}
	want := []string{
		"Ada 3 fib true 30", "Bob 5 fib true 10", "old old.json first-module true 0", "Ada 4 fib false 9", "Cy 7 fib false 2",
	}
	if !slices.Equal(got, want) || len(c.Skipped) > 0 {
		t.Errorf("got %q and skipped %v, want %q", got, c.Skipped, want)
	}
	if len(c.Findings) != 1 || c.Findings[0].Learners != 4 || c.Findings[0].Code != "no-base-case" {
		t.Errorf("findings: %+v", c.Findings)
	}
}

func TestClassSkipsUnusableFiles(t *testing.T) {
	files, reasons := map[string]string{}, map[string]string{}
	for name, c := range map[string][2]string{
		"cut":     {exportOf("Ada", "A", 0, "")[:60], "damaged"},
		"empty":   {"", "damaged"},
		"huge":    {exportOf("Ada", "A", 0, "") + strings.Repeat(" ", 1<<20), "larger than"},
		"null":    {"null", "not in the format"},
		"list":    {`{"version": 1, "chapters": []}`, "not in the format"},
		"check":   {`{"version": 1, "exercises": []}`, "not in the format"},
		"time":    {`{"version": 1, "exercises": {"fib": {"passed_at": "noon"}}}`, "not in the format"},
		"newer":   {`{"version": 2, "exercises": {}}`, "newer version"},
		"another": {`{"version": 1, "exercises": {"knitting": {}}}`, "another course"},
	} {
		files[name], reasons[name] = c[0], c[1]
	}
	for i := range 300 {
		files[fmt.Sprint(i)] = exportOf(fmt.Sprint("Learner ", i), fmt.Sprint(i), i%60, "")
	}
	c := readClass(t, files)
	if len(c.Learners) != 300 || len(c.Skipped) != len(reasons) {
		t.Errorf("%d learners; skipped %v", len(c.Learners), c.Skipped)
	}
	for _, s := range c.Skipped {
		if !strings.Contains(s.Reason, reasons[filepath.Base(s.File)]) {
			t.Errorf("%s: %s", s.File, s.Reason)
		}
	}
}

func TestExportHasThePositionAndTheFinding(t *testing.T) {
	f := open(t, t.TempDir())
	e := f.Catalog.Find("route-selects")
	failing := grade.Result{Status: grade.NotYet, Checks: []grade.Check{
		{Name: "CountOf", Status: grade.Passed},
		{Name: "Total", Status: grade.NotYet, Code: "total-unanswered", Finding: "No counts are read."},
	}}
	position := func() *workshop.Position {
		b, err := f.Export()
		must(t, err)
		var x struct{ Current *workshop.Position }
		must(t, json.Unmarshal(b, &x))
		return x.Current
	}
	must(t, f.SaveResult(e, e.Start, failing))
	if at := position(); at.Exercise != first(f).ID || at.Finding != nil {
		t.Errorf("grading an untouched file moved the learner to %+v", at)
	}
	must(t, f.SaveResult(e, []byte("edited"), failing))
	if at := position(); at.Exercise != e.ID || at.Since == nil || at.Finding.Label() != "total-unanswered" {
		t.Errorf("after a failure: %+v", at)
	}
	for _, want := range []string{"For each function", "For the total", "`MapKeys`", "`Key` visits", "`Key` visits"} {
		if hint, _, err := f.NextHint(e); err != nil || !strings.HasPrefix(hint, want) {
			t.Errorf("hint %q, %v; want %q", hint, err, want)
		}
	}
	must(t, f.SaveResult(e, e.Solution, grade.Result{Status: grade.Passed}))
	if at := position(); at.Exercise != "partition-in-depot" || at.Finding != nil {
		t.Errorf("after a pass: %+v", at)
	}
}
