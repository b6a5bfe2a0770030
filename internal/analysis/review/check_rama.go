package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
)

// DiffersFromRama is the code of the findings that come from reading the code, without a replay.
const DiffersFromRama = differs.Code

// differences returns advice about the modules and selects of Main that would behave differently on Rama.
func (p *Program) differences(d *definitions, calls []*call) (out []Finding) {
	var code []any
	for _, m := range d.modules {
		code = append(code, m)
	}
	for _, c := range calls {
		if state := d.pstates[c.object]; c.kind == selectCall && state != nil {
			code = append(code, differs.ClientRead{At: dataflow.Pos(c.at), Schema: state.Schema, Path: c.path.Nav()})
		}
	}
	o := differs.Options{IsLiteral: p.IsLiteral, Example: func(module, name string) []any {
		i := slices.IndexFunc(calls, func(c *call) bool { return !c.isSetup() && c.object == object{module, name} })
		if i < 0 {
			return nil
		}
		return calls[i].args
	}}
	if p.Compiled {
		o.IsLiteral = differs.IsCompiledLiteral
	}
	for _, w := range differs.Check(o, code...) {
		out = append(out, Finding{
			Code: DiffersFromRama, Level: Advice, At: w.At, Text: w.Text, Remedy: w.Remedy, Lesson: w.Lesson,
		})
	}
	return out
}
