package program

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/program/internal/clojure"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

// differences returns the places at which definitions would behave differently on Rama.
func differences(c *interp.Checked, definitions []definition) []differs.Warning {
	var values []any
	for _, d := range definitions {
		values = append(values, d.value)
	}
	return differs.Check(differs.Options{IsLiteral: c.Source().IsLiteral}, values...)
}

// proxyDifferences describes the proxies of Main that would behave differently on Rama. An export does not translate
// proxies, so the positions refer to the Go source.
func proxyDifferences(r *clojure.Recording) (out []string) {
	var proxies []any
	schemas := map[[2]string]*pstate.Schema{} // by module and name, as of the latest launch or update
	for _, c := range slices.Concat(r.Clusters...) {
		if m := c.Definition; m != nil {
			for _, t := range slices.Concat(m.Streams, m.Microbatches) {
				for _, p := range t.PStates {
					schemas[[2]string{m.Name, p.Name}] = p.Schema
				}
			}
		}
		if c.Kind == scenario.Proxy {
			proxies = append(proxies, differs.ClientRead{
				At: dataflow.Pos(c.At), Schema: schemas[[2]string{c.Module, c.Object}], Path: c.Path.Nav(), Proxy: true,
			})
		}
	}
	for _, w := range differs.Check(differs.Options{}, proxies...) {
		out = append(out, w.At+": "+w.Message())
	}
	return out
}
