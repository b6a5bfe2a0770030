package program

import (
	"context"
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// explainJob loads a program and prints what its definitions were compiled to: its result is a
// runResult.
func explainJob(ctx context.Context, req []byte, l *sandbox.Link) error {
	r, err := decode[runRequest](req)
	if err != nil {
		return err
	}
	checked, err := r.check(l, interp.CheckOptions{FuncSources: true})
	if checked == nil {
		return err
	}
	dataflow.NameFunc = func(fn any) string {
		name, at, ok := checked.NameOf(fn)
		if ok && name == "" {
			return "func@" + string(dataflow.Pos(at).WithoutColumn()) // the line is enough to find a literal
		}
		return name
	}
	var result runResult
	_, definitions := define(l, checked, r.Own, &result)
	result.Warnings = shortMistakes(runenv.Warnings())
	if len(result.Mistakes)+len(definitions) == 0 {
		result.Note = nothingToExplain
	}
	for i, d := range definitions {
		if i > 0 {
			fmt.Fprintln(l.Stdout())
		}
		fmt.Fprint(l.Stdout(), d.plan)
		if m, ok := d.value.(*engine.Module); ok {
			result.Overviews = append(result.Overviews, overview.Of(m))
		}
	}
	return sendResult(l, result)
}

const nothingToExplain = "Nothing to explain: the file defines no module, RamaFn or RamaOp at package level."

// definition is a module, RamaFn or RamaOp that has compiled.
type definition struct {
	value any // an *engine.Module or a *dataflow.Def
	plan  dataflow.Plan
}

// define loads a program and compiles its package-level definitions. It adds any mistakes to result.
func define(l *sandbox.Link, c *interp.Checked, own ownFiles, result *runResult) (*interp.Program, []definition) {
	var builders []func() (any, error)
	runenv.Set(runenv.Settings{Stdout: io.Discard, Record: runenv.Get().Record, Defined: func(build func() (any, error)) {
		builders = append(builders, build)
	}})
	p, err := load(l, c, sourceOf(c, own), io.Discard)
	if err != nil {
		result.Mistakes = mistakesOf(err)
	}
	var out []definition
	for _, build := range builders {
		d, err := compileDefinition(build)
		if err != nil {
			result.Mistakes = append(result.Mistakes, mistakesOf(err)...)
			continue
		}
		out = append(out, d)
	}
	shortMistakes(result.Mistakes)
	return p, out
}

func compileDefinition(build func() (any, error)) (d definition, err error) {
	if d.value, err = build(); err != nil {
		return d, err
	}
	switch v := d.value.(type) {
	case *engine.Module:
		d.plan, err = engine.Explain(v)
		err = runenv.Built(v, err)
	case *dataflow.Def:
		d.plan, err = v.Explain()
	}
	return d, err
}
