// Package learner simulates a learner who works through the to-do app, for tests of the merge. The test binary's
// TestMain must call program.ServeIfChild.
package learner

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// These are positions among the exercises that edit the app.
const (
	RemoveList = 8 + iota
	Analytics
	FirstUpdate
	Places
)

// A Learner works on the exercises that edit the to-do app, which are numbered from 0.
type Learner struct {
	*testing.T
	Folder *workshop.Folder
	Grader exercises.Grader
	Chain  []*exercises.Exercise
}

// New returns a learner with a new workshop folder.
func New(t *testing.T) *Learner { return Open(t, t.TempDir()) }

// Open returns a learner who works in the workshop folder dir.
func Open(t *testing.T, dir string) *Learner {
	l := &Learner{T: t, Grader: newSharingGrader(t)}
	var err error
	l.Folder, err = workshop.Open(dir)
	l.Must(err)
	for _, e := range l.Folder.Catalog.Exercises {
		if e.App() == exercises.EditsApp {
			l.Chain = append(l.Chain, e)
		}
	}
	return l
}

// Must ends the test if err is not nil.
func (l *Learner) Must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// Carry merges the passed answers into the later exercises.
func (l *Learner) Carry() { l.Must(l.Folder.CarryApp(l.Context(), l.Grader)) }

// Main returns the main.go of exercise i.
func (l *Learner) Main(i int) string {
	text, err := l.Folder.Read(l.Chain[i])
	l.Must(err)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// Beside returns the other files of exercise i.
func (l *Learner) Beside(i int) []exercises.File {
	files, err := l.Folder.Beside(l.Chain[i])
	l.Must(err)
	return files
}

// Path returns the path of a file of exercise i.
func (l *Learner) Path(i int, name string) string {
	return filepath.Join(filepath.Dir(l.Folder.File(l.Chain[i])), name)
}

// All returns the text of all files of an exercise.
func (l *Learner) All(i int) string {
	text := l.Main(i)
	for _, file := range l.Beside(i) {
		text += string(file.Text)
	}
	return text
}

// Write saves files of exercise i.
func (l *Learner) Write(i int, main string, beside ...exercises.File) {
	for _, file := range append(beside, exercises.File{Name: "main.go", Text: []byte(main)}) {
		l.Must(os.WriteFile(l.Path(i, file.Name), file.Text, 0o644))
	}
}

// Record stores a pass without grading the files.
func (l *Learner) Record(i int, main string, beside ...exercises.File) {
	l.Write(i, main, beside...)
	l.MustLaunch(i)
	saved, err := l.Folder.Read(l.Chain[i])
	l.Must(err)
	l.Must(l.Folder.Graded(l.Chain[i], saved, workshop.Passed, l.Beside(i)...))
}

// Pass records a pass, and carries it.
func (l *Learner) Pass(i int, main string, beside ...exercises.File) {
	l.Record(i, main, beside...)
	l.Carry()
}

// MustPass grades the files of exercise i with the grader of e.
func (l *Learner) MustPass(i int, e *exercises.Exercise) {
	l.Helper()
	o := exercises.Options{Beside: l.Beside(i), Timeout: suite.Patience}
	v, err := l.Grader.Grade(l.Context(), e, []byte(l.Main(i)), o)
	l.Must(err)
	if v.Status != workshop.Passed {
		l.Fatalf("%s fails %s: %+v\n%s", l.Chain[i].ID, e.ID, v.Result, l.All(i))
	}
}

// MustLaunch checks that the files of exercise i launch.
func (l *Learner) MustLaunch(i int) {
	l.Helper()
	l.MustPass(i, launchCheck)
}

// Clause returns the text of a handler, and its beginning up to the end of the pattern.
func Clause(text, handler string) (whole, head string) {
	tree, _ := parser.ParseFile(token.NewFileSet(), "", text, 0)
	for n := range ast.Preorder(tree) {
		if c, ok := n.(*ast.CallExpr); ok && len(c.Args) > 1 && types.ExprString(c.Args[0]) == handler+"{}" {
			return text[c.Pos()-1 : c.End()-1], text[c.Pos()-1 : c.Args[1].End()-1]
		}
	}
	return "", ""
}

// Solved returns the file of exercise i. If its handler is empty, it gets the one of the app from.
func (l *Learner) Solved(i int, from []byte) string {
	text := l.Main(i)
	if i == Analytics {
		return apptest.SolveAnalytics(text)
	}
	if whole, head := Clause(text, l.Chain[i].Handler); whole == head+")" {
		handler, _ := Clause(string(from), l.Chain[i].Handler)
		return strings.Replace(text, whole, handler, 1)
	}
	return text
}

// UpTo returns the main file of an app as it was when it passed exercise i.
func (l *Learner) UpTo(i int, app apptest.App) string {
	text := string(app.Main)
	for _, e := range l.Chain[i+1 : Analytics] {
		whole, head := Clause(text, e.Handler)
		text = strings.Replace(text, whole, head+")", 1)
	}
	return regexp.MustCompile(`thisItem := .*`).ReplaceAllString(text, "$0\n\t_ = thisItem")
}

// Solution returns the reference solution of an exercise, with pairs of old and new text replaced.
func (l *Learner) Solution(i int, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(string(l.Chain[i].Solution))
}

// Answer returns the file of an exercise with the reference handler, and with pairs of old and new text replaced.
func (l *Learner) Answer(i int, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(l.Solved(i, l.Chain[i].Solution))
}

// Has checks whether the files of exercise i contain a text.
func (l *Learner) Has(i int, want bool, text string) {
	l.Helper()
	if strings.Contains(l.All(i), text) != want {
		l.Fatalf("%s has %s: got %t\n%s", l.Chain[i].ID, text, !want, l.All(i))
	}
}

// Says checks that the notice of an exercise matches a pattern.
func (l *Learner) Says(id, pattern string) {
	l.Helper()
	if got := l.Folder.AppNotices()[id]; !regexp.MustCompile(pattern).MatchString(got) {
		l.Errorf("%s says %q, want %q", id, got, pattern)
	}
}

var namedFile = regexp.MustCompile("(?:Your code is in|,) `([^`]+/[^`]+)`")

// NamesFileWith reports whether a notice says that dropped code is still in a file, and that file has a text.
func (l *Learner) NamesFileWith(notice, text string) bool {
	return slices.ContainsFunc(namedFile.FindAllStringSubmatch(notice, -1), func(match []string) bool {
		file, err := os.ReadFile(filepath.Join(l.Folder.Dir, match[1]))
		l.Must(err)
		return strings.Contains(string(file), text)
	})
}
