package workshop

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// program is a learner's answer to an exercise: main.go and the other files of its package.
type program struct {
	main   []byte
	beside []exercises.File
	// links has the targets of the files that were symbolic links, by name. Only an undo or a redo sets it.
	links map[string]string
	// base has the start files on which the program was built, if they are known. Only an undo or a redo sets it.
	base []exercises.File
}

// programOf is the inverse of program.files.
func programOf(files []exercises.File) (p program) {
	for _, file := range files {
		if file.Name == "main.go" {
			p.main = file.Text
		} else {
			p.beside = append(p.beside, file)
		}
	}
	slices.SortFunc(p.beside, func(a, b exercises.File) int { return strings.Compare(a.Name, b.Name) })
	return p
}

func (p program) source() *merge.Source { return merge.Parse(p.files()...) }

func hasFile(files []exercises.File, name string) bool {
	return slices.ContainsFunc(files, func(file exercises.File) bool { return file.Name == name })
}

func (p program) files() []exercises.File {
	return append([]exercises.File{{Name: "main.go", Text: p.main}}, p.beside...)
}

// program reads the learner's files for an exercise.
func (f *Folder) program(e *exercises.Exercise) (program, error) {
	return readProgram(f.File(e))
}

// readProgram reads the files of a learner's answer. It does not apply the grader's size limit, so that even an
// oversized answer can be backed up.
func readProgram(path string) (program, error) {
	main, err := os.ReadFile(path)
	if err != nil {
		return program{}, err
	}
	beside, err := exercises.Beside(path)
	return program{main: textfile.Text(main), beside: beside}, err
}

func (p program) equal(q program) bool {
	return string(p.main) == string(q.main) && slices.EqualFunc(p.beside, q.beside, exercises.File.Equal)
}

// store saves a program in dir. A single file is saved as NAME.go, and several files are saved in the directory NAME.
// It returns the name of that file or directory.
func store(dir, name string, p program) (string, error) {
	if len(p.beside) == 0 {
		return name + ".go", writeFile(filepath.Join(dir, name+".go"), p.main)
	}
	tmp, err := os.MkdirTemp(dir, ".tmp-*")
	if errors.Is(err, fs.ErrNotExist) {
		if err = os.MkdirAll(dir, 0o755); err == nil {
			tmp, err = os.MkdirTemp(dir, ".tmp-*")
		}
	}
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	for _, file := range p.files() {
		if err := writeFile(filepath.Join(tmp, file.Name), file.Text); err != nil {
			return "", err
		}
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return "", err
	}
	return name, durable.Rename(tmp, filepath.Join(dir, name))
}

// stored() loads a program that was saved by store(). path is the program's .go file or its directory.
func stored(path string) (program, error) {
	if strings.HasSuffix(path, ".go") {
		main, err := os.ReadFile(path)
		return program{main: textfile.Text(main)}, err
	}
	return readProgram(filepath.Join(path, "main.go"))
}

// replaceable reads the files that put would replace or delete. The result is empty if there are none. If only main.go
// is missing, the start file takes its place.
func (f *Folder) replaceable(e *exercises.Exercise) (program, error) {
	switch path := f.File(e); {
	case absent(filepath.Dir(path)):
		return program{}, nil
	case absent(path), isDangling(path):
		beside, err := exercises.Beside(path)
		if len(beside) == 0 {
			return program{}, err
		}
		return program{main: f.start(e).main, beside: beside}, nil
	}
	p, err := f.program(e)
	if p.main == nil {
		p.main = []byte{}
	}
	return p, err
}

// inTheWay returns the paths that p needs and that hold something other than the files of the answer, such as a file
// that a build constraint excludes.
func (f *Folder) inTheWay(e *exercises.Exercise, answer []exercises.File, p program) (paths []string) {
	for _, file := range p.beside {
		if path := filepath.Join(filepath.Dir(f.File(e)), file.Name); !hasFile(answer, file.Name) && !absent(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// put replaces the learner's files for an exercise with p.
func (f *Folder) put(e *exercises.Exercise, p program) error {
	path := f.File(e)
	old, err := exercises.Beside(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, other := range f.inTheWay(e, old, p) {
		backup := other + ".bak"
		for exists(backup) {
			backup += ".bak"
		}
		if err := durable.Rename(other, backup); err != nil {
			return err
		}
		f.note(fmt.Sprintf("%s was renamed to %s, because the exercise needs a file of that name.", other, backup))
	}
	for _, file := range p.files() {
		to := filepath.Join(filepath.Dir(path), file.Name)
		if restoreLink(to, p.links[file.Name]) {
			continue
		}
		if err := f.writeAnswer(e, to, file.Text); err != nil {
			return err
		}
	}
	for _, file := range old {
		if !hasFile(p.beside, file.Name) {
			if err := os.Remove(filepath.Join(filepath.Dir(path), file.Name)); err != nil {
				return err
			}
		}
	}
	if isDangling(path) { // it led to one of the removed files
		if err := writeFile(path, p.main); err != nil {
			return err
		}
	}
	if p.equal(f.start(e)) {
		p.base = p.files()
	}
	return f.setBase(e, p.base)
}
