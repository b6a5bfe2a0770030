package program

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Files are the files that form a program.
type Files struct {
	// First is the path of the file that represents the program, and Beside are the others.
	First  string
	Beside []exercises.File
	// FrontEnd are further files of the package, which only the Go compiler can load.
	FrontEnd []exercises.File
	// Notes explain why files of the directory are omitted or included. ImportNotes concern only the interpreter, and
	// start with one for each file of FrontEnd.
	Notes, ImportNotes []string
}

// FindFiles returns the program that a file or directory stands for; see [bundle.ReadProgram]. Set runs if the caller
// runs Main.
func FindFiles(path string, runs bool) (*Files, error) {
	if info, err := os.Stat(path); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		return &Files{First: path}, nil // a pipe can be read only once
	}
	s, err := bundle.ReadProgram(path, runs)
	if err != nil {
		return nil, err
	}
	return filesIn(bundle.Dir(path), s), nil
}

// AnswerFiles returns the program of an exercise's main.go, which always stands for its package.
func AnswerFiles(path string, runs bool) (*Files, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	beside, err := exercises.Beside(path)
	if err != nil {
		return nil, err
	}
	return filesIn(filepath.Dir(path), answerSource(text, beside, runs, nil)), nil
}

// answerSource omits the front end of an answer, but not main.go or the files that the grader needs.
func answerSource(main []byte, beside []exercises.File, runs bool, grader []byte) *bundle.Source {
	s := &bundle.Source{Files: []bundle.File{{Name: ownFile, Text: string(main)}}}
	for _, f := range beside {
		s.Files = append(s.Files, bundle.File{Name: f.Name, Text: string(f.Text)})
	}
	s.OmitFrontEnd(runs, []bundle.File{s.Files[0], {Name: "the grader", Text: string(grader)}})
	return s
}

func filesIn(dir string, s *bundle.Source) *Files {
	first := s.First()
	out := &Files{First: filepath.Join(dir, s.Files[first].Name), Notes: s.Notes, ImportNotes: s.ImportNotes}
	for _, f := range slices.Concat(s.Files[:first], s.Files[first+1:]) {
		out.Beside = append(out.Beside, exercises.File{Name: f.Name, Text: []byte(f.Text)})
	}
	for _, f := range s.FrontEnd {
		out.FrontEnd = append(out.FrontEnd, exercises.File{Name: f.Name, Text: []byte(f.Text)})
	}
	return out
}

// Read returns all files, starting with First.
func (f *Files) Read() ([]exercises.File, error) {
	text, err := textfile.ReadFile(f.First)
	if err != nil {
		return nil, err
	}
	return append([]exercises.File{{Name: filepath.Base(f.First), Text: text}}, f.Beside...), nil
}
