package main

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// purpose is what a command does with a program.
type purpose int

const (
	toInspect purpose = iota // load its definitions
	toRun                    // interpret its Main
	toCompile                // compile and run its Main
)

// runPurpose returns the purpose of a command that has the flag --native.
func runPurpose(native bool) purpose {
	if native {
		return toCompile
	}
	return toRun
}

// openProgram returns the file or directory that an argument names, and reports the files that its program omits.
func (f *flags) openProgram(cmd *cobra.Command, arg string, p purpose) (path string, _ *program.Files, err error) {
	if path, err = f.programPath(arg); err != nil {
		return "", nil, err
	}
	refreshStubs(cmd, path)
	files, err := findFiles(path, p)
	if err != nil {
		return "", nil, err
	}
	for _, note := range files.Notes {
		printLine(cmd.ErrOrStderr(), "%s", note)
	}
	return path, files, nil
}

// findFiles returns the program that a file or directory stands for. Its Notes include all notes that suit the purpose.
func findFiles(path string, p purpose) (*program.Files, error) {
	find := program.FindFiles
	if isAnswer(path) {
		find = program.AnswerFiles
	}
	files, err := find(path, p != toInspect)
	if err == nil && p != toCompile {
		files.Notes = append(files.Notes, files.ImportNotes...)
	}
	return files, err
}

// isAnswer reports whether path is a main.go in a workshop folder, outside any project.
func isAnswer(path string) bool {
	return filepath.Base(path) == "main.go" && workshop.Around(path) != "" && !workshop.InProject(filepath.Dir(path))
}

// filesOf reads the files of the program that a file or directory stands for.
func filesOf(path string, p purpose) ([]exercises.File, error) {
	files, err := findFiles(path, p)
	if err != nil {
		return nil, err
	}
	return files.Read()
}

// programPath finds the Go file or the directory that an argument names: a path or an exercise.
func (f *flags) programPath(arg string) (string, error) {
	st, err := os.Stat(arg)
	if main := filepath.Join(arg, "main.go"); err == nil && st.IsDir() && exists(main) && isAnswer(main) {
		return main, nil
	} else if err == nil {
		return arg, nil
	}
	dir, werr := f.where()
	if werr != nil {
		return "", werr
	}
	dir = workshop.Around(dir)
	if dir != "" { // a command that runs a file makes no folder
		folder, err := workshop.Open(dir)
		if err != nil {
			return "", err
		}
		if e := folder.Catalog.Find(arg); e != nil {
			return folder.File(e), nil
		}
	}
	return "", f.notThere(arg, err)
}

// refreshStubs updates the stubs of the project that contains path. A failure affects only the user's editor.
func refreshStubs(cmd *cobra.Command, path string) {
	if err := workshop.RefreshStubs(path); err != nil {
		printLine(cmd.ErrOrStderr(), "Warning: %v.", err)
	}
}
