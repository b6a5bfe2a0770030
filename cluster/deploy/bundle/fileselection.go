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

// LoadNeeded interprets the source, and returns the named module and the source to deploy. Unlike Load, it can omit
// files that the module does not need.
//
// A module may share package main with a command-line program whose imports the interpreter does not support. If
// loading the whole package fails, LoadNeeded retries with only the module's files, and prints a notice.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	c := newSelection(s, name[strings.LastIndex(name, ".")+1:])
	if c == nil {
		return nil, s, cmp.Or(s.checkCgo(), err)
	}
	// Also select the files whose variable initializers have side effects. Such an initializer may change state in the
	// standard library, and the module may rely on the change. Keep each file only if the selection still type-checks.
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
	source *Source
	files  []*fileSummary
	taken  []bool
	// The reasons field has a message for each file that was selected for the side effects of its variable
	// initializers. The message tells the user why the file is needed.
	reasons []string
}

// newSelection selects the files needed by the module in the named package variable. An empty name selects the files of
// all modules. The result is nil if the source is not a package main or does not define the module.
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

// take adds file i and its dependencies to the selection. Another file is a dependency if it declares a name that file
// i uses, or a method on a type from file i.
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

// takeEffects selects the files whose variable initializers may affect the module. An initializer qualifies if its
// value is discarded, as in "var _ = register()", or if it may modify a variable in a selected file.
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

// reaches returns the name of a variable in a selected file that some code may modify, or "" if there is none. The
// first argument lists the names that the code refers to. Their declarations are searched recursively.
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
