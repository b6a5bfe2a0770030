package released

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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
	g := program.NewBulkGrader()
	t.Cleanup(func() { g.Close() })
	l := &appLearner{T: t, grader: g, launched: map[string]bool{}}
	dir := t.TempDir()
	if release != "new" {
		dir = unpackArchive(t, release+"/workshop") + "/workshop"
	}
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

	marks     map[int][]string // what each exercise's passed answer has added
	answers   map[int]string   // the text of each passed answer
	removed   map[string]int   // the marks that a passed answer has removed, with its exercise
	contested map[int]bool     // the exercises whose handler a later answer has changed too
	fixed     map[int]string   // the files that must not change
	undo      map[int][]string
}

func markLine(i int) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(`\n\s*Call\(note\w*\).Out\("\*mark%d_\d+"\),`, i))
}

// revise passes an exercise with a new mark in its handler, and a new field in the items. The handler calls a helper
// whose name other answers use too.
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
		text += fmt.Sprintf("\nfunc %s() string { return s%d.ToUpper(\"ü\") }\n", helper, step)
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
		}
	}
	m.marks[i], m.fixed[i], m.answers[i] = marks, m.all(i), m.all(i)
}

func (m *carryModel) act(step int) {
	i := m.random.IntN(places)
	action := []string{"pass", "pass", "again", "again", "contest", "edit", "skip", "reset", "undo"}[m.random.IntN(9)]
	for range places { // prefer an exercise on which the action has an effect
		if action == "again" && m.marks[i] == nil || action == "reset" && m.fixed[i] == "" ||
			action == "undo" && len(m.undo[i]) == 0 {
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
	case "edit":
		m.write(i, m.main(i)+fmt.Sprintf("\nfunc draft%d() {}\n", step))
		m.fixed[i] = m.all(i)
		m.must(m.folder.Graded(e, []byte(m.main(i)), workshop.NotYet, m.beside(i)...))
	case "skip":
		m.must(m.folder.Skip(e))
	case "reset":
		m.must(m.folder.Reset(e))
		if m.all(i) != before {
			m.undo[i] = append(m.undo[i], before)
		}
		if delete(m.fixed, i); m.marks[i] != nil {
			m.fixed[i] = m.all(i)
		}
	case "undo":
		if n := len(m.undo[i]) - 1; n >= 0 {
			m.must(m.folder.Undo(e))
			m.fixed[i], m.undo[i] = m.undo[i][n], m.undo[i][:n]
		}
	}
}

func (m *carryModel) verify() {
	origins := m.folder.Origins()
	for i, e := range m.chain {
		text, task := m.all(i), origins[e.ID]
		fixed, isFixed := m.fixed[i]
		if isFixed && text != fixed {
			m.Fatalf("%s has changed by itself:\n%s", e.ID, text)
		}
		if m.mustLaunch(i); !isFixed && m.folder.Changed(e) {
			m.Fatalf("%s counts as edited", e.ID)
		}
		for h, earlier := range m.chain[:i] {
			isNamed := strings.Contains(task, "/"+earlier.ID+"/")
			for _, mark := range m.marks[h] {
				canCopy := isNamed || m.namesAnswerWith(task, mark)
				if !strings.Contains(text, mark) && !(canCopy && (isFixed || m.contested[h])) {
					m.Fatalf("%s lacks %s of %s, and says %q:\n%s", e.ID, mark, earlier.ID, task, text)
				}
			}
			if isNamed && (m.marks[h] == nil || !isFixed && len(m.contested) == 0) {
				m.Fatalf("%s lacks nothing of %s, but says %q", e.ID, earlier.ID, task)
			}
			if h < analytics {
				m.verifyOrigin(i, h, task)
			}
		}
		for mark, h := range m.removed {
			if !isFixed && !m.contested[h] && strings.Contains(text, mark) {
				m.Fatalf("%s still has %s:\n%s", e.ID, mark, text)
			}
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

// verifyOrigin checks what the task of exercise i says about the handler of exercise h.
func (m *carryModel) verifyOrigin(i, h int, task string) {
	name := m.chain[h].Handler
	says := func(origin string) bool {
		return regexp.MustCompile(origin + `(\.| \([^)]*` + name + `)`).MatchString(task)
	}
	words := func(text string) []string {
		whole, _ := clause(text, name)
		return strings.Fields(strings.ReplaceAll(whole, "For"+name, "")) // a helper may have been renamed
	}
	got := words(m.main(i))
	isReference := slices.Equal(got, words(string(m.chain[i].Start))) || slices.Equal(got, words(string(m.chain[h].Solution)))
	isLatest := slices.ContainsFunc(m.marks[h], func(mark string) bool {
		return strings.Contains(mark, "*mark") && strings.Contains(m.main(i), mark)
	})
	// The draft in an older folder has no recorded base, so its pass keeps this call even if create-user has deleted it.
	const call = "Call(isFree"
	if h == 0 && i > 5 && m.marks[5] != nil && strings.Contains(m.main(i), call) && !slices.Contains(m.marks[0], call) {
		isLatest = false
	}
	if says("still empty") || says("from the reference solution") && !isReference ||
		isReference && m.marks[h] == nil && !says("from the reference solution") ||
		isLatest && !m.contested[h] && i != places && !says("from your own answers") {
		m.Fatalf("%s says %q about %s", m.chain[i].ID, task, got)
	}
}

func TestCarryingAgainstModel(t *testing.T) {
	suite.OnlyMedium(t)
	apps := apptest.All(t)
	for seed := range suite.Size(6, 24) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			release := []string{"new", "new", "new", "new", "eighth", "ninth"}[seed%6]
			m := &carryModel{
				appLearner: newAppLearner(t, release), random: rand.New(rand.NewPCG(uint64(seed), 0)),
				marks: map[int][]string{}, removed: map[string]int{}, contested: map[int]bool{},
				fixed:   map[int]string{},
				answers: map[int]string{}, undo: map[int][]string{},
			}
			if release != "new" { // see the scripts that wrote the folders
				m.marks[0], m.marks[2] = []string{"Call(isFree", "func isFree"}, []string{"*founder"}
				m.fixed[0], m.fixed[2], m.fixed[5] = m.all(0), m.all(2), m.all(5)
			}
			if release == "eighth" {
				m.marks[analytics], m.fixed[analytics] = []string{"*bucket"}, m.all(analytics)
			}
			if seed%6 < len(apps) {
				m.app = apps[seed%6]
				m.record(0, m.upTo(0, m.app)+"\nfunc fixture() {}\n", m.app.Beside...)
				m.marks[0], m.fixed[0] = []string{"func fixture()"}, m.all(0)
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
