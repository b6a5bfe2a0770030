package live

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
)

// This file handles the functions of a brief, whose calls take the place of appends.

// failedCalls returns the run that led to a failed check of a brief.
func failedCalls(v *exercises.Verdict, c grade.Check) *Failure {
	l := v.Labels
	f := &Failure{what: theFailedCheck, finding: c.Finding, calls: l.Inputs}
	f.interrupts, f.untested = l.Interrupts, l.Obstacle
	f.entries = v.Journal[:min(l.Failed[c.Name], len(v.Journal))]
	f.names = idnames.New(f.entries)
	if i := slices.IndexFunc(f.entries, lacksCommand); i >= 0 {
		f.untested = fmt.Sprintf(faultObstacle, f.entries[i].Text)
	} else if l.InMemory && f.untested == "" {
		f.untested = memoryObstacle
	} else if hasFaultInTick(f.entries) && f.untested == "" {
		f.untested = "its fault interrupted the work of a tick"
	}
	if f.untested == "" { // otherwise, another result may be correct here
		f.read = read{got: c.Got, want: c.Want, certain: true, isCall: true}
	}
	return f
}

// hasFaultInTick reports whether a fault follows a tick, with no append of a client in between. The prompt can inject a
// fault only before a call.
func hasFaultInTick(entries []*journal.Entry) bool {
	inTick := false
	for _, e := range entries {
		switch {
		case isFault(e) && inTick:
			return true
		case e.Kind == journal.Append && e.Cause == 0:
			inTick = e.Why == journal.WhyTick
		}
	}
	return false
}

// exampleCalls returns a call of each exported function that takes a context and a cluster, in the order of the source.
func exampleCalls(files []exercises.File) (calls []string) {
	for _, file := range files {
		tree, _ := parser.ParseFile(token.NewFileSet(), file.Name, file.Text, 0) // loading the file reports its errors
		for _, d := range tree.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv != nil || !f.Name.IsExported() {
				continue
			}
			if args := exampleArguments(f.Type.Params); strings.HasPrefix(args, "ctx, c") {
				calls = append(calls, f.Name.Name+"("+args+")")
			}
		}
	}
	return calls
}

// exampleArguments passes each string parameter its own name.
func exampleArguments(parameters *ast.FieldList) string {
	var args []string
	for _, field := range parameters.List {
		for _, name := range field.Names {
			switch t := types.ExprString(field.Type); t {
			case "context.Context":
				args = append(args, "ctx")
			case "*Cluster", "*rama.Cluster":
				args = append(args, "c")
			case "string":
				args = append(args, strconv.Quote(name.Name))
			case "int", "int64", "float64":
				args = append(args, "1")
			default:
				args = append(args, "*new("+t+")")
			}
		}
	}
	return strings.Join(args, ", ")
}

// isCall reports whether an input starts with a call of one of the brief's functions.
func (p *process) isCall(in *input) bool {
	name, _, found := strings.Cut(in.text, "(")
	return found && slices.ContainsFunc(p.calls, func(call string) bool { return strings.HasPrefix(call, name+"(") })
}

// summarizeCall says what a call that has returned no error did.
func (p *process) summarizeCall(entries []*journal.Entry) {
	if p.current.value == "" {
		p.showText(Result, "no error")
	}
	if p.current.appended {
		p.summarizeAppend(entries)
	}
}
