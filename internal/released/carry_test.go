package released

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
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// solution returns the reference solution of an exercise, with pairs of old and new text replaced.
func (l *appLearner) solution(i int, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(string(l.chain[i].Solution))
}

func (l *appLearner) has(i int, want bool, text string) {
	l.Helper()
	if strings.Contains(l.all(i), text) != want {
		l.Fatalf("%s has %s: got %t\n%s", l.chain[i].ID, text, !want, l.all(i))
	}
}

func (l *appLearner) says(id, pattern string) {
	l.Helper()
	if got := l.folder.AppNotices()[id]; !regexp.MustCompile(pattern).MatchString(got) {
		l.Errorf("%s says %q, want %q", id, got, pattern)
	}
}

func helperFile(code string) exercises.File {
	return exercises.File{Name: "util.go", Text: []byte("package main\n\n" + code + "\n")}
}

func TestOtherAppsReachFirstUpdate(t *testing.T) {
	suite.OnlyMedium(t)
	for _, app := range apptest.All(t) {
		for _, last := range suite.Size([]int{4}, []int{0, 1, 2, 3, 4, 5, 6, 7, removeList}) {
			l := newAppLearner(t, "new")
			l.Log(app.Name, "up to", l.chain[last].ID)
			l.pass(last, l.upTo(last, app), app.Beside...)
			l.has(firstUpdate, false, "$$telemetry")
			l.pass(analytics, apptest.SolveAnalytics(l.main(analytics)))
			l.mustPass(firstUpdate, l.chain[analytics])
			l.mustPass(firstUpdate, l.chain[removeList])
			for line := range strings.Lines(l.upTo(last, app)) {
				if !strings.Contains(line, "On(") {
					l.has(places, true, line)
				}
			}
		}
	}
}

// lacksOnlyACluster checks that the files of a cluster exercise pass the checks that need no cluster.
func (l *appLearner) lacksOnlyACluster(i int) {
	o := exercises.Options{Folder: l.folder.Dir, Timeout: suite.Patience}
	v, err := grader(l.T).Grade(l.Context(), l.chain[i], []byte(l.main(i)), o)
	l.must(err)
	first := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status != workshop.Passed })
	if first < 1 || v.Checks[first].Code != "no-cluster" {
		l.Errorf("%s: %s %+v", l.chain[i].ID, v.Reason, v.Checks[max(first, 0):])
	}
}

// Some of the right answers have the older CreateUser, without a registration ID.
func TestRightAnswersReachDeploy(t *testing.T) {
	suite.OnlyLong(t)
	for i, e := range newAppLearner(t, "new").chain[:analytics] {
		for _, answer := range e.Right() {
			t.Run(e.ID+"/"+answer.Name, func(t *testing.T) {
				l := newAppLearner(t, "new")
				l.pass(i, string(answer.Text))
				l.pass(analytics, apptest.SolveAnalytics(l.main(analytics)))
				l.mustPass(firstUpdate, l.chain[analytics])
				l.mustPass(firstUpdate, e)
				l.says("first-update", `^$`)
				l.pass(firstUpdate, apptest.SolveFirstUpdate(l.main(firstUpdate)))
				l.lacksOnlyACluster(firstUpdate)
				l.write(places, apptest.SolvePlaces(l.main(places)))
				l.lacksOnlyACluster(places)
			})
		}
	}
}

func TestSkippedHandlersAreSupplied(t *testing.T) {
	suite.OnlyMedium(t)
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
			l := newAppLearner(t, "new")
			l.pass(7, regexp.MustCompile(edit[0]).ReplaceAllString(l.solution(7, "*since", "*mine"), edit[1]))
			for _, text := range []string{"*mine", "*left", "$$telemetry"} {
				l.has(analytics, true, text)
			}
			l.write(analytics, apptest.SolveAnalytics(l.main(analytics)))
			l.mustPass(analytics, l.chain[analytics])
		})
	}
}

func TestDeletedLineStaysDeleted(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(7, l.solution(7, "AckReturn(", `ops.Println("DEBUG"),`+"\nAckReturn("))
	l.has(places, true, "DEBUG")
	l.pass(removeList, l.solution(removeList))
	l.has(places, false, "DEBUG")
}

func TestDeletionAfterAnUpgradeIsCarried(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "ninth")
	l.carry()
	l.pass(0, l.solution(0))
	l.pass(2, l.main(2))
	l.has(places, false, "Call(isFree")
	l.has(places, true, "*founder")
}

func TestMergeThatDoesNotLaunch(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, "AckReturn(", `ops.Println("*since"),`+"\nAckReturn("))
	l.pass(7, l.solution(7, "*size", "*count"))
	l.pass(7, l.solution(7, "*size", "*count", "*since", "*mine"))
	l.mustLaunch(firstUpdate)
	l.has(firstUpdate, true, "*count")
	l.has(firstUpdate, false, "*mine")
	l.says("first-update", "version of `CreateUser` in `06-todo-app/delete-todo/`. Copy the changes that you want.$")
}

func TestBuiltInChangeThatDoesNotLaunch(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, `"*listDepot"`, `"*lists"`))
	l.mustLaunch(analytics)
	l.says("analytics", "code for `analytics` could not be merged .* `.ramaworkshop/app/analytics.go`")
	_, err := os.Stat(filepath.Join(l.folder.Dir, ".ramaworkshop/app/analytics.go"))
	l.must(err)
}

// The app that the learner deploys first must not lose anything through an answer to analytics.
func TestDeployedAppWinsOverAnalytics(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, `"*listDepot"`, `"*lists"`))
	l.pass(analytics, l.solution(analytics))
	l.has(firstUpdate, true, `"*lists"`)
	l.says("first-update", "07-microbatches/analytics/")

	l = newAppLearner(t, "new")
	l.pass(analytics, l.solution(analytics, "*left", "*older"))
	l.pass(removeList, l.solution(removeList, "*left", "*newer"))
	l.has(firstUpdate, true, "*newer")
	l.mustPass(firstUpdate, l.chain[analytics])
	l.says("first-update", "`RemoveList` in `07-microbatches/analytics/`")
}

func TestUpgradeKeepsALineDeleted(t *testing.T) {
	l := newAppLearner(t, "new")
	l.record(7, l.solution(7, "AckReturn(", `ops.Println("DEBUG"),`+"\nAckReturn("))
	l.record(removeList, l.solution(removeList))
	l.must(os.RemoveAll(filepath.Join(l.folder.Dir, ".ramaworkshop/app"))) // v0.9.0 had no such records
	l.carry()
	l.has(firstUpdate, false, "DEBUG")
}

func TestTaskNamesALateChange(t *testing.T) {
	l := newAppLearner(t, "new")
	l.says("places", `^$`)
	l.says("launch-the-app", "`RemoveList` handler .* is still empty")
	l.write(removeList, l.solution(removeList))
	l.pass(7, l.solution(7, "Completed bool", "Completed bool\nDue string"))
	const late = "`TodoItem` in `06-todo-app/delete-todo/`.* A reset of `remove-list`"
	l.says("launch-the-app", late)
	l.must(l.folder.Reset(l.chain[removeList]))
	l.says("remove-list", `^$`)
	l.must(l.folder.Undo(l.chain[removeList]))
	l.says("remove-list", late)
	l.pass(removeList, l.main(removeList))
	l.has(firstUpdate, true, "Due ")
}

func TestTaskNamesOnlyTheLatestVersion(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "new")
	const comment = "// 2. Set a field"
	l.pass(0, l.solution(0, comment, "// Later:", "*since", "*first"))
	l.pass(1, l.solution(1, "*since", "*second", "*value", "*old"))
	l.write(2, l.main(2)+"// begun\n")
	l.pass(1, l.solution(1, "*since", "*third", "*value", "*new"))
	l.says("create-list", "version of `CreateUser`, `EditProfileField` in `06-todo-app/edit-profile-field/`. Copy")
}

func TestTaskNamesAMissingTopology(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "new")
	withField := func(name string) string {
		return l.solution(removeList, "Completed bool", "Completed bool\n"+name+" string")
	}
	l.pass(removeList, withField("Due"))
	l.pass(analytics, apptest.SolveAnalytics(l.main(analytics))+"var sample = TodoItem{Due: `Friday`}\n")
	l.pass(removeList, withField("Deadline"))
	l.has(firstUpdate, false, "$$telemetry")
	l.says("first-update", "topology from `analytics` cannot be merged")
	l.pass(removeList, withField("Due"))
	l.has(firstUpdate, true, "$$telemetry")
	l.says("first-update", "^Your answer to `remove-list` lacks [^.]*`TodoItem`. They are still in `[^`]*`.$") // Deadline
}

func TestPassedStartFileIsKept(t *testing.T) {
	l := newAppLearner(t, "new")
	l.record(0, l.solution(1)+"// mine\n")
	l.record(1, l.main(1))
	l.pass(0, l.solution(0))
	l.has(1, true, "// mine")
	l.mustPass(2, l.chain[1])
}

func TestIgnoredFileIsKept(t *testing.T) {
	const draft = "//go:build ignore\n\npackage main // my draft\n"
	l := newAppLearner(t, "new")
	isIn := func(name string) {
		if text, err := os.ReadFile(l.path(analytics, name)); string(text) != draft {
			t.Errorf("%s is %q, %v", name, text, err)
		}
	}
	l.must(os.WriteFile(l.path(analytics, "util.go"), []byte(draft), 0o644))
	l.pass(removeList, l.solution(removeList), helperFile("func util() {}"))
	isIn("util.go")
	l.says("analytics", "`util`")
	l.must(l.folder.Reset(l.chain[analytics]))
	isIn("util.go.bak")
}

func TestCarryingKeepsALink(t *testing.T) {
	l, target := newAppLearner(t, "new"), filepath.Join(t.TempDir(), "app.go")
	l.must(os.Rename(l.path(analytics, "main.go"), target))
	if err := os.Symlink(target, l.path(analytics, "main.go")); err != nil {
		t.Skip("needs the permission to create symbolic links:", err)
	}
	l.pass(removeList, l.solution(removeList, "*left", "*mine"))
	if text, err := os.ReadFile(target); !strings.Contains(string(text), "*mine") {
		t.Errorf("the target is %q, %v", text, err)
	}
}

// TestInterruptedCarrying takes back the last writes for one exercise, as if the process had crashed before them.
func TestInterruptedCarrying(t *testing.T) {
	suite.OnlyMedium(t)
	writes := []string{
		".ramaworkshop/assembled/analytics", "07-microbatches/analytics/main.go", "07-microbatches/analytics/util.go",
		".ramaworkshop/app/analytics.base", ".ramaworkshop/app/gaps.json",
	}
	for done := range writes {
		l, before := newAppLearner(t, "new"), t.TempDir()
		l.pass(removeList, l.solution(removeList)+"var _ = first\n", helperFile("func first() {}"))
		l.record(removeList, l.solution(removeList)+"var _ = second\n", helperFile("func second() {}"))
		l.must(os.CopyFS(before, os.DirFS(l.folder.Dir)))
		l.carry()
		want := l.all(analytics)
		for _, name := range writes[done:] {
			l.must(os.RemoveAll(filepath.Join(l.folder.Dir, name)))
			if old, err := os.ReadFile(filepath.Join(before, name)); err == nil { // the directory is removed before it is written
				l.must(os.WriteFile(filepath.Join(l.folder.Dir, name), old, 0o644))
			}
		}
		var err error
		l.folder, err = workshop.Open(l.folder.Dir)
		l.must(err)
		l.carry()
		l.has(analytics, true, want)
		l.has(analytics, true, "func second")
	}
}
