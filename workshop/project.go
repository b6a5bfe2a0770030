package workshop

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

//go:embed project.go.txt
var projectMain []byte

// projectStubs is the directory with a project's declarations for editors. It is not inside .ramaworkshop, because that
// name marks a workshop folder.
const projectStubs = ".rama-stubs"

// NewProject writes a small program, and a Go module that needs no network, to dir. The directory may exist if it has
// only hidden files, such as .git. No file is replaced.
func NewProject(dir string) error {
	if dir == "" {
		return errors.New(`the directory name is empty: specify a new directory, as in "ramaworkshop new seats"`)
	}
	// filepath.Join cleans the paths that are written, so the check must read the cleaned path too.
	err := writeProject(filepath.Clean(dir))
	if notWritable(err) {
		err = fmt.Errorf(`%w; choose a directory that you can write to, as in "ramaworkshop new ~/seats"`, err)
	}
	if err != nil {
		return fmt.Errorf("cannot create a project in %s: %w", dir, err)
	}
	return nil
}

func writeProject(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			return fmt.Errorf("it already contains %q; choose a new or empty directory", e.Name())
		}
	}
	err = writeStubs(filepath.Join(dir, projectStubs), func(path string, b []byte) error {
		if err := createFile(path, b); !errors.Is(err, fs.ErrExist) { // an earlier project may have left its stubs
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	module := newModule("app", (&Folder{Dir: dir}).language(), projectStubs)
	if err := createFile(filepath.Join(dir, "go.mod"), module); err != nil {
		return err
	}
	return createFile(filepath.Join(dir, "main.go"), projectMain)
}

// RunsWithPackage reports whether file is the main.go of an exercise or of a project. Such a file runs with the
// other files of its directory.
func RunsWithPackage(file string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(file), projectStubs))
	return filepath.Base(file) == "main.go" && (err == nil || Around(file) != "")
}
