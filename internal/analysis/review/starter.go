package review

import (
	"cmp"
	"fmt"
	"go/token"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
)

const starter = `%s
A review replays the calls that Main makes. Start from this one:

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, %s, Launch{Tasks: 4}); err != nil {
		return err
	}
	if _, err := c.Depot(%[3]q, %[4]q).Append(ctx, %[5]s); err != nil {
		return err
	}
	v, err := c.PState(%[3]q, %[6]q).Select(ctx, Key("a"))
	fmt.Println(v)
	return err
}`

// nothingToReview returns the advice for a program that appends no records. It includes a Main for the first of the
// program's modules.
func (p *Program) nothingToReview(modules []*engine.Module) Gap {
	reason := "Main appends no records."
	if p.Main == nil {
		reason = "The program has no Main."
	} else if len(modules) == 0 {
		reason = "Main launches no module."
	}
	if len(modules) == 0 && p.Modules != nil {
		modules = p.Modules()
	}
	m := &engine.Module{Name: "MyModule"}
	if len(modules) > 0 {
		m = modules[0]
	} else {
		reason += ` To get an example module, run "ramaworkshop new DIR".`
	}
	var depot, pstate, record string
	for _, t := range replay.Topologies(m) {
		for _, p := range t.PStates {
			if !p.Private {
				pstate = cmp.Or(pstate, p.Name)
			}
		}
		for _, s := range t.Sources {
			for _, d := range m.Depots {
				if d.Name == s.Depot && d.Every == 0 && !d.Disallow && depot == "" {
					depot, record = d.Name, sampleRecord(s)
				}
			}
		}
	}
	variable := m.Name
	if !token.IsIdentifier(variable) {
		variable = "MyModule"
	}
	return Gap{At: string(m.At), Text: fmt.Sprintf(starter, reason, variable, m.Name, cmp.Or(depot, "*depot"),
		cmp.Or(record, `"a"`),
		cmp.Or(pstate, "$$pstate"))}
}

// sampleRecord returns a map literal with the keys that a source takes from its records, or "".
func sampleRecord(s engine.Source) string {
	keys := s.In.Keys
	for _, call := range replay.CodeOf(s.Body).Calls {
		if f, ok := call.Op.(dataflow.Frag); ok && f.Var == s.In.Var && len(call.Outs) > 0 {
			keys = call.Outs[0].Keys
		}
	}
	if len(keys) == 0 {
		return ""
	}
	var parts []string
	for _, k := range keys {
		parts = append(parts, fields.Show(k.Key)+`: "a"`)
	}
	return "M{" + strings.Join(parts, ", ") + "}"
}
