package nativebuild

import (
	"cmp"
	"errors"
	"go/version"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

func readWorkspace(file string) (*modfile.WorkFile, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return modfile.ParseWork(file, text, nil)
}

// relativeTo resolves a directory that a go.mod or go.work file names.
func relativeTo(file, dir string) string {
	if filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Join(filepath.Dir(file), dir)
}

// inlineWorkspace edits mod to resolve imports as the workspace in file does, because the go command accepts no
// -modfile in a workspace. It returns the workspace's checksum files. It does nothing if the workspace omits mod.
func inlineWorkspace(mod *modfile.File, file string) (sums []string, err error) {
	work, err := readWorkspace(file)
	if err != nil {
		return nil, err
	}
	own, err := os.Stat(mod.Syntax.Name)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, u := range work.Use {
		files = append(files, filepath.Join(relativeTo(file, u.Path), "go.mod"))
	}
	self := slices.IndexFunc(files, func(name string) bool {
		info, err := os.Stat(name)
		return err == nil && os.SameFile(info, own)
	})
	if self < 0 {
		return nil, nil
	}
	if work.Go != nil && (mod.Go == nil || version.Compare("go"+mod.Go.Version, "go"+work.Go.Version) < 0) {
		err = mod.AddGoStmt(work.Go.Version)
	}
	replace := func(from string, all []*modfile.Replace) {
		for _, r := range all {
			to := r.New
			if to.Version == "" { // a directory
				to.Path = relativeTo(from, to.Path)
			}
			err = errors.Join(err, mod.AddReplace(r.Old.Path, r.Old.Version, to.Path, to.Version))
		}
	}
	atLeast := func(m module.Version) {
		covers := func(r *modfile.Require) bool {
			return r.Mod.Path == m.Path && semver.Compare(r.Mod.Version, m.Version) >= 0
		}
		if !slices.ContainsFunc(mod.Require, covers) && (mod.Module == nil || m.Path != mod.Module.Mod.Path) {
			err = errors.Join(err, mod.AddRequire(m.Path, m.Version))
		}
	}
	// Later replacements take precedence: those of go.work over the modules', and the used modules over both.
	var used []*modfile.Replace
	for _, name := range slices.Delete(files, self, self+1) {
		other, readErr := readModule(name)
		if readErr != nil || other.Module == nil {
			return nil, cmp.Or(readErr, errors.New(name+" has no module directive"))
		}
		replace(name, other.Replace)
		path, dir := other.Module.Mod.Path, filepath.Dir(name)
		used = append(used, &modfile.Replace{Old: module.Version{Path: path}, New: module.Version{Path: dir}})
		sums = append(sums, filepath.Join(dir, "go.sum"))
		_, major, _ := module.SplitPathVersion(path)
		atLeast(module.Version{Path: path, Version: module.ZeroPseudoVersion(module.PathMajorPrefix(major))})
		for _, r := range other.Require {
			atLeast(r.Mod)
		}
	}
	replace(file, slices.Concat(work.Replace, used))
	return append(sums, file+".sum"), err
}
