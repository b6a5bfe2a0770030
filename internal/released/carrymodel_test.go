package released

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// These are positions among the exercises that edit the app.
const (
	removeList = 8 + iota
	analytics
	firstUpdate
	places
)

// appLearner works on the exercises that edit the to-do app, which are numbered from 0.
type appLearner struct {
	*testing.T
	folder   *workshop.Folder
	grader   exercises.Grader
	chain    []*exercises.Exercise
	launched map[string]bool
}

// newAppLearner opens the folder of a release, or a new one for "new".
func newAppLearner(t *testing.T, release string) *appLearner {
	if release == "new" {
		return openAppLearner(t, t.TempDir())
	}
	return openAppLearner(t, unpackArchive(t, release+"/workshop")+"/workshop")
}

func openAppLearner(t *testing.T, dir string) *appLearner {
	g := program.NewBulkGrader()
	t.Cleanup(func() { g.Close() })
	l := &appLearner{T: t, grader: g, launched: map[string]bool{}}
	var err error
	l.folder, err = workshop.Open(dir)
	l.must(err)
	for _, e := range l.folder.Catalog.Exercises {
		if e.App() == exercises.EditsApp {
			l.chain = append(l.chain, e)
		}
	}
	return l
}

func (l *appLearner) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *appLearner) carry() { l.must(l.folder.CarryApp(l.Context(), l.grader)) }

func (l *appLearner) main(i int) string {
	text, err := l.folder.Read(l.chain[i])
	l.must(err)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

func (l *appLearner) beside(i int) []exercises.File {
	files, err := l.folder.Beside(l.chain[i])
	l.must(err)
	return files
}

func (l *appLearner) path(i int, name string) string {
	return filepath.Join(filepath.Dir(l.folder.File(l.chain[i])), name)
}

// all returns the text of all files of an exercise.
func (l *appLearner) all(i int) string {
	text := l.main(i)
	for _, file := range l.beside(i) {
		text += string(file.Text)
	}
	return text
}

func (l *appLearner) write(i int, main string, beside ...exercises.File) {
	for _, file := range append(beside, exercises.File{Name: "main.go", Text: []byte(main)}) {
		l.must(os.WriteFile(l.path(i, file.Name), file.Text, 0o644))
	}
}

// record stores a pass without grading the files.
func (l *appLearner) record(i int, main string, beside ...exercises.File) {
	l.write(i, main, beside...)
	l.mustLaunch(i)
	saved, err := l.folder.Read(l.chain[i])
	l.must(err)
	l.must(l.folder.Graded(l.chain[i], saved, workshop.Passed, l.beside(i)...))
}

func (l *appLearner) pass(i int, main string, beside ...exercises.File) {
	l.record(i, main, beside...)
	l.carry()
}

// mustPass grades the files of exercise i with the grader of e.
func (l *appLearner) mustPass(i int, e *exercises.Exercise) {
	l.Helper()
	v, err := l.grader.Grade(l.Context(), e, []byte(l.main(i)), exercises.Options{Beside: l.beside(i), Timeout: suite.Patience})
	l.must(err)
	if v.Status != workshop.Passed {
		l.Fatalf("%s fails %s: %+v\n%s", l.chain[i].ID, e.ID, v.Result, l.all(i))
	}
}

func (l *appLearner) mustLaunch(i int) {
	l.Helper()
	if !l.launched[l.all(i)] {
		l.launched[l.all(i)] = true
		l.mustPass(i, &exercises.Exercise{ID: "to launch", Grader: []byte(`package main
import "github.com/ramaworkshop/ramaworkshop/exercises/grade"
import . "github.com/ramaworkshop/ramaworkshop/rama"
func Grade(t *grade.T) {
	t.Check("launch", func(k *grade.C) { k.NoError(t.Cluster().Launch(t.Context(), TodoAppModule, Launch{Tasks: 2})) })
}`)})
	}
}

// clause returns the text of a handler, and its beginning up to the end of the pattern.
func clause(text, handler string) (whole, head string) {
	tree, _ := parser.ParseFile(token.NewFileSet(), "", text, 0)
	for n := range ast.Preorder(tree) {
		if c, ok := n.(*ast.CallExpr); ok && len(c.Args) > 1 && types.ExprString(c.Args[0]) == handler+"{}" {
			return text[c.Pos()-1 : c.End()-1], text[c.Pos()-1 : c.Args[1].End()-1]
		}
	}
	return "", ""
}

// solved returns the file of exercise i. If its handler is empty, it gets the one of the app from.
func (l *appLearner) solved(i int, from []byte) string {
	text := l.main(i)
	if i == analytics {
		return apptest.SolveAnalytics(text)
	}
	if whole, head := clause(text, l.chain[i].Handler); whole == head+")" {
		handler, _ := clause(string(from), l.chain[i].Handler)
		return strings.Replace(text, whole, handler, 1)
	}
	return text
}

// upTo returns the main file of an app as it was when it passed exercise i.
func (l *appLearner) upTo(i int, app apptest.App) string {
	text := string(app.Main)
	for _, e := range l.chain[i+1 : analytics] {
		whole, head := clause(text, e.Handler)
		text = strings.Replace(text, whole, head+")", 1)
	}
	return regexp.MustCompile(`thisItem := .*`).ReplaceAllString(text, "$0\n\t_ = thisItem")
}

// carryModel tracks the learner's work by unique marks in the code. It knows nothing about merging.
type carryModel struct {
	*appLearner
	random *rand.Rand
	app    apptest.App
	// entangled lets handlers need earlier fields. Half of the seeds do not, because a refused merge relaxes the checks.
	entangled bool

	marks     map[int][]string // what each exercise's passed answer has added
	answers   map[int]string   // the text of each passed answer
	removed   map[string]int   // the marks that a passed answer has removed, with its exercise
	contested map[int]bool     // the exercises whose handler a later answer has changed too
	fixed     map[int]string   // the files that must not change
	undo      map[int][]string

	copies  map[int][]apptest.App // the versions of each exercise's files, which an editor or Git may bring back
	omitted map[string]bool       // the marks that an answer on an older copy lacks
	needed  map[string]bool       // the marks without which a later handler fails
	blocked bool                  // a needed mark was deleted, so merges may have been refused
	leaving map[string]int        // the marks that the latest answer lacks, with its exercise
}

func markLine(i int) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(`\n\s*Call\(note\w*\).Out\("\*mark%d_\d+"\),`, i))
}

// revise passes an exercise with a new mark in its handler, and a new field in the items. The handler calls a helper
// whose name other answers use too. The helper may need an earlier answer's field, without which it still compiles.
func (m *carryModel) revise(i, step int) {
	from := m.chain[i].Solution
	if strings.Contains(m.main(i), "func fixture()") {
		from = m.app.Main
	}
	text, field := m.solved(i, from), fmt.Sprintf("Field%d_", step)
	text = strings.Replace(text, "type TodoItem struct {\n", "type TodoItem struct {\n"+field+" int\n", 1)
	marks := []string{field}
	if i < analytics {
		helper, mark := "note", fmt.Sprintf(`"*mark%d_%d"`, i, step)
		for strings.Contains(text, "func "+helper+"(") {
			helper += "2"
		}
		_, head := clause(text, m.chain[i].Handler)
		text = markLine(i).ReplaceAllString(text, "")
		text = strings.Replace(text, head+",", fmt.Sprintf("%s,\nCall(%s).Out(%s),", head, helper, mark), 1)
		text = strings.Replace(text, "import (", fmt.Sprintf("import (\n\ts%d \"strings\"", step), 1)
		need := ""
		if earlier := regexp.MustCompile(`(Field\d+_) +int`).FindStringSubmatch(m.main(i)); earlier != nil && m.entangled && step%2 == 1 {
			need = fmt.Sprintf(`_ = s%[1]d.Split(f%[1]d.Sprintf("%%+v", TodoItem{}), "F"+%q)[1]; `, step, earlier[1][1:])
			text = strings.Replace(text, "import (", fmt.Sprintf("import (\n\tf%d \"fmt\"", step), 1)
			m.needed[earlier[1]] = true
			m.blocked = m.blocked || m.omitted[earlier[1]]
		}
		text += fmt.Sprintf("\nfunc %s() string { %sreturn s%d.ToUpper(\"ü\") }\n", helper, need, step)
		marks = append(marks, mark, fmt.Sprintf("s%d.ToUpper", step))
	} else if i == analytics {
		marks = append(marks, `Compound("$$telemetry"`)
	}
	if m.random.IntN(3) == 0 {
		text = "\ufeff" + strings.NewReplacer("\n", "\r\n", "\t", "  ").Replace(text)
	}
	m.record(i, text)
	for _, old := range m.marks[i] {
		if strings.Contains(m.all(i), old) {
			marks = append(marks, old)
		} else if strings.Contains(old, "*mark") {
			m.removed[old] = i
		} else if strings.HasPrefix(old, "Field") || old == "func fixture()" {
			m.leaving[old], m.blocked = i, m.blocked || m.needed[old]
		}
	}
	m.marks[i], m.fixed[i], m.answers[i] = marks, m.all(i), m.all(i)
}

// restoreCopy writes an earlier version of the files of an exercise. Newer files stay, as after "git restore".
func (m *carryModel) restoreCopy(i int) {
	before := m.all(i)
	older := m.copies[i][m.random.IntN(len(m.copies[i]))]
	m.write(i, string(older.Main), older.Beside...)
	for h := range i {
		if markLine(h).FindString(before) != markLine(h).FindString(m.main(i)) {
			m.contested[h] = true
		}
		for _, mark := range m.marks[h] {
			if strings.Contains(before, mark) && !strings.Contains(m.all(i), mark) {
				m.omitted[mark], m.leaving[mark], m.contested[h] = true, i, true
				m.blocked = m.blocked || m.needed[mark]
			}
		}
	}
	maps.DeleteFunc(m.removed, func(mark string, _ int) bool { return strings.Contains(m.main(i), mark) })
}

func (m *carryModel) act(step int) {
	i := m.random.IntN(places)
	actions := []string{"pass", "pass", "again", "redo", "older copy", "contest", "edit", "skip", "reset", "undo"}
	action := actions[m.random.IntN(len(actions))]
	clear(m.leaving)
	for range places { // prefer an exercise on which the action has an effect
		hasNoEffect := map[string]bool{
			"again": m.marks[i] == nil, "redo": m.marks[i] == nil, "older copy": len(m.copies[i]) < 2,
			"reset": m.fixed[i] == "", "undo": len(m.undo[i]) == 0,
		}
		if hasNoEffect[action] {
			i = (i + 1) % places
		}
	}
	e, before := m.chain[i], m.all(i)
	m.Log(action, e.ID)
	switch action {
	case "contest":
		for h := range min(i, analytics) {
			if line := markLine(h).FindString(m.main(i)); line != "" {
				m.write(i, strings.Replace(m.main(i), line, line+" // reviewed", 1))
				m.contested[h] = true
				break
			}
		}
		fallthrough
	case "pass", "again":
		m.revise(i, step)
	case "older copy":
		m.restoreCopy(i)
		m.revise(i, step)
	case "edit":
		m.write(i, m.main(i)+fmt.Sprintf("\nfunc draft%d() {}\n", step))
		m.fixed[i] = m.all(i)
		m.must(m.folder.Graded(e, []byte(m.main(i)), workshop.NotYet, m.beside(i)...))
	case "skip":
		m.must(m.folder.Skip(e))
	case "reset", "redo":
		m.must(m.folder.Reset(e))
		if m.all(i) != before {
			m.undo[i] = append(m.undo[i], before)
		}
		if delete(m.fixed, i); m.marks[i] != nil {
			m.fixed[i] = m.all(i)
		}
		if action == "redo" {
			m.revise(i, step)
		}
	case "undo":
		if n := len(m.undo[i]) - 1; n >= 0 {
			m.must(m.folder.Undo(e))
			m.fixed[i], m.undo[i] = m.undo[i][n], m.undo[i][:n]
		}
	}
}

func (m *carryModel) verify() {
	notices := m.folder.AppNotices()
	for i, e := range m.chain {
		text, task := m.all(i), notices[e.ID]
		fixed, isFixed := m.fixed[i]
		if isFixed && text != fixed {
			m.Fatalf("%s has changed by itself:\n%s", e.ID, text)
		}
		if m.mustLaunch(i); !isFixed && m.folder.Changed(e) {
			m.Fatalf("%s counts as edited", e.ID)
		}
		m.verifyKept(i, task)
		for h, earlier := range m.chain[:i] {
			isNamed := strings.Contains(task, "/"+earlier.ID+"/`")
			for _, mark := range m.marks[h] {
				canCopy := isNamed || m.namesAnswerWith(task, mark)
				mayLack := m.omitted[mark] || canCopy && (isFixed || m.contested[h] || m.blocked)
				if !strings.Contains(text, mark) && !mayLack {
					m.Fatalf("%s lacks %s of %s, and says %q:\n%s", e.ID, mark, earlier.ID, task, text)
				}
			}
			if isNamed && (m.marks[h] == nil || !isFixed && len(m.contested) == 0 && !m.blocked) {
				m.Fatalf("%s lacks nothing of %s, but says %q", e.ID, earlier.ID, task)
			}
		}
		for mark, h := range m.removed {
			if !isFixed && !m.contested[h] && !m.blocked && strings.Contains(text, mark) {
				m.Fatalf("%s still has %s:\n%s", e.ID, mark, text)
			}
		}
	}
}

// verifyKept checks that an untouched file passes the preceding exercise if the learner has, and that the latest answer
// has taken nothing out of it without a notice.
func (m *carryModel) verifyKept(i int, task string) {
	main := m.main(i)
	isNew := !slices.ContainsFunc(m.copies[i], func(c apptest.App) bool { return string(c.Main) == main })
	if isNew {
		m.copies[i] = append(m.copies[i], apptest.App{Main: []byte(main), Beside: m.beside(i)})
	}
	if m.fixed[i] != "" {
		return
	}
	if isNew && i <= analytics && m.marks[i-1] != nil {
		m.mustPass(i, m.chain[i-1])
	}
	for mark, by := range m.leaving {
		isNamed := m.namesFileWith(task, mark) || m.namesAnswerWith(task, mark)
		if i > by && !strings.Contains(m.all(i), mark) && !isNamed {
			m.Fatalf("%s has lost %s, and says %q", m.chain[i].ID, mark, task)
		}
	}
}

// namesAnswerWith reports whether a task refers to a passed answer that has a mark.
func (m *carryModel) namesAnswerWith(task, mark string) bool {
	for i, text := range m.answers {
		if strings.Contains(task, "/"+m.chain[i].ID+"/") && strings.Contains(text, mark) {
			return true
		}
	}
	return false
}

func TestCarryingAgainstModel(t *testing.T) {
	suite.OnlyMedium(t)
	apps := apptest.All(t)
	for seed := range suite.Size(7, 14) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			release := []string{"new", "new", "new", "new", "eighth", "ninth", "tenth"}[seed%7]
			m := &carryModel{
				appLearner: newAppLearner(t, release), random: rand.New(rand.NewPCG(uint64(seed), 0)),
				marks: map[int][]string{}, removed: map[string]int{}, contested: map[int]bool{},
				fixed:   map[int]string{},
				answers: map[int]string{}, undo: map[int][]string{},
				copies: map[int][]apptest.App{}, omitted: map[string]bool{}, needed: map[string]bool{}, leaving: map[string]int{},
			}
			m.entangled = seed%2 == 0
			if release != "new" { // see the scripts that wrote the folders
				m.marks[0], m.marks[2] = []string{"Call(isFree", "func isFree"}, []string{"*founder"}
				m.fixed[0], m.fixed[2], m.fixed[5] = m.all(0), m.all(2), m.all(5)
			}
			if release == "eighth" {
				m.marks[analytics], m.fixed[analytics] = []string{"*bucket"}, m.all(analytics)
			}
			if seed%7 < len(apps) {
				m.app = apps[seed%7]
				m.record(0, m.upTo(0, m.app)+"\nfunc fixture() {}\n", m.app.Beside...)
				m.marks[0], m.fixed[0] = []string{"func fixture()"}, m.all(0)
				m.needed["func fixture()"] = true // later handlers use the helpers of this app
			}
			for step := range suite.Size(6, 20) {
				m.carry()
				m.verify()
				m.act(step)
			}
			m.carry()
			m.verify()
		})
	}
}
