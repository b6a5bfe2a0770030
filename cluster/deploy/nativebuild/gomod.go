package nativebuild

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/library"
)

var errNoModule = errors.New("not in a Go module")

// goEnv holds values from "go env".
type goEnv struct{ GOMOD, GOWORK, GOFLAGS, GOVERSION string }

// configure reads the go command's settings, and adds the build tag that its version needs to later commands.
func (b *builder) configure(ctx context.Context) (goEnv, error) {
	s, err := b.readGoEnv(ctx)
	b.env = append(b.env, "GOFLAGS="+goversion.Flags(s.GOVERSION, s.GOFLAGS))
	return s, err
}

func (b *builder) readGoEnv(ctx context.Context) (s goEnv, err error) {
	out, err := b.goCommand(ctx, "env", "-json", "GOMOD", "GOWORK", "GOFLAGS", "GOVERSION")
	if err == nil {
		err = json.Unmarshal(out, &s)
	}
	if err != nil {
		return s, fmt.Errorf("cannot run the Go toolchain: %w", err)
	}
	if s.GOMOD == "" || s.GOMOD == os.DevNull {
		return s, fmt.Errorf(`%s is %w, which --native needs: run "go mod init NAME" and "go mod tidy" there`, b.dir,
			errNoModule)
	}
	if s.GOWORK == "off" {
		s.GOWORK = ""
	}
	return s, nil
}

// listedPackage is a package in the output of "go list".
type listedPackage struct {
	Dir, ImportPath, Name string
	GoFiles, CgoFiles     []string
	Imports               []string
	Module                *struct {
		Path, Version, Dir string
		Main               bool
	}
}

// list runs "go list -deps" with the given arguments. In the result, each package comes after its dependencies.
func (b *builder) list(ctx context.Context, args ...string) (packages []listedPackage, err error) {
	args = append([]string{"-deps", "-json=Dir,ImportPath,Name,GoFiles,CgoFiles,Imports,Module"}, args...)
	out, err := b.run(ctx, "list", args...)
	if err != nil {
		return nil, fmt.Errorf("cannot load the package in %s:\n%w", b.dir, err)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listedPackage
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("cannot decode the output of go list: %w", err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// resolve lists the user's package and its dependencies.
//
// The generated code also imports rama/native, whose dependencies are normally missing from the user's go.mod. resolve
// adds them to the build.
func (b *builder) resolve(ctx context.Context, s goEnv) ([]listedPackage, error) {
	mod, err := readModule(s.GOMOD)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(mod.Replace, isStub) {
		if err := b.useOwnLibrary(ctx, mod, s); err != nil {
			return nil, err
		}
		return b.list(ctx, ".")
	}
	packages, err := b.list(ctx, ".")
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(packages, func(p listedPackage) bool { return p.ImportPath == libraryPath+"/rama" })
	if at < 0 {
		return nil, fmt.Errorf("the package in %s does not define a module: it does not import %s/rama", b.dir, libraryPath)
	}
	dsl := packages[at]
	_, statErr := os.Stat(filepath.Join(dsl.Dir, "native"))
	vendored := strings.HasSuffix(filepath.ToSlash(dsl.Dir), "/vendor/"+dsl.ImportPath)
	switch {
	case statErr != nil && vendored:
		return nil, fmt.Errorf("the vendor directory lacks the package %s, which runs a compiled module: add the line "+
			"`import _ %[1]q` to a file of your package, and run \"go mod tidy\" and \"go mod vendor\"", mainPackage)
	case statErr != nil:
		return nil, fmt.Errorf("the release of %s in %s does not support compiled modules: require the release that the "+
			"nodes run in %s", libraryPath, filepath.Dir(dsl.Dir), s.GOMOD)
	case vendored:
		return packages, nil
	}
	root := filepath.Dir(dsl.Dir)
	if s.GOWORK != "" {
		return packages, b.copyWorkspace(s.GOWORK, []string{s.GOWORK + ".sum", filepath.Join(root, "go.sum")})
	}
	return packages, b.copyModule(mod, root)
}

// checkVersions returns an error if the build would upgrade one of the application's dependencies. The generated code
// can force such an upgrade by importing rama/native. Call checkVersions only after that code has been generated.
func (b *builder) checkVersions(ctx context.Context, userPackages []listedPackage, target string) error {
	all, err := b.list(ctx, "-e", target) // with -e, broken packages are left for "go build" to report
	if err != nil {
		return err
	}
	selected := map[string]string{}
	for _, p := range all {
		if p.Module != nil {
			selected[p.Module.Path] = p.Module.Version
		}
	}
	var changes, upgrades []string
	for _, p := range userPackages {
		if m := p.Module; m != nil && selected[m.Path] != "" && selected[m.Path] != m.Version {
			changes = append(changes, fmt.Sprintf("%s from %s to %s", m.Path, m.Version, selected[m.Path]))
			upgrades = append(upgrades, m.Path+"@"+selected[m.Path])
			delete(selected, m.Path)
		}
	}
	if changes == nil {
		return nil
	}
	return fmt.Errorf("the dependencies of %s, which runs a compiled module, would upgrade these dependencies of your "+
		"package:\n  %s\nUpgrade them in %s, test your code, and deploy again:\n  go get %s", mainPackage,
		strings.Join(changes, "\n  "), b.dir, strings.Join(upgrades, " "))
}

// isStub reports whether r points the ramaworkshop library at the stubs in a workshop folder or a project. The stubs
// contain only declarations, for the learner's editor.
func isStub(r *modfile.Replace) bool {
	path := filepath.ToSlash(r.New.Path)
	return r.Old.Path == libraryPath && (strings.Contains(path, ".ramaworkshop/stubs/") || path == "./.rama-stubs")
}

func readModule(file string) (*modfile.File, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(file, text, nil)
}

// useOwnLibrary makes the build use the library of this command. A workshop folder or a new project has only stubs,
// which declare the API without implementing it.
func (b *builder) useOwnLibrary(ctx context.Context, mod *modfile.File, s goEnv) error {
	root, err := library.Dir()
	if err != nil {
		return fmt.Errorf(`cannot compile: %w. In a project, run "ramaworkshop link --library CLONE" with a clone of the `+
			"repository", err)
	}
	var sums []string
	if s.GOWORK != "" {
		if sums, err = inlineWorkspace(mod, s.GOWORK); err != nil {
			return err
		}
	}
	if err := errors.Join(mod.AddRequire(libraryPath, "v0.0.0"), mod.AddReplace(libraryPath, "", root, "")); err != nil {
		return err
	}
	b.env = append(b.env, "GOWORK=off")
	if sums != nil { // keep the toolchain that go.work has selected, which -modfile cannot do
		if alone, _ := b.readGoEnv(ctx); alone.GOVERSION != s.GOVERSION {
			b.env = append(b.env, "GOTOOLCHAIN="+s.GOVERSION)
		}
	}
	return b.copyModule(mod, root, sums...)
}

// copyModule makes the build use temporary copies of the user's go.mod and go.sum, extended with ramaworkshop's
// dependencies. The extra entries keep the go command from downloading unrelated modules and querying the checksum
// database.
//
// The root argument is ramaworkshop's source directory, and sums lists further checksum files.
func (b *builder) copyModule(mod *modfile.File, root string, sums ...string) error {
	text, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return err
	}
	lib, err := modfile.ParseLax(filepath.Join(root, "go.mod"), text, nil)
	if err != nil {
		return err
	}
	if lib.Go != nil && (mod.Go == nil || version.Compare("go"+mod.Go.Version, "go"+lib.Go.Version) < 0) {
		if err := mod.AddGoStmt(lib.Go.Version); err != nil {
			return err
		}
	}
	for _, r := range lib.Require {
		if !slices.ContainsFunc(mod.Require, func(own *modfile.Require) bool { return own.Mod.Path == r.Mod.Path }) {
			mod.AddNewRequire(r.Mod.Path, r.Mod.Version, true)
		}
	}
	mod.Cleanup()
	file, err := b.write("go.mod", modfile.Format(mod.Syntax))
	b.flags = []string{"-mod=mod", "-modfile=" + file}
	sums = append(sums, filepath.Join(filepath.Dir(mod.Syntax.Name), "go.sum"), filepath.Join(root, "go.sum"))
	return errors.Join(err, b.concatenate("go.sum", sums))
}

// copyWorkspace makes the go command use a copy of go.work, so that the command does not add checksums to the user's
// go.work.sum.
func (b *builder) copyWorkspace(file string, sums []string) error {
	work, err := readWorkspace(file)
	if err != nil {
		return err
	}
	var uses []*modfile.Use
	for _, u := range work.Use {
		uses = append(uses, &modfile.Use{Path: relativeTo(file, u.Path)})
	}
	// Clear the list first, because SetUse would otherwise list an unchanged path twice.
	work.SetUse(nil)
	work.Cleanup()
	work.SetUse(uses)
	for _, r := range slices.Clone(work.Replace) {
		if r.New.Version == "" { // a replacement without a version is a directory
			err = errors.Join(err, work.AddReplace(r.Old.Path, r.Old.Version, relativeTo(file, r.New.Path), ""))
		}
	}
	work.Cleanup()
	workCopy, writeErr := b.write("go.work", modfile.Format(work.Syntax))
	b.env = append(b.env, "GOWORK="+workCopy)
	return errors.Join(err, writeErr, b.concatenate("go.work.sum", sums))
}

// concatenate writes the contents of files to one temporary file with the given name. Missing files are skipped.
func (b *builder) concatenate(name string, files []string) error {
	var all []byte
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		all = append(append(all, text...), '\n')
	}
	_, err := b.write(name, all)
	return err
}
