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

// LoadNeeded is like Load, but also handles a package main that contains both a module and a command-line program. The
// program's files may import packages that modules cannot use. If the whole package fails to load, LoadNeeded retries
// with only the files that the module needs, and prints a notice. It returns the module and the source to deploy.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	c := newSelection(s, name[strings.LastIndex(name, ".")+1:])
	if c == nil {
		return nil, s, cmp.Or(s.checkCgo(), err)
	}
	// Also select each file in which a variable initializer calls a function with side effects, because the call may
	// change standard library state that the module relies on. Skip the file if adding it causes type errors.
	for i, f := range c.files {
		if !c.taken[i] && slices.ContainsFunc(f.initializers, c.usesEffects) {
			more := &selection{source: s, files: c.files, taken: slices.Clone(c.taken)}
			more.take(i)
			more.takeEffects()
			less, _ := more.split()
			if _, err := less.check(); err == nil {
				c.taken = more.taken
			}
		}
	}
	less, without := c.split()
	if err := less.checkCgo(); err != nil {
		return nil, less, err
	}
	switch m, err = less.Load(name, stdout); {
	case err == nil:
		fmt.Fprintf(stdout, "Omitting these files of package main because the module does not need them: "+
			"%s.\n", strings.Join(without, ", "))
	case errors.As(err, new(Problems)) && c.reasons != nil:
		err = fmt.Errorf("%w\n%s\nIf only the command needs such an initializer, move it into func main", err,
			strings.Join(c.reasons, "\n"))
	}
	return m, less, err
}

// checkCgo returns an error if the source needs cgo. Callers report this error instead of any type errors, which may be
// caused by the lack of cgo.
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
	source *Source
	files  []*fileSummary
	taken  []bool
	// The reasons field holds messages for the user. Each explains why a file was selected because of a variable
	// initializer.
	reasons []string
}

// newSelection selects the files that a module needs. The module is identified by the name of its package variable, and
// "" means all modules. The result is nil if the source is not a package main or does not define that module.
func newSelection(s *Source, variable string) *selection {
	c := &selection{source: s, taken: make([]bool, len(s.Files))}
	for _, f := range s.Files {
		parsed, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, 0)
		if err != nil || parsed.Name.Name != "main" {
			return nil
		}
		c.files = append(c.files, summarizeFile(parsed, variable))
	}
	if !slices.ContainsFunc(c.files, func(f *fileSummary) bool { return f.module }) {
		return nil
	}
	for i, f := range c.files {
		if f.module || f.hasInit {
			c.take(i)
		}
	}
	c.takeEffects()
	return c
}

// take adds file i to the selection, together with its dependencies: the files that declare the names it uses, and the
// files that declare methods on its types.
func (c *selection) take(i int) {
	if c.taken[i] {
		return
	}
	c.taken[i] = true
	for j, other := range c.files {
		if intersects(c.files[i].uses, other.names) || intersects(c.files[i].names, other.receiverTypes) {
			c.take(j)
		}
	}
}

// takeEffects adds files to the selection if their variable initializers may affect the module. This applies to an
// initializer such as "var _ = register()", and to one that may modify a variable in an already selected file.
func (c *selection) takeEffects() {
	for i, f := range c.files {
		for _, in := range f.initializers {
			if c.taken[i] {
				break
			}
			why := "a variable named _ is initialized only for its side effects"
			if !in.discarded {
				changed := c.reaches(in.refers, set{})
				if changed == "" {
					continue
				}
				why = fmt.Sprintf("the initializer of %s may change %s", in.variable, changed)
			}
			c.reasons = append(c.reasons, fmt.Sprintf("%s is part of the module because %s.", c.source.Files[i].Name, why))
			c.take(i)
			c.takeEffects()
		}
	}
}

// usesEffects reports whether a variable initializer refers to a package-level function that has side effects.
func (c *selection) usesEffects(in initializer) bool {
	return slices.ContainsFunc(c.files, func(f *fileSummary) bool {
		return slices.ContainsFunc(in.refers, func(name string) bool { return f.effects[name] })
	})
}

// reaches determines whether code that uses the given names may modify a variable in the selected files, directly or
// indirectly. It returns that variable's name, or "" if there is none.
func (c *selection) reaches(refers []string, seen set) string {
	for _, name := range refers {
		if seen[name] {
			continue
		}
		seen[name] = true
		for i, f := range c.files {
			if c.taken[i] && f.state[name] {
				return strings.TrimPrefix(name, assigned)
			}
			if changed := c.reaches(f.refers[name], seen); changed != "" {
				return changed
			}
		}
	}
	return ""
}

// split returns the selected files, and the names of the others.
func (c *selection) split() (less *Source, without []string) {
	less = &Source{Configure: c.source.Configure}
	for i, f := range c.source.Files {
		if c.taken[i] {
			less.Files = append(less.Files, f)
		} else {
			without = append(without, f.Name)
		}
	}
	return less, without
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
