package merge_test

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// These tests redo answers to the to-do app, and write them on older copies of their files.

// withStatement adds a first statement to a handler.
func withStatement(text, handler, statement string) string {
	_, head := learner.Clause(text, handler)
	return strings.Replace(text, head+",", head+",\n"+statement+",", 1)
}

// checkDropped checks that exercise i lacks a text, and that its README names a file that has it.
func checkDropped(l *learner.Learner, i int, text string) {
	l.Helper()
	l.Has(i, false, text)
	readme, err := os.ReadFile(l.Path(i, "README.md"))
	l.Must(err)
	if !l.NamesFileWith(string(readme), text) {
		l.Errorf("the README names no file with %s:\n%s", text, readme)
	}
}

// countingGrader counts the gradings that do more than launch an app.
type countingGrader struct {
	exercises.Grader
	count int
}

func (g *countingGrader) Grade(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	if e.Solution != nil {
		g.count++
	}
	return g.Grader.Grade(ctx, e, file, o)
}

const (
	profileKeys = `"name": String, "location": String,`
	touchUser   = `LocalTransform("$$profiles", Must("*username"), Key("touched"), TermVal(1))`
)

func TestMergeKeepsAnAnswerPassing(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for name, revised := range map[string]string{"deleted": "", "renamed": ` "seen": Long,`, "retyped": ` "touched": String,`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := learner.New(t)
			g := &countingGrader{Grader: l.Grader}
			l.Grader = g
			l.Pass(0, l.Solution(0, profileKeys, profileKeys+` "touched": Long,`))
			l.Pass(1, withStatement(l.Answer(1), "EditProfileField", touchUser))
			if g.count > 0 {
				t.Errorf("working forward graded %d merged apps", g.count)
			}
			l.Pass(0, l.Solution(0, profileKeys, profileKeys+revised, "*since", "*mine"))
			l.Says("create-list", "`CreateUser` in `06-todo-app/create-user/`.* did not pass `edit-profile-field`")
			g.count = 0
			l.Pass(2, l.Answer(2))
			if g.count > 0 {
				t.Errorf("working forward after the revision graded %d merged apps", g.count)
			}
			l.MustPass(3, l.Chain[2])

			l.Pass(1, strings.Replace(l.Main(1), touchUser+",", "", 1))
			l.Has(3, true, "*mine")
		})
	}
}

// The grader of first-update cannot pass without a cluster, but tries the file first.
func TestMergeKeepsAnUpdatePassing(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, profileKeys, profileKeys+` "touched": Long,`))
	l.Pass(firstUpdate, withStatement(apptest.SolveFirstUpdate(l.Main(firstUpdate)), "EditProfileField", touchUser))
	l.Pass(removeList, l.Answer(removeList, "*left", "*mine"))
	l.Has(places, true, "*mine")
	l.Pass(removeList, l.Solution(removeList))
	l.Has(places, true, `"touched": Long`)
}

func TestAnswerOnAnOlderCopyIsTheApp(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	older := l.Main(2)
	l.Pass(0, l.Answer(0, "*since", "*mine"))
	l.Pass(1, l.Answer(1, `Must("*username")`, `Key("*username"), Pred(exists)`),
		helperFile("func exists(v any) bool { return v != nil }"))
	l.Write(2, older)
	l.Pass(2, l.Answer(2))
	l.Has(3, true, l.All(2))
	checkDropped(l, 3, "*mine")
	checkDropped(l, 3, "Pred(exists)")
}

func TestDroppedCodeIsNamed(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const line = `Let(1).Out("*mine")`
	for name, drop := range map[string]func(l *learner.Learner){
		"a line in the course's handler": func(l *learner.Learner) {
			l.Pass(0, withStatement(l.Answer(0), "CreateUser", line))
			l.Pass(1, l.Solution(1))
		},
		"one handler, replaced on purpose": func(l *learner.Learner) {
			l.Pass(0, l.Answer(0, "*since", "*mine"))
			l.Pass(1, l.Answer(1, "*mine", "*since"))
		},
		"two handlers, replaced beside a declaration that stays": func(l *learner.Learner) {
			l.Pass(0, l.Answer(0, "*since", "*mine")+"\ntype SetDue struct{}\n")
			l.Pass(1, l.Answer(1, `Must("*username")`, `Key("*username"), Selected(Must("name"))`, `Key("*field")`, "field")+
				`var field = Key("*field")`)
			l.Pass(2, l.Solution(2)+"\ntype SetDue struct{}\n")
		},
		"a redone exercise, saved twice": func(l *learner.Learner) {
			l.Pass(0, l.Answer(0), helperFile(`const variable = "*mine"`))
			l.Pass(1, l.Answer(1))
			l.Must(l.Folder.Reset(l.Chain[0]))
			l.Pass(0, l.Answer(0))
			l.Pass(0, l.Answer(0, "*first", "*known"))
		},
		"an older copy of the handler that the exercise changes": func(l *learner.Learner) {
			l.Pass(removeList, l.Solution(removeList, "*since", "*mine"))
			l.Pass(firstUpdate, l.Solution(firstUpdate))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := learner.New(t)
			drop(l)
			checkDropped(l, places, "*mine")
		})
	}
}

func TestOlderCopyIsNamedBeforeItIsDeployed(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, "*left", "*mine"))
	l.Write(firstUpdate, l.Solution(firstUpdate))
	l.Must(l.Folder.Graded(l.Chain[firstUpdate], []byte(l.Main(firstUpdate)), workshop.NotYet))
	l.Says("first-update", "`RemoveList`. Your code is in `06-todo-app/remove-list/main.go`")
	l.Says("places", "^$")
	l.Must(l.Folder.Reset(l.Chain[removeList]))
	checkDropped(l, firstUpdate, "*mine")
}

func TestNoticeOfDroppedCodeEnds(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	const command = "\ntype SetDue struct{}\n"
	l.Pass(7, l.Solution(7)+command)
	l.Pass(removeList, l.Solution(removeList))
	l.Says("launch-the-app", "no longer has `SetDue`.* `06-todo-app/delete-todo/main.go`.$")
	l.Pass(removeList, l.Main(removeList)+command)
	l.Says("first-update", "^$")
	l.Pass(removeList, l.Solution(removeList))
	checkDropped(l, firstUpdate, "SetDue")
	l.Pass(analytics, l.Answer(analytics))
	checkDropped(l, firstUpdate, "SetDue")
	l.Write(firstUpdate, l.Main(firstUpdate)+command)
	l.Says("first-update", "^$")
}

func TestOrdinaryEditsGetNoNotice(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := learner.New(t)
	l.Pass(7, l.Solution(7, "*since", "*mine")+"\nfunc limit() int { return 10 }\nfunc other() {}\n")
	for _, edit := range [][]string{
		{"return 10", "return 20"},
		{"*mine", "*ours"},
		{"*left", "*rest"},
		{"*rest", "*more"},
		{"\t", "  "},
		{"Completed bool", "Completed bool\nDue string"},
		{"func other", "func another"},
	} {
		l.Pass(removeList, l.Answer(removeList, edit...))
		l.Says("first-update", "^$")
	}
}

func TestSolutionIsAboutItsExercise(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, app := range apptest.All(t) {
		l := learner.New(t)
		l.Pass(0, withStatement(l.UpTo(0, app), "CreateUser", `Let(1).Out("*mine")`), app.Beside...)
		l.Write(5, l.Main(5)+"func unfinished(")
		for i, e := range l.Chain {
			c, err := l.Folder.CompareSolution(e)
			l.Must(err)
			wanted, _ := learner.Clause(string(e.Solution), e.Handler)
			isShown := strings.Contains(strings.ReplaceAll(c.To, "\t", ""), strings.ReplaceAll(wanted, "\t", ""))
			if strings.Contains(c.From, "*mine") != (i == 0) || c.From == c.To || !isShown {
				t.Errorf("%s, %s: compares\n%s\nwith\n%s", app.Name, e.ID, c.From, c.To)
			}
		}
	}
}

func TestClientGetsAddedFields(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(removeList, l.Solution(removeList, "AddTodo struct {", "AddTodo struct {\nPriority int"))
	shopping := l.Folder.Catalog.Find("shopping")
	c, err := l.Folder.CompareSolution(shopping)
	l.Must(err)
	if !strings.Contains(c.From, "Priority") || !strings.Contains(c.To, "Priority") || l.Folder.Changed(shopping) {
		t.Errorf("the file or the solution lacks the field, or the file counts as edited:\n%s\n%s", c.From, c.To)
	}
}
