package workshop

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// CheckWritable returns an error if the user cannot write an exercise's file or a file that the workshop maintains.
func (f *Folder) CheckWritable() error {
	paths := []string{f.Dir, filepath.Join(f.Dir, ".cluster")}
	for _, e := range f.Catalog.Exercises {
		paths = append(paths, filepath.Dir(f.File(e)), f.File(e))
	}
	for _, path := range append(paths, stateFiles(f.Dir)...) {
		if notWritable(checkAccess(path)) {
			return fmt.Errorf("%s is not writable: %s", path, accessAdvice(f.Dir, path))
		}
	}
	return nil
}

// stateFiles lists the state directory of the workshop folder dir, and everything in it that can be listed.
func stateFiles(dir string) (paths []string) {
	_ = filepath.WalkDir(filepath.Join(dir, ".ramaworkshop"), func(path string, _ fs.DirEntry, _ error) error {
		paths = append(paths, path)
		return nil
	})
	return paths
}

// explainAccess explains a permission error in the workshop folder dir. It suggests another folder only if dir
// has no progress that the learner would leave behind.
func explainAccess(dir string, err error) error {
	if !exists(filepath.Join(dir, ".ramaworkshop")) {
		return fmt.Errorf(`the folder %s is not writable: choose another one, as in "ramaworkshop ~/elsewhere" (%w)`,
			dir, err)
	}
	return fmt.Errorf("%w; %s", err, deniedAccess(dir, err))
}

// deniedAccess names the file or directory that caused a permission error, and says how to make it writable.
func deniedAccess(dir string, err error) string {
	path := dir
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		path = e.Path
	} else if e, ok := errors.AsType[*os.LinkError](err); ok {
		path = filepath.Dir(e.New)
	}
	for len(path) > len(dir) && !exists(path) {
		path = filepath.Dir(path)
	}
	return path + " is not writable: " + accessAdvice(dir, path)
}

// skipUnwritable turns a permission error into a note, for a write that must not keep a verdict from being saved.
func (f *Folder) skipUnwritable(consequence string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		f.note(consequence + ", because " + deniedAccess(f.Dir, err))
		return nil
	}
	return explain(f.Dir, err)
}
