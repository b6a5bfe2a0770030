package live

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// This file keeps the names of a simulation's UUIDs. A name becomes a Go variable when an input first uses it.

// initialNames returns the names of the failure's IDs, and those of Main that are still free.
func (c code) initialNames() *idnames.Table {
	names := idnames.New()
	if c.failure != nil {
		names = c.failure.names.Clone()
	}
	for _, n := range c.main.IDs {
		if _, taken := names.Lookup(n.Name); !taken {
			names.Suggest(n.UUID(), n.Name)
		}
	}
	for _, c := range syntax.Commands {
		names.Release(c.Name)
	}
	return names
}

// AcceptNames lets the short commands of a real cluster use the names that the panes show for its IDs.
func (r *Run) AcceptNames(names *idnames.Table) { r.sampled = names }

// expandSampled replaces the names of AcceptNames in a short command, and returns other inputs unchanged. It must
// precede the classification, because "query count id7115" has the form of the command line "query MODULE NAME".
func (r *Run) expandSampled(text string) string {
	if !r.connected() {
		return text
	}
	scope := r.Scope()
	expanded := r.sampled.Replace(text, func(name string, id uuid.UUID) string {
		if !scope.Connected && scope.Declares(name) { // the command expands to Go, so it can use that variable
			return name
		}
		return id.String()
	})
	if scope.Classify(expanded) != syntax.Short {
		return text
	}
	return expanded
}

// trackNames names the new IDs in an answer. The user's declarations take precedence over all other names.
func (p *process) trackNames(a *program.Answer) {
	if !p.o.Simulated {
		return
	}
	p.names.AddEntries(a.Entries)
	if a.Catalog == nil {
		return
	}
	for _, name := range a.Catalog.Declared {
		held, isID := a.Catalog.IDs[name]
		if id, named := p.names.Lookup(name); !isID || named && id != held {
			p.names.Release(name)
		}
		if isID {
			p.names.Suggest(held, name)
		}
	}
}

// declareNames declares a variable for each name of an ID in text that is not declared yet.
func (p *process) declareNames(ctx context.Context, text string) error {
	if p.realData { // the names belong to the simulation
		return nil
	}
	var declarations []string
	p.names.Replace(text, func(name string, id uuid.UUID) string {
		d := fmt.Sprintf("var %s = %s", name, cliargs.QualifyDSL(cliargs.UUIDLiteral(id), p.session.Declares))
		if !p.session.Declares(name) && !slices.Contains(declarations, d) {
			declarations = append(declarations, d)
		}
		return name
	})
	if len(declarations) == 0 {
		return nil
	}
	in := program.Input{Name: "names", Text: strings.Join(declarations, "\n"), Automatic: true}
	a, err := p.session.RunInput(ctx, in)
	if err == nil {
		p.track(a)
	}
	return err
}

// completeNames returns the undeclared names of IDs that start with prefix. Go's completion finds the declared ones.
func (p *process) completeNames(prefix string) (list []Completion) {
	for _, name := range p.names.Names() {
		if prefix != "" && strings.HasPrefix(name, prefix) && !p.session.Declares(name) && len(list) < maxExamples {
			list = append(list, Completion{Name: name, Shape: "UUIDValue"})
		}
	}
	return list
}
