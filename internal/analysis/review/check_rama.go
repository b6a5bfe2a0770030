package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
)

// differences returns advice about the modules and selects of Main that would behave differently on Rama.
func (p *Program) differences(d *replay.Definitions, calls []*replay.Call) (out []Finding) {
	var code []any
	for _, m := range d.Modules {
		code = append(code, m)
	}
	for _, c := range calls {
		if state := d.PStates[c.Object]; c.Kind == replay.SelectCall && state != nil {
			code = append(code, differs.ClientRead{
				At: dataflow.Pos(c.At), Schema: state.Schema, Path: c.Path.Nav(), Proxy: c.Proxy,
			})
		}
	}
	o := differs.Options{IsLiteral: p.IsLiteral, Example: func(module, name string) []any {
		i := slices.IndexFunc(calls, func(c *replay.Call) bool {
			return !c.IsSetup() && c.Object == replay.Object{Module: module, Name: name}
		})
		if i < 0 {
			return nil
		}
		return calls[i].Args
	}}
	if p.Compiled {
		o.IsLiteral = differs.IsCompiledLiteral
	}
	for _, w := range differs.Check(o, code...) {
		out = append(out, Finding{
			Code: report.DiffersFromRama, Level: Advice, At: w.At, Text: w.Text, Remedy: w.Remedy, Lesson: w.Lesson,
		})
	}
	return out
}
