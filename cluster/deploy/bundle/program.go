package bundle

import (
	"crypto/sha256"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// ReadProgram reads the program that a file or directory stands for, and omits its front end. Set runs if the caller
// runs Main, and not just the definitions.
func ReadProgram(path string, runs bool) (*Source, error) {
	s, err := read(path, runtime.GOOS+"/"+runtime.GOARCH, runs)
	if err != nil {
		return nil, err
	}
	s.OmitFrontEnd(runs, nil)
	c := summarize(s, "")
	for _, name := range []string{"Main", "main"} {
		if all := c.declaring(name); len(all) > 1 {
			first := filepath.Join(Dir(path), s.Files[all[0]].Name)
			return nil, fmt.Errorf("%s has several programs, because %s each declare %s: specify one file, such as %s, "+
				"or move each program to its own directory", Dir(path), c.names(all), name, first)
		}
	}
	return s, nil
}

// Dir returns the directory of the program that a file or directory stands for.
func Dir(path string) string {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return filepath.Clean(path)
	}
	return filepath.Dir(path)
}

// First returns the index of the file that represents the program: main.go, or else the file with Main, or else the
// first file with a module.
func (s *Source) First() int {
	if i := slices.IndexFunc(s.Files, func(f File) bool { return f.Name == "main.go" }); i >= 0 {
		return i
	}
	c := summarize(s, "")
	if all := c.declaring("Main"); all != nil {
		return all[0]
	}
	return max(0, slices.IndexFunc(c.files, func(f *fileSummary) bool { return f.mayDefineModule }))
}

// withPackage returns the program of the single file in s, which is in dir. A file that compiles alone gets only
// the files that act on it.
func (s *Source) withPackage(dir, platform string, runs bool) *Source {
	name := s.Files[0].Name
	if !isSourceFile(name) {
		return s
	}
	pkg, err := readPackage(dir, platform)
	if err != nil {
		if s.failsToCompile() {
			s.notef("Omitting the other files in %s: %v.", dir, err)
		}
		return s
	}
	own := slices.IndexFunc(pkg.Files, func(f File) bool { return f.Name == name })
	if own < 0 || len(pkg.Files) == 1 {
		return s
	}
	c := summarize(pkg, "")
	var rivals []int
	entry, usesOthers := c.files[own].entry(), false
	for i, f := range c.files {
		if i == own {
			continue
		}
		usesOthers = usesOthers || c.files[own].dependency(f) != ""
		if entry != "" && f.entry() == entry {
			rivals = append(rivals, i)
		}
	}
	switch {
	case usesOthers && s.failsToCompile():
		if rivals != nil {
			pkg.notef("Omitting %s: like %s, each declares %s, so it is another program.", c.names(rivals), name, entry)
			pkg.remove(rivals)
		}
		return pkg
	case !c.isOnePackage(): // unrelated programs share the directory
	case runs && entry == "" && slices.ContainsFunc(c.files, func(f *fileSummary) bool { return f.entry() != "" }):
		return pkg
	}
	c.selected[own] = true
	c.addCompanions(own)
	s, omitted := c.split()
	var companions []string
	for _, f := range s.Files {
		if f.Name != name {
			companions = append(companions, f.Name)
		}
	}
	if companions != nil {
		s.notef("Including %s with %s, because methods, init functions and initializers can affect it.",
			list(companions), name)
	}
	if omitted != nil && c.isOnePackage() {
		s.notef("Omitting %s, which %s does not need. For the whole package, specify its directory.", list(omitted), name)
	}
	return s
}

// addCompanions selects the files that act on the selected ones without being named by them: through methods, init
// functions or initializers. The file own works alone, so no file is added that would keep it from working.
func (c *selection) addCompanions(own int) {
	for i, f := range c.files {
		if c.selected[i] || !c.isAffectedBy(f) {
			continue
		}
		candidate := c.clone()
		candidate.add(i, "it acts on "+c.source.Files[own].Name)
		fits := true
		for j, added := range c.files {
			if candidate.selected[j] && j != own {
				isRival := added.entry() != "" || added.mayDefineModule
				needsCompiler := added.foreignImport() != "" && c.files[own].foreignImport() == ""
				fits = fits && !isRival && !needsCompiler
			}
		}
		if subset, _ := candidate.split(); fits && !subset.failsToCompile() {
			c.selected = candidate.selected
			c.addCompanions(own)
			return
		}
	}
}

func (c *selection) isAffectedBy(f *fileSummary) bool {
	for i, selected := range c.files {
		if c.selected[i] && intersects(f.receiverTypes, selected.declared) {
			return true
		}
	}
	return f.hasInit || slices.ContainsFunc(f.initializers, func(in initializer) bool {
		return in.isBlank || c.modifiedVar(in.refs, set{}) != ""
	})
}

// compiled caches the results of failsToCompile by the hash of the source, because the workbench reads its files
// several times a second.
var compiled sync.Map

// failsToCompile reports whether the source has syntax or type errors.
func (s *Source) failsToCompile() bool {
	key := sha256.Sum256(s.Pack())
	if fails, ok := compiled.Load(key); ok {
		return fails.(bool)
	}
	_, problems := interp.Check(s.checkable(), interp.CheckOptions{})
	fails := slices.ContainsFunc(problems, func(p interp.Problem) bool {
		return p.Kind == interp.Type || p.Kind == interp.Syntax
	})
	compiled.Store(key, fails)
	return fails
}

// OmitFrontEnd removes the files that import a package which the interpreter does not have, and the files that depend
// on them. It keeps the files that the modules need, and those that Main needs if runs is set. It also keeps the files
// that the callers need, which are other files of the same package, such as a grader.
func (s *Source) OmitFrontEnd(runs bool, callers []File) {
	if len(s.Files) < 2 {
		return
	}
	c := summarize(s, "")
	if !slices.ContainsFunc(c.files, func(f *fileSummary) bool { return f.foreignImport() != "" }) {
		return
	}
	if runs {
		for _, i := range c.declaring("Main") {
			c.add(i, "it declares Main")
		}
		if !slices.Contains(c.selected, true) {
			for _, i := range c.declaring("main") {
				c.add(i, "it declares func main, and no file declares func Main(ctx context.Context) error")
			}
		}
	}
	for k, caller := range summarize(&Source{Files: callers}, "").files {
		for i, f := range c.files {
			if intersects(caller.used, f.declared) || callers[k].Name == s.Files[i].Name {
				c.add(i, callers[k].Name+" needs it")
			}
		}
	}
	c.addModules()

	var omitted []int
	var reasons, kept []string
	for i, f := range c.files {
		switch path, name := f.foreignImport(), s.Files[i].Name; {
		case path == "":
		case c.selected[i]:
			kept = append(kept, fmt.Sprintf("%s imports %q, and is part of the program because %s. If only a front end "+
				"needs that import, move it to a file of its own. Otherwise the program must be compiled, with the "+
				"flag --native of run, review or deploy.", name, path, c.why[i]))
		default:
			omitted = append(omitted, i)
			reasons = append(reasons,
				fmt.Sprintf("Omitting %s: it imports %q, which the interpreter does not have.", name, path))
		}
	}
	for n := 0; n < len(omitted); n++ {
		for i, f := range c.files {
			if !slices.Contains(omitted, i) && f.dependency(c.files[omitted[n]]) != "" {
				omitted = append(omitted, i)
				reasons = append(reasons, fmt.Sprintf("Omitting %s: it needs %s.", s.Files[i].Name, s.Files[omitted[n]].Name))
			}
		}
	}
	if len(omitted) < len(s.Files) { // otherwise, the compiler's errors say more
		for _, i := range omitted {
			s.FrontEnd = append(s.FrontEnd, s.Files[i])
		}
		s.remove(omitted)
		s.ImportNotes = append(reasons, kept...)
	}
}

func (s *Source) notef(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}

// remove deletes the files with the given indexes.
func (s *Source) remove(indexes []int) {
	var kept []File
	for i, f := range s.Files {
		if !slices.Contains(indexes, i) {
			kept = append(kept, f)
		}
	}
	s.Files = kept
}

// summarize returns a selection in which no file is selected. Of a file with syntax errors, it uses the valid parts.
func summarize(s *Source, moduleVar string) *selection {
	c := &selection{source: s, selected: make([]bool, len(s.Files)), why: map[int]string{}}
	for _, f := range s.Files {
		parsed, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, 0)
		summary := summarizeFile(parsed, moduleVar)
		summary.hasSyntaxError = err != nil
		c.files = append(c.files, summary)
	}
	resolveLiteralKeys(c.files)
	return c
}

// declaring returns the indexes of the files that declare a name.
func (c *selection) declaring(name string) (indexes []int) {
	for i, f := range c.files {
		if f.declared[name] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// maxListed limits the file names in a message.
const maxListed = 8

// names lists files for a message.
func (c *selection) names(indexes []int) string {
	var names []string
	for _, i := range indexes {
		names = append(names, c.source.Files[i].Name)
	}
	return list(names)
}

func list(names []string) string {
	if more := len(names) - maxListed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), more)
	}
	return strings.Join(names, ", ")
}

// isOnePackage reports whether all files have the same package name, and no two declare the same name.
func (c *selection) isOnePackage() bool {
	all := set{}
	for _, f := range c.files {
		if f.packageName != c.files[0].packageName || intersects(f.declared, all) {
			return false
		}
		for name, isDeclared := range f.declared {
			all[name] = isDeclared
		}
	}
	return true
}
