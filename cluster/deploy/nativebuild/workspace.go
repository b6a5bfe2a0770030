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

// inlineWorkspace edits mod to build as it does in the workspace in file, because the go command accepts no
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
	for _, g := range mod.Godebug { // in a workspace, only the settings of go.work apply
		if g.Key != "" { // not yet dropped as a duplicate
			err = errors.Join(err, mod.DropGodebug(g.Key))
		}
	}
	for _, g := range work.Godebug {
		err = errors.Join(err, mod.AddGodebug(g.Key, g.Value))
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
	excluded := func(m module.Version) bool {
		return slices.ContainsFunc(mod.Exclude, func(x *modfile.Exclude) bool { return x.Mod == m })
	}
	atLeast := func(m module.Version) {
		covers := func(r *modfile.Require) bool {
			return r.Mod.Path == m.Path && semver.Compare(r.Mod.Version, m.Version) >= 0 && !excluded(r.Mod)
		}
		if !slices.ContainsFunc(mod.Require, covers) && (mod.Module == nil || m.Path != mod.Module.Mod.Path) {
			err = errors.Join(err, mod.AddRequire(m.Path, m.Version))
		}
	}
	// Later replacements take precedence: those of go.work over the modules', and the used modules over both.
	var used []*modfile.Replace
	var required []module.Version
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
			required = append(required, r.Mod)
		}
		for _, x := range other.Exclude {
			err = errors.Join(err, mod.AddExclude(x.Mod.Path, x.Mod.Version))
		}
	}
	for _, m := range slices.DeleteFunc(required, excluded) {
		atLeast(m)
	}
	replace(file, slices.Concat(work.Replace, used))
	return append(sums, file+".sum"), err
}
