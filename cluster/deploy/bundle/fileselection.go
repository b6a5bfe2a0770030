package bundle

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// LoadNeeded interprets the source, and returns the named module and the source to deploy.
//
// It first tries the whole package. That can fail if the package also holds a command-line program, whose imports the
// interpreter may not support. LoadNeeded then retries without the files of that program, and prints a notice.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	c := newSelection(s, name[strings.LastIndex(name, ".")+1:])
	if c == nil {
		return nil, s, cmp.Or(s.checkCgo(), err)
	}
	// Select the files that "run" uses, unless one that the module does not need has an error.
	program, candidate := &Source{Files: s.Files}, c.clone()
	program.OmitFrontEnd(false, nil)
	for i, f := range s.Files {
		candidate.selected[i] = c.selected[i] || slices.Contains(program.Files, f)
	}
	c.adoptIfValid(candidate)
	// Also select files whose variable initializers have side effects, because the module may rely on those effects.
	// Skip any file that would cause a type error.
	for i, f := range c.files {
		if !c.selected[i] && slices.ContainsFunc(f.initializers, c.hasSideEffects) {
			candidate := c.clone()
			candidate.add(i, "it has an initializer with side effects")
			candidate.addSideEffects()
			c.adoptIfValid(candidate)
		}
	}
	subset, omitted := c.split()
	if err := subset.checkCgo(); err != nil {
		return nil, subset, err
	}
	switch m, err = subset.Load(name, stdout); {
	case err == nil:
		fmt.Fprintf(stdout, "Omitting these files of package %s because the module does not need them: %s.\n",
			c.files[0].packageName, strings.Join(omitted, ", "))
	case errors.As(err, new(Problems)) && c.reasons != nil:
		err = fmt.Errorf("%w\n%s\nIf only the command needs such an initializer, move it into func main", err,
			strings.Join(c.reasons, "\n"))
	}
	return m, subset, err
}

// checkCgo returns an error if the source needs cgo, which the interpreter does not support. Callers report this error
// instead of the type errors that an import of "C" may cause.
func (s *Source) checkCgo() error {
	names := s.cgoFiles()
	if names == nil {
		return nil
	}
	return fmt.Errorf(`the interpreter does not support cgo, but these files of the module import "C": %s. To compile `+
		"them, set CGO_ENABLED=1 and add --native. To omit them from a directory, set CGO_ENABLED=0",
		strings.Join(names, ", "))
}

// selection is the subset of the files in a package that a module needs.
type selection struct {
	source   *Source
	files    []*fileSummary
	selected []bool
	// why completes the sentence "The file is selected because", by the file's index.
	why map[int]string
	// Some files are selected only because they contain a variable initializer with side effects. For each such file,
	// reasons holds a message that explains this to the user.
	reasons []string
}

// newSelection selects the source files needed by the module in the named Go variable. An empty name means all modules.
//
// It returns nil if s has syntax errors or several package names, or does not define the module.
func newSelection(s *Source, variable string) *selection {
	c := summarize(s, variable)
	isInvalid := func(f *fileSummary) bool { return f.hasSyntaxError || f.packageName != c.files[0].packageName }
	if slices.ContainsFunc(c.files, isInvalid) ||
		!slices.ContainsFunc(c.files, func(f *fileSummary) bool { return f.mayDefineModule }) {
		return nil
	}
	c.addModules()
	return c
}

func (c *selection) clone() *selection {
	return &selection{source: c.source, files: c.files, selected: slices.Clone(c.selected), why: c.why}
}

// adoptIfValid selects the files of candidate if the interpreter accepts them.
func (c *selection) adoptIfValid(candidate *selection) {
	subset, _ := candidate.split()
	if _, err := subset.check(); err == nil {
		c.selected = candidate.selected
	}
}

// addModules selects the files that define the modules, and those whose initialization may affect them.
func (c *selection) addModules() {
	for i, f := range c.files {
		if f.mayDefineModule {
			c.add(i, "it defines a module")
		} else if f.hasInit {
			c.add(i, "it has an init function")
		}
	}
	c.addSideEffects()
}

// add selects file i and, recursively, the files that it depends on. Selecting a type also selects the files that
// declare the type's methods.
func (c *selection) add(i int, why string) {
	if c.selected[i] {
		return
	}
	c.selected[i], c.why[i] = true, why
	for j, other := range c.files {
		if need := c.files[i].dependency(other); need != "" {
			c.add(j, c.source.Files[i].Name+" "+need)
		}
	}
}

// addSideEffects selects the files whose variable initializers may affect the module. An initializer counts if it:
//   - exists only for its side effects, as in "var _ = register()", or
//   - may modify a variable in a file that is already selected.
func (c *selection) addSideEffects() {
	for i, f := range c.files {
		for _, in := range f.initializers {
			if c.selected[i] {
				break
			}
			reason := "a variable named _ is initialized only for its side effects"
			if !in.isBlank {
				changed := c.modifiedVar(in.refs, set{})
				if changed == "" {
					continue
				}
				reason = fmt.Sprintf("the initializer of %s may change %s", in.variable, changed)
			}
			c.reasons = append(c.reasons,
				fmt.Sprintf("%s is part of the module because %s.", c.source.Files[i].Name, reason))
			c.add(i, reason)
			c.addSideEffects()
		}
	}
}

// hasSideEffects reports whether a variable initializer refers to a package-level function that has side effects.
func (c *selection) hasSideEffects(in initializer) bool {
	return slices.ContainsFunc(c.files, func(f *fileSummary) bool {
		return slices.ContainsFunc(in.refs, func(name string) bool { return f.impureFuncs[name] })
	})
}

// modifiedVar looks for a variable in the selected files that an initializer may modify, directly or through calls. The
// search starts from refs, the names that the initializer uses. The result is the variable's name, or "".
func (c *selection) modifiedVar(refs []string, seen set) string {
	for _, name := range refs {
		if seen[name] {
			continue
		}
		seen[name] = true
		for i, f := range c.files {
			if c.selected[i] && f.mutatingRefs[name] {
				return strings.TrimPrefix(name, assignPrefix)
			}
			if changed := c.modifiedVar(f.refs[name], seen); changed != "" {
				return changed
			}
		}
	}
	return ""
}

// split returns the selected files, and the names of the others.
func (c *selection) split() (subset *Source, omitted []string) {
	subset = &Source{Configure: c.source.Configure, Warn: c.source.Warn}
	for i, f := range c.source.Files {
		if c.selected[i] {
			subset.Files = append(subset.Files, f)
		} else {
			omitted = append(omitted, f.Name)
		}
	}
	return subset, omitted
}

type set map[string]bool

func intersects(a, b set) bool {
	for name, in := range a {
		if in && b[name] {
			return true
		}
	}
	return false
}
