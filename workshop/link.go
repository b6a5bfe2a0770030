package workshop

import (
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// This file maintains the library that a project's go.mod points to: the stubs, or a clone of the repository.

// RefreshStubs updates or restores the stubs of the project that contains a file or directory, if it uses them.
func RefreshStubs(path string) error {
	file := moduleFile(path)
	if file == "" {
		return nil
	}
	mod, err := readModule(file)
	if err != nil {
		return nil // the go command reports a broken go.mod
	}
	dir := stubsOf(mod)
	if dir == "" {
		return nil
	}
	if err := writeStubs(dir, writeChanged); err != nil {
		return fmt.Errorf("cannot update %s, so your editor may check the code against an old library: %w", dir, err)
	}
	return nil
}

func readModule(file string) (*modfile.File, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(file, text, nil)
}

// stubsOf returns the directory of the stubs that a project uses, or "". It also returns "" if the user has put
// something else in their place: a symbolic link, or a copy of the library, which has a go.sum.
func stubsOf(mod *modfile.File) string {
	dir := filepath.Join(filepath.Dir(mod.Syntax.Name), projectStubs)
	info, err := os.Lstat(dir)
	if err == nil && (!info.IsDir() || !absent(filepath.Join(dir, "go.sum"))) {
		return ""
	}
	isUsed := func(r *modfile.Replace) bool { return r.Old.Path == modulePath && r.New.Path == "./"+projectStubs }
	if !slices.ContainsFunc(mod.Replace, isUsed) {
		return ""
	}
	return dir
}

// Link makes the Go module that contains dir use the library in a clone of the repository, and removes its stubs. If
// clone is "", Link uses the source that this program was built from. It returns the paths of go.mod and of the clone.
//
// Link copies the library's requirements and checksums, because "go mod tidy" would need the network.
func Link(dir, clone string) (file, library string, err error) {
	if _, err := os.Stat(dir); err != nil {
		return "", "", fmt.Errorf("cannot link the project: %w", err)
	}
	file = moduleFile(dir)
	if file == "" {
		return "", "", fmt.Errorf(`%s is not in a project with a go.mod of its own: create one with "ramaworkshop new `+
			`DIR" or "go mod init NAME"`, dir)
	}
	mod, err := readModule(file)
	if err != nil {
		return "", "", err
	}
	if mod.Module != nil && mod.Module.Mod.Path == modulePath {
		return "", "", fmt.Errorf("%s is the go.mod of the library itself: specify your project's directory", file)
	}
	lib, err := readLibrary(clone)
	if err != nil {
		return "", "", err
	}
	library = filepath.Dir(lib.Syntax.Name)
	stubs := stubsOf(mod)
	if err := requireLibrary(mod, lib); err != nil {
		return "", "", fmt.Errorf("cannot edit %s: %w", file, err)
	}
	if err := addChecksums(filepath.Join(filepath.Dir(file), "go.sum"), filepath.Join(library, "go.sum")); err != nil {
		return "", "", err
	}
	text := strings.TrimPrefix(string(modfile.Format(mod.Syntax)), stubsComment+"\n")
	if err := writeChanged(file, []byte(text)); err != nil {
		return "", "", err
	}
	if stubs != "" {
		err = os.RemoveAll(stubs)
	}
	return file, library, err
}

// readLibrary returns the go.mod of a clone of the repository.
func readLibrary(clone string) (*modfile.File, error) {
	what := clone
	if clone == "" {
		_, self, _, _ := runtime.Caller(0)
		clone = filepath.Dir(filepath.Dir(self))
		what = clone + ", where this command was built,"
	}
	dir, err := filepath.Abs(clone)
	if err != nil {
		return nil, err
	}
	lib, err := readModule(filepath.Join(dir, "go.mod"))
	if err != nil || lib.Module == nil || lib.Module.Mod.Path != modulePath || lib.Go == nil ||
		absent(filepath.Join(dir, "go.sum")) {
		return nil, fmt.Errorf("%s is not a clone of the ramaworkshop repository: specify one with --library", what)
	}
	return lib, nil
}

// requireLibrary edits mod to use the library whose go.mod is lib. It lowers the version of no other module.
func requireLibrary(mod, lib *modfile.File) (err error) {
	for _, r := range mod.Replace {
		if r.Old.Path == modulePath {
			err = errors.Join(err, mod.DropReplace(modulePath, r.Old.Version))
		}
	}
	mod.Cleanup()
	// A replacement of all versions would conflict with the stubs of other projects in a go.work.
	err = errors.Join(err, mod.AddRequire(modulePath, "v0.0.0"),
		mod.AddReplace(modulePath, "v0.0.0", filepath.Dir(lib.Syntax.Name), ""))
	if mod.Go == nil || version.Compare("go"+mod.Go.Version, "go"+lib.Go.Version) < 0 {
		err = errors.Join(err, mod.AddGoStmt(lib.Go.Version))
	}
	for _, r := range lib.Require {
		i := slices.IndexFunc(mod.Require, func(own *modfile.Require) bool { return own.Mod.Path == r.Mod.Path })
		if i < 0 {
			mod.AddNewRequire(r.Mod.Path, r.Mod.Version, true)
		} else if semver.Compare(mod.Require[i].Mod.Version, r.Mod.Version) < 0 {
			err = errors.Join(err, mod.AddRequire(r.Mod.Path, r.Mod.Version))
		}
	}
	mod.Cleanup()
	mod.SortBlocks()
	return err
}

// addChecksums adds the lines of the go.sum file "from" to the go.sum file "to".
func addChecksums(to, from string) error {
	own, err := os.ReadFile(to)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	added, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	lines := strings.FieldsFunc(string(own)+"\n"+string(added), func(r rune) bool { return r == '\n' || r == '\r' })
	slices.Sort(lines)
	return writeChanged(to, []byte(strings.Join(slices.Compact(lines), "\n")+"\n"))
}
