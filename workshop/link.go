package workshop

import (
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/ramaworkshop/ramaworkshop/internal/library"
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
// clone is "", Link keeps a clone that go.mod names by a relative path, or else uses the source of this program. It
// returns the paths of go.mod and of the clone.
//
// Link copies the library's requirements and checksums, because "go mod tidy" would need the network.
func Link(dir, clone string) (file, libraryDir string, err error) {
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
	isRelative := clone != "" && !filepath.IsAbs(clone)
	if clone == "" {
		clone = relativeClone(mod)
		isRelative = clone != ""
	}
	lib, err := readLibrary(clone)
	if err != nil {
		return "", "", err
	}
	libraryDir = filepath.Dir(lib.Syntax.Name)
	stubs := stubsOf(mod)
	added, err := requireLibrary(mod, lib, replacement(filepath.Dir(file), libraryDir, isRelative))
	if err != nil {
		return "", "", fmt.Errorf("cannot edit %s: %w", file, err)
	}
	if err := addChecksums(filepath.Join(filepath.Dir(file), "go.sum"), filepath.Join(libraryDir, "go.sum")); err != nil {
		return "", "", err
	}
	save := func() error {
		return writeChanged(throughLink(file),
			[]byte(strings.TrimPrefix(string(modfile.Format(mod.Syntax)), stubsComment+"\n")))
	}
	if err := save(); err != nil {
		return "", "", err
	}
	for _, path := range unusedModules(filepath.Dir(file), added) {
		err = errors.Join(err, mod.DropRequire(path))
	}
	mod.Cleanup()
	if err := errors.Join(err, save()); err != nil {
		return "", "", err
	}
	if stubs != "" {
		err = os.RemoveAll(stubs)
	}
	return file, libraryDir, err
}

// relativeClone returns the clone that mod names by a relative path, or "".
func relativeClone(mod *modfile.File) string {
	for _, r := range mod.Replace {
		if r.Old.Path == modulePath && strings.HasPrefix(r.New.Path, ".") && r.New.Path != "./"+projectStubs {
			dir := filepath.Join(filepath.Dir(mod.Syntax.Name), r.New.Path)
			if _, err := readLibrary(dir); err == nil {
				return dir
			}
		}
	}
	return ""
}

// replacement returns the path by which a project's go.mod names a clone. A relative path also works in other checkouts
// of the project, so it is used if the user gave one, or if the clone is inside the project.
func replacement(project, clone string, isRelative bool) string {
	path, err := filepath.Rel(project, clone)
	switch {
	case err == nil && filepath.IsLocal(path):
		return "./" + filepath.ToSlash(path)
	case err == nil && isRelative:
		return filepath.ToSlash(path)
	}
	return clone
}

// unusedModules returns the modules that provide no package to the project in dir, to its tests or to the DSL, on any
// supported system. It returns nil if the go command cannot find that out without the network.
func unusedModules(dir string, modules []string) []string {
	for _, system := range []string{"linux", "darwin", "windows"} {
		for _, args := range [][]string{{"-test", "./..."}, {modulePath + "/rama/ramatest", modulePath + "/rama/helpers"}} {
			const format = "{{with .Module}}{{.Path}}{{end}}"
			cmd := exec.Command("go", append([]string{"list", "-mod=readonly", "-deps", "-f", format}, args...)...)
			cmd.Dir = dir
			cmd.Env = append(cmd.Environ(), "GOOS="+system, "GOARCH=amd64", "CGO_ENABLED=1", "GOPROXY=off", "GOWORK=off")
			out, err := cmd.Output()
			if err != nil {
				return nil
			}
			used := strings.Fields(string(out))
			modules = slices.DeleteFunc(modules, func(path string) bool { return slices.Contains(used, path) })
		}
	}
	return modules
}

// readLibrary returns the go.mod of a clone of the repository.
func readLibrary(clone string) (_ *modfile.File, err error) {
	if clone == "" {
		if clone, err = library.Dir(); err != nil {
			return nil, fmt.Errorf("%w: specify a clone of the repository with --library", err)
		}
	}
	dir, err := filepath.Abs(clone)
	if err != nil {
		return nil, err
	}
	lib, err := readModule(filepath.Join(dir, "go.mod"))
	if err != nil || lib.Module == nil || lib.Module.Mod.Path != modulePath || lib.Go == nil ||
		absent(filepath.Join(dir, "go.sum")) {
		return nil, fmt.Errorf("%s is not a clone of the ramaworkshop repository: specify one with --library", clone)
	}
	return lib, nil
}

// requireLibrary edits mod to use the library whose go.mod is lib, in the directory path. It lowers the version of no
// other module. It returns the modules that it has added.
func requireLibrary(mod, lib *modfile.File, path string) (added []string, err error) {
	for _, r := range mod.Replace {
		if r.Old.Path == modulePath {
			err = errors.Join(err, mod.DropReplace(modulePath, r.Old.Version))
		}
	}
	mod.Cleanup()
	// A replacement of all versions would conflict with the stubs of other projects in a go.work.
	err = errors.Join(err, mod.AddRequire(modulePath, "v0.0.0"),
		mod.AddReplace(modulePath, "v0.0.0", path, ""))
	if mod.Go == nil || version.Compare("go"+mod.Go.Version, "go"+lib.Go.Version) < 0 {
		err = errors.Join(err, mod.AddGoStmt(lib.Go.Version))
	}
	for _, r := range lib.Require {
		i := slices.IndexFunc(mod.Require, func(own *modfile.Require) bool { return own.Mod.Path == r.Mod.Path })
		if i < 0 {
			mod.AddNewRequire(r.Mod.Path, r.Mod.Version, true)
			added = append(added, r.Mod.Path)
		} else if semver.Compare(mod.Require[i].Mod.Version, r.Mod.Version) < 0 {
			err = errors.Join(err, mod.AddRequire(r.Mod.Path, r.Mod.Version))
		}
	}
	mod.Cleanup()
	mod.SortBlocks()
	return added, err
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
	return writeChanged(throughLink(to), []byte(strings.Join(slices.Compact(lines), "\n")+"\n"))
}
