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

// LoadNeeded is like Load, for a module that may share package main with a command. The command's files may import
// packages that modules cannot use. If the whole source does not load, LoadNeeded omits the files that the module
// does not need and prints a notice. It returns the source to deploy.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	c := newSelection(s, name[strings.LastIndex(name, ".")+1:])
	if c == nil {
		return nil, s, cmp.Or(s.checkCgo(), err)
	}
	// An initializer that calls a function of the package may change state in the standard library. Keep each file with
	// such an initializer, provided that the selected files still type-check.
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

// checkCgo returns an error if the source needs cgo. That error takes precedence, because the lack of cgo may be the
// cause of the source's other errors.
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
	// reasons has an explanation for each file that was selected only because of its initializers.
	reasons []string
}

// newSelection selects the files needed by the module in the named package variable. If the name is "", it selects the
// files that any module needs. It returns nil if the source is not a package main with such a module.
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

// take selects file i. It also selects the files that file i refers to, and the files that declare methods on its
// types.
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

// takeEffects selects the files whose initializers may affect the module. Such an initializer either exists only for
// its side effects, or may change a variable in the selected files.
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

// usesEffects reports whether an initializer names a function of the package that has side effects.
func (c *selection) usesEffects(in initializer) bool {
	return slices.ContainsFunc(c.files, func(f *fileSummary) bool {
		return slices.ContainsFunc(in.refers, func(name string) bool { return f.effects[name] })
	})
}

// reaches follows the given references transitively. It returns the name of a variable in the selected files that the
// referenced code may change, or "" if there is none.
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
