package released

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// These tests redo answers to the to-do app, and write them on older copies of their files.

// answer returns the file of an exercise with the reference handler, and with pairs of old and new text replaced.
func (l *appLearner) answer(i int, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(l.solved(i, l.chain[i].Solution))
}

// withStatement adds a first statement to a handler.
func withStatement(text, handler, statement string) string {
	_, head := clause(text, handler)
	return strings.Replace(text, head+",", head+",\n"+statement+",", 1)
}

var namedFile = regexp.MustCompile("(?:still in|,) `([^`]+/[^`]+)`")

// namesFileWith reports whether a notice says that dropped code is still in a file, and that file has a text.
func (l *appLearner) namesFileWith(notice, text string) bool {
	return slices.ContainsFunc(namedFile.FindAllStringSubmatch(notice, -1), func(match []string) bool {
		file, err := os.ReadFile(filepath.Join(l.folder.Dir, match[1]))
		l.must(err)
		return strings.Contains(string(file), text)
	})
}

// dropped checks that exercise i lacks a text, and that its README names a file that has it.
func (l *appLearner) dropped(i int, text string) {
	l.Helper()
	l.has(i, false, text)
	readme, err := os.ReadFile(l.path(i, "README.md"))
	l.must(err)
	if !l.namesFileWith(string(readme), text) {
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
	for name, revised := range map[string]string{"deleted": "", "renamed": ` "seen": Long,`, "retyped": ` "touched": String,`} {
		t.Run(name, func(t *testing.T) {
			l := newAppLearner(t, "new")
			g := &countingGrader{Grader: l.grader}
			l.grader = g
			l.pass(0, l.solution(0, profileKeys, profileKeys+` "touched": Long,`))
			l.pass(1, withStatement(l.answer(1), "EditProfileField", touchUser))
			if g.count > 0 {
				t.Errorf("working forward graded %d merged apps", g.count)
			}
			l.pass(0, l.solution(0, profileKeys, profileKeys+revised, "*since", "*mine"))
			l.says("create-list", "`CreateUser` in `06-todo-app/create-user/`.* did not pass `edit-profile-field`")
			g.count = 0
			l.pass(2, l.answer(2))
			if g.count > 0 {
				t.Errorf("working forward after the revision graded %d merged apps", g.count)
			}
			l.mustPass(3, l.chain[2])

			l.pass(1, strings.Replace(l.main(1), touchUser+",", "", 1))
			l.has(3, true, "*mine")
		})
	}
}

// The grader of first-update cannot pass without a cluster, but tries the file first.
func TestMergeKeepsAnUpdatePassing(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, profileKeys, profileKeys+` "touched": Long,`))
	l.pass(firstUpdate, withStatement(apptest.SolveFirstUpdate(l.main(firstUpdate)), "EditProfileField", touchUser))
	l.pass(removeList, l.answer(removeList, "*left", "*mine"))
	l.has(places, true, "*mine")
	l.pass(removeList, l.solution(removeList))
	l.has(places, true, `"touched": Long`)
}

// See testdata/tenth/write/write.sh for the folders of the next two tests.
func TestMergedAnswersOpen(t *testing.T) {
	l := newAppLearner(t, "tenth")
	own := []string{l.all(0), l.all(2), l.all(5)}
	l.carry()
	if !slices.Equal(own, []string{l.all(0), l.all(2), l.all(5)}) {
		t.Error("a passed or edited file has changed")
	}
	for _, text := range []string{"Call(isFree", "func isFree", "*founder"} {
		l.has(places, true, text)
	}
	l.says("places", "^$")
	l.says("edit-todo", "`CreateUser`, `isFree`.* in `06-todo-app/create-user/`")
}

func TestUpgradeRepairsABrokenMerge(t *testing.T) {
	suite.OnlyMedium(t)
	l := openAppLearner(t, unpackArchive(t, "tenth/broken")+"/workshop")
	l.has(5, false, `"touched": Long`)
	l.carry()
	l.mustPass(5, l.chain[4])
}

func TestAnswerOnAnOlderCopyKeepsOwnHandlers(t *testing.T) {
	suite.OnlyMedium(t)
	for age := range 2 {
		l := newAppLearner(t, "new")
		copies := []string{l.main(3)}
		l.pass(0, l.answer(0, "*since", "*mine", "AckReturn(", `ops.Println("DEBUG"),`+"\nAckReturn("))
		copies = append(copies, l.main(3))
		l.pass(1, l.answer(1, `Must("*username")`, `Key("*username"), Pred(exists)`)+"\ntype SetDue struct{}\n",
			helperFile("func exists(v any) bool { return v != nil }"))
		l.pass(2, l.answer(2, "// A retry", "// The retry", "Pred(ops.IsNil)", "PredEq(nil)", `ops.Println("DEBUG"),`, ""))
		l.write(3, copies[age])
		l.pass(3, l.answer(3))
		for _, text := range []string{"*mine", "Pred(exists)", "SetDue", "PredEq(nil)"} {
			l.has(4, true, text)
		}
		l.has(4, false, "DEBUG")
		l.mustPass(4, l.chain[3])
		l.says("add-todo", "^$")
		l.says("share-list", "`CreateList`.* in `06-todo-app/create-list/`")
	}
}

func TestDroppedCodeIsNamed(t *testing.T) {
	suite.OnlyMedium(t)
	const line = `Let(1).Out("*mine")`
	for name, drop := range map[string]func(l *appLearner){
		"a line in the course's handler": func(l *appLearner) {
			l.pass(0, withStatement(l.answer(0), "CreateUser", line))
			l.pass(1, l.solution(1))
		},
		"a copy from before a revision": func(l *appLearner) {
			l.pass(0, l.answer(0, "*since", "*draft"))
			older := l.answer(1)
			l.pass(0, l.answer(0, "*draft", "*mine"))
			l.pass(1, older)
		},
		"an edited copy from before a revision": func(l *appLearner) {
			l.pass(0, l.answer(0, "*since", "*a", "*first", "*b", "ops.IsNil(", "ops.Eq(nil, "))
			older := l.answer(1, "AckReturn(", "// refuse\nAckReturn(")
			l.pass(0, withStatement(l.main(0), "CreateUser", line))
			l.pass(1, older)
		},
		"one handler, replaced on purpose": func(l *appLearner) {
			l.pass(0, l.answer(0, "*since", "*mine"))
			l.pass(1, l.answer(1, "*mine", "*since"))
		},
		"two handlers, replaced beside a declaration that stays": func(l *appLearner) {
			l.pass(0, l.answer(0, "*since", "*mine")+"\ntype SetDue struct{}\n")
			l.pass(1, l.answer(1, `Must("*username")`, `Key("*username"), Selected(Must("name"))`, `Key("*field")`, "field")+
				`var field = Key("*field")`)
			l.pass(2, l.solution(2)+"\ntype SetDue struct{}\n")
		},
		"a redone exercise, saved twice": func(l *appLearner) {
			l.pass(0, l.answer(0), helperFile(`const variable = "*mine"`))
			l.pass(1, l.answer(1))
			l.must(l.folder.Reset(l.chain[0]))
			l.pass(0, l.answer(0))
			l.pass(0, l.answer(0, "*first", "*known"))
		},
		"an older copy of the handler that the exercise changes": func(l *appLearner) {
			l.pass(removeList, l.solution(removeList, "*since", "*mine"))
			l.pass(firstUpdate, l.solution(firstUpdate))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAppLearner(t, "new")
			drop(l)
			l.dropped(places, "*mine")
		})
	}
}

func TestOlderCopyIsNamedBeforeItIsDeployed(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, "*left", "*mine"))
	l.write(firstUpdate, l.solution(firstUpdate))
	l.says("first-update", "changes to `RemoveList`.* in `06-todo-app/remove-list/main.go`")
	l.must(l.folder.Reset(l.chain[removeList]))
	l.dropped(firstUpdate, "*mine")
}

func TestNoticeOfDroppedCodeEnds(t *testing.T) {
	l := newAppLearner(t, "new")
	const command = "\ntype SetDue struct{}\n"
	l.pass(7, l.solution(7)+command)
	l.pass(removeList, l.solution(removeList))
	l.says("launch-the-app", "`remove-list` lacks your earlier changes to `SetDue`.* `06-todo-app/delete-todo/main.go`")
	l.pass(removeList, l.main(removeList)+command)
	l.says("first-update", "^$")
	l.pass(removeList, l.solution(removeList))
	l.dropped(firstUpdate, "SetDue")
	l.pass(analytics, l.answer(analytics))
	l.says("first-update", "^$")
}

func TestOrdinaryEditsGetNoNotice(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "new")
	l.pass(7, l.solution(7, "*since", "*mine")+"\nfunc limit() int { return 10 }\nfunc other() {}\n")
	for _, edit := range [][]string{
		{"return 10", "return 20"}, {"*mine", "*ours"}, {"*left", "*rest"}, {"*rest", "*left"}, {"\t", "  "},
		{"Completed bool", "Completed bool\nDue string"}, {"func other", "func another"},
	} {
		l.pass(removeList, l.answer(removeList, edit...))
		l.says("first-update", "^$")
	}
}

func TestSolutionIsAboutItsExercise(t *testing.T) {
	suite.OnlyMedium(t)
	for _, app := range apptest.All(t) {
		l := newAppLearner(t, "new")
		l.pass(0, withStatement(l.upTo(0, app), "CreateUser", `Let(1).Out("*mine")`), app.Beside...)
		l.write(5, l.main(5)+"func unfinished(")
		for i, e := range l.chain {
			c, err := l.folder.CompareSolution(e)
			l.must(err)
			wanted, _ := clause(string(e.Solution), e.Handler)
			isShown := strings.Contains(strings.ReplaceAll(c.To, "\t", ""), strings.ReplaceAll(wanted, "\t", ""))
			if strings.Contains(c.From, "*mine") != (i == 0) || c.From == c.To || !isShown {
				t.Errorf("%s, %s: compares\n%s\nwith\n%s", app.Name, e.ID, c.From, c.To)
			}
		}
	}
}

func TestClientGetsAddedFields(t *testing.T) {
	l := newAppLearner(t, "new")
	l.pass(removeList, l.solution(removeList, "AddTodo struct {", "AddTodo struct {\nPriority int"))
	shopping := l.folder.Catalog.Find("shopping")
	c, err := l.folder.CompareSolution(shopping)
	l.must(err)
	if !strings.Contains(c.From, "Priority") || !strings.Contains(c.To, "Priority") || l.folder.Changed(shopping) {
		t.Errorf("the file or the solution lacks the field, or the file counts as edited:\n%s\n%s", c.From, c.To)
	}
}

// The given Main of v0.10.0 did not name the fields of its commands.
func TestUpgradeKeepsAnEditedMain(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "tenth")
	l.pass(0, strings.Replace(l.main(0), `"Oslo"`, `"Bergen"`, 1))
	l.has(places, true, "Bergen")
	l.pass(3, l.answer(3, `"milk"`, `"tea"`))
	l.says("places", "^$")
}

// v0.10.0's Main has struct literals without field names, which do not compile once the learner adds a field.
func TestRegradingKeepsTheUpgradedMain(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "tenth")
	l.carry()
	for _, addition := range []string{"", "\n// Revised.\n", "\nfunc revised() {}\n"} {
		l.pass(0, l.main(0)+addition)
		l.has(removeList, false, "AddTodo{home")
	}
	l.has(removeList, true, "func revised()")
}

func TestOlderGivenMainIsNotTheLearners(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t, "tenth")
	own, _, _ := strings.Cut(l.answer(5), "func Main(")
	_, given, _ := strings.Cut(l.solution(5), "func Main(")
	l.pass(5, own+"func Main("+given)
	l.says("move-todo", "^$")
}
