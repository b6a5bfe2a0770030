package merge_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func helperFile(code string) exercises.File {
	return exercises.File{Name: "util.go", Text: []byte("package main\n\n" + code + "\n")}
}

func TestOtherAppsReachFirstUpdate(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, app := range apptest.All(t) {
		for _, last := range suite.Size([]int{4}, []int{0, 1, 2, 3, 4, 5, 6, 7, removeList}) {
			l := learner.New(t)
			l.Log(app.Name, "up to", l.Chain[last].ID)
			l.Pass(last, l.UpTo(last, app), app.Beside...)
			l.Has(firstUpdate, false, "$$telemetry")
			l.Pass(analytics, apptest.SolveAnalytics(l.Main(analytics)))
			l.MustPass(firstUpdate, l.Chain[analytics])
			l.MustPass(firstUpdate, l.Chain[removeList])
			for line := range strings.Lines(l.UpTo(last, app)) {
				if !strings.Contains(line, "On(") {
					l.Has(places, true, line)
				}
			}
		}
	}
}

// lacksOnlyACluster checks that the files of a cluster exercise pass the checks that need no cluster.
func lacksOnlyACluster(l *learner.Learner, i int) {
	o := exercises.Options{Folder: l.Folder.Dir, Timeout: suite.Patience}
	g := program.NewGrader()
	defer func() { l.Must(g.Close()) }()
	v, err := g.Grade(l.Context(), l.Chain[i], []byte(l.Main(i)), o)
	l.Must(err)
	first := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status != workshop.Passed })
	if first < 1 || v.Checks[first].Code != "no-cluster" {
		l.Errorf("%s: %s %+v", l.Chain[i].ID, v.Reason, v.Checks[max(first, 0):])
	}
}

// Some of the right answers have the older CreateUser, without a registration ID.
func TestRightAnswersReachDeploy(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	for i, e := range learner.New(t).Chain[:analytics] {
		for _, answer := range e.Right() {
			t.Run(e.ID+"/"+answer.Name, func(t *testing.T) {
				t.Parallel()
				l := learner.New(t)
				l.Pass(i, string(answer.Text))
				l.Pass(analytics, apptest.SolveAnalytics(l.Main(analytics)))
				l.MustPass(firstUpdate, l.Chain[analytics])
				l.MustPass(firstUpdate, e)
				l.Says("first-update", `^$`)
				l.Pass(firstUpdate, apptest.SolveFirstUpdate(l.Main(firstUpdate)))
				lacksOnlyACluster(l, firstUpdate)
				l.Write(places, apptest.SolvePlaces(l.Main(places)))
				lacksOnlyACluster(l, places)
			})
		}
	}
}

func TestSkippedHandlersAreSupplied(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for name, edit := range map[string][2]string{
		"no clause":         {`\t\tOn\(RemoveList\{\}.*\n`, ""},
		"no type":           {`(?s)\t\tOn\(RemoveList\{\}.*?\n|RemoveList struct \{.*?\}|RemoveList\{\w.*?\},`, ""},
		"renamed parameter": {`topologies`, "ts"},
		"named function":    {`(?s)func(\(setup \*Setup.*?\n)\}\)\n`, "define)\n\nfunc define$1}\n"},
		"own microbatch":    {`\n\}\)\n`, "\nmb := topologies.Microbatch(\"audit\")\nmb.Source(\"*userDepot\", \"%b\")$0"},
		"second module":     {`var TodoAppModule`, "var Scratch = Module(\"Scratch\", func(*Setup, *Topologies) {})\n\n$0"},
		"other Main":        {`\bctx\b`, "background"},
		"stub":              {`(On\(RemoveList\{\}.*)\),`, `$1, ops.Println("later")),`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := learner.New(t)
			l.Pass(7, regexp.MustCompile(edit[0]).ReplaceAllString(l.Solution(7, "*since", "*mine"), edit[1]))
			for _, text := range []string{"*mine", "*left", "$$telemetry"} {
				l.Has(analytics, true, text)
			}
			l.Write(analytics, apptest.SolveAnalytics(l.Main(analytics)))
			l.MustPass(analytics, l.Chain[analytics])
		})
	}
}

func TestDeletedLineStaysDeleted(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(7, l.Solution(7, "AckReturn(", `ops.Println("DEBUG"),`+"\nAckReturn("))
	l.Has(places, true, "DEBUG")
	l.Pass(removeList, l.Solution(removeList))
	l.Has(places, false, "DEBUG")
}

func TestMergeThatDoesNotLaunch(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, "AckReturn(", `ops.Println("*since"),`+"\nAckReturn("))
	l.Pass(7, l.Solution(7, "*size", "*count"))
	l.Pass(7, l.Solution(7, "*size", "*count", "*since", "*mine"))
	l.MustLaunch(firstUpdate)
	l.Has(firstUpdate, true, "*count")
	l.Has(firstUpdate, false, "*mine")
	l.Says("first-update", "version of `CreateUser` in `06-todo-app/delete-todo/`. Copy the changes that you want.$")
}

func TestBuiltInChangeThatDoesNotLaunch(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, `"*listDepot"`, `"*lists"`))
	l.MustLaunch(analytics)
	l.Says("analytics", "code for `analytics` could not be merged .* `.ramaworkshop/app/analytics.go`")
	_, err := os.Stat(filepath.Join(l.Folder.Dir, ".ramaworkshop/app/analytics.go"))
	l.Must(err)
}

// The app that the learner deploys first must not lose anything through an answer to analytics.
func TestDeployedAppWinsOverAnalytics(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, `"*listDepot"`, `"*lists"`))
	l.Pass(analytics, l.Solution(analytics))
	l.Has(firstUpdate, true, `"*lists"`)
	l.Says("first-update", "07-microbatches/analytics/")

	l = learner.New(t)
	l.Pass(analytics, l.Solution(analytics, "*left", "*older"))
	l.Pass(removeList, l.Solution(removeList, "*left", "*newer"))
	l.Has(firstUpdate, true, "*newer")
	l.MustPass(firstUpdate, l.Chain[analytics])
	l.Says("first-update", "`RemoveList` in `07-microbatches/analytics/`")
}

func TestUpgradeKeepsALineDeleted(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Record(7, l.Solution(7, "AckReturn(", `ops.Println("DEBUG"),`+"\nAckReturn("))
	l.Record(removeList, l.Solution(removeList))
	l.Must(os.RemoveAll(filepath.Join(l.Folder.Dir, ".ramaworkshop/app"))) // v0.9.0 had no such records
	l.Carry()
	l.Has(firstUpdate, false, "DEBUG")
}

func TestTaskNamesALateChange(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Says("places", `^$`)
	l.Says("launch-the-app", "`RemoveList` handler .* is still empty")
	l.Write(removeList, l.Solution(removeList))
	l.Pass(7, l.Solution(7, "Completed bool", "Completed bool\nDue string"))
	const late = "`TodoItem` in `06-todo-app/delete-todo/`.* A reset of `remove-list`"
	l.Says("launch-the-app", late)
	l.Must(l.Folder.Reset(l.Chain[removeList]))
	l.Says("remove-list", `^$`)
	l.Must(l.Folder.Undo(l.Chain[removeList]))
	l.Says("remove-list", late)
	l.Pass(removeList, l.Main(removeList))
	l.Has(firstUpdate, true, "Due ")
}

func TestTaskNamesOnlyTheLatestVersion(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := learner.New(t)
	const comment = "// 2. Set a field"
	l.Pass(0, l.Solution(0, comment, "// Later:", "*since", "*first"))
	l.Pass(1, l.Solution(1, "*since", "*second", "*value", "*old"))
	l.Write(2, l.Main(2)+"// begun\n")
	l.Pass(1, l.Solution(1, "*since", "*third", "*value", "*new"))
	l.Says("create-list", "version of `CreateUser`, `EditProfileField` in `06-todo-app/edit-profile-field/`. Copy")
}

func TestTaskNamesAMissingTopology(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := learner.New(t)
	withField := func(name string) string {
		return l.Solution(removeList, "Completed bool", "Completed bool\n"+name+" string")
	}
	l.Pass(removeList, withField("Due"))
	l.Pass(analytics, apptest.SolveAnalytics(l.Main(analytics))+"var sample = TodoItem{Due: `Friday`}\n")
	l.Pass(removeList, withField("Deadline"))
	l.Has(firstUpdate, false, "$$telemetry")
	l.Says("first-update", "topology from `analytics` cannot be merged")
	l.Pass(removeList, withField("Due"))
	l.Has(firstUpdate, true, "$$telemetry")
	l.Says("first-update", "^This app no longer has `TodoItem.Deadline`. Your code is in `[^`]*`.$")
}

func TestPassedStartFileIsKept(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Record(0, l.Solution(1)+"// mine\n")
	l.Record(1, l.Main(1))
	l.Pass(0, l.Solution(0))
	l.Has(1, true, "// mine")
	l.MustPass(2, l.Chain[1])
}

func TestIgnoredFileIsKept(t *testing.T) {
	t.Parallel()
	const draft = "//go:build ignore\n\npackage main // my draft\n"
	l := learner.New(t)
	isIn := func(name string) {
		if text, err := os.ReadFile(l.Path(analytics, name)); string(text) != draft {
			t.Errorf("%s is %q, %v", name, text, err)
		}
	}
	l.Must(os.WriteFile(l.Path(analytics, "util.go"), []byte(draft), 0o644))
	l.Pass(removeList, l.Solution(removeList), helperFile("func util() {}"))
	isIn("util.go")
	l.Says("analytics", "`util`")
	l.Must(l.Folder.Reset(l.Chain[analytics]))
	isIn("util.go.bak")
}

func TestCarryingKeepsALink(t *testing.T) {
	t.Parallel()
	l, target := learner.New(t), filepath.Join(t.TempDir(), "app.go")
	l.Must(os.Rename(l.Path(analytics, "main.go"), target))
	if err := os.Symlink(target, l.Path(analytics, "main.go")); err != nil {
		t.Skip("needs the permission to create symbolic links:", err)
	}
	l.Pass(removeList, l.Solution(removeList, "*left", "*mine"))
	if text, err := os.ReadFile(target); !strings.Contains(string(text), "*mine") {
		t.Errorf("the target is %q, %v", text, err)
	}
}

// TestInterruptedCarrying takes back the last writes for one exercise, as if the process had crashed before them.
func TestInterruptedCarrying(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	writes := []string{
		".ramaworkshop/assembled/analytics", "07-microbatches/analytics/main.go", "07-microbatches/analytics/util.go",
		".ramaworkshop/app/analytics.base", ".ramaworkshop/app/gaps.json",
	}
	for done := range writes {
		l, before := learner.New(t), t.TempDir()
		l.Pass(removeList, l.Solution(removeList)+"var _ = first\n", helperFile("func first() {}"))
		l.Record(removeList, l.Solution(removeList)+"var _ = second\n", helperFile("func second() {}"))
		l.Must(os.CopyFS(before, os.DirFS(l.Folder.Dir)))
		l.Carry()
		want := l.All(analytics)
		for _, name := range writes[done:] {
			l.Must(os.RemoveAll(filepath.Join(l.Folder.Dir, name)))
			if old, err := os.ReadFile(filepath.Join(before, name)); err == nil { // the directory is removed before it is written
				l.Must(os.WriteFile(filepath.Join(l.Folder.Dir, name), old, 0o644))
			}
		}
		var err error
		l.Folder, err = workshop.Open(l.Folder.Dir)
		l.Must(err)
		l.Carry()
		l.Has(analytics, true, want)
		l.Has(analytics, true, "func second")
	}
}
