package bundle

import (
	"cmp"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// LoadNeeded interprets the source, and returns the named module and the source to deploy.
//
// It first tries the whole package. That can fail if the package also holds a command-line program, whose imports the
// interpreter may not support. LoadNeeded then retries with only the files that the module needs, and prints a notice.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	c := newSelection(s, name[strings.LastIndex(name, ".")+1:])
	if c == nil {
		return nil, s, cmp.Or(s.checkCgo(), err)
	}
	// Even a file that the module never refers to can affect it, if one of the file's variable initializers has a side
	// effect. Include each such file, unless doing so causes a type error.
	for i, f := range c.files {
		if !c.selected[i] && slices.ContainsFunc(f.initializers, c.hasSideEffects) {
			candidate := &selection{source: s, files: c.files, selected: slices.Clone(c.selected)}
			candidate.add(i)
			candidate.addSideEffects()
			subset, _ := candidate.split()
			if _, err := subset.check(); err == nil {
				c.selected = candidate.selected
			}
		}
	}
	subset, omitted := c.split()
	if err := subset.checkCgo(); err != nil {
		return nil, subset, err
	}
	switch m, err = subset.Load(name, stdout); {
	case err == nil:
		fmt.Fprintf(stdout, "Omitting these files of package main because the module does not need them: "+
			"%s.\n", strings.Join(omitted, ", "))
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

// selection is the subset of the files in package main that a module needs.
type selection struct {
	source   *Source
	files    []*fileSummary
	selected []bool
	// Some files are selected only because they contain a variable initializer with side effects. For each such file,
	// reasons holds a message that explains this to the user.
	reasons []string
}

// newSelection selects the source files that a module needs. The variable argument names the Go variable that holds the
// module; "" means all modules. The result is nil if the source is not package main, or does not define the module.
func newSelection(s *Source, variable string) *selection {
	c := &selection{source: s, selected: make([]bool, len(s.Files))}
	for _, f := range s.Files {
		parsed, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, 0)
		if err != nil || parsed.Name.Name != "main" {
			return nil
		}
		c.files = append(c.files, summarizeFile(parsed, variable))
	}
	if !slices.ContainsFunc(c.files, func(f *fileSummary) bool { return f.mayDefineModule }) {
		return nil
	}
	for i, f := range c.files {
		if f.mayDefineModule || f.hasInit {
			c.add(i)
		}
	}
	c.addSideEffects()
	return c
}

// add selects file i and the files that it needs. File i needs another file if that file declares a name used in i, or
// a method on a type from i.
func (c *selection) add(i int) {
	if c.selected[i] {
		return
	}
	c.selected[i] = true
	for j, other := range c.files {
		if intersects(c.files[i].used, other.declared) || intersects(c.files[i].declared, other.receiverTypes) {
			c.add(j)
		}
	}
}

// addSideEffects adds the files that the module may need only for the side effects of a variable initializer. There are
// two cases: the initializer's value is discarded, as in "var _ = register()", or the initializer may change a variable
// in one of the module's files.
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
			c.add(i)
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

// modifiedVar returns the name of a variable that some code may modify, or "" if there is none. refs lists the names
// that the code uses, and function calls are followed. Only variables in the files selected for the module count.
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
	subset = &Source{Configure: c.source.Configure}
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
	for name := range a {
		if b[name] {
			return true
		}
	}
	return false
}
