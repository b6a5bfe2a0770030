package overview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Flows is a short form of the diagram, with a list of stages for each group, such as "*commands (by bike)",
// "stream locks" and "$$bikes, $$rides".
func Flows(m *engine.Module) (flows [][]string) {
	labels := map[string]string{}
	for _, d := range m.Depots {
		labels[d.Name] = partitioning(d)
	}
	for _, g := range Of(m).Groups {
		var depots, appended, pstates, queries []string
		for _, name := range g.Depots {
			depots = append(depots, name+labels[name])
		}
		for _, name := range g.Outputs { // the PStates come last, next to the queries that read them
			if isPState(name) {
				pstates = append(pstates, name)
			} else {
				appended = append(appended, name)
			}
		}
		for _, name := range g.Queries {
			queries = append(queries, "query "+name)
		}
		stages := []string{
			strings.Join(depots, ", "), strings.TrimSpace(g.Kind + " " + g.Name),
			strings.Join(append(appended, pstates...), ", "), strings.Join(queries, ", "),
		}
		flows = append(flows, slices.DeleteFunc(stages, func(stage string) bool { return stage == "" }))
	}
	return flows
}

// partitioning returns the label that follows the name of a depot.
func partitioning(d engine.Depot) string {
	switch {
	case d.Every > 0:
		return fmt.Sprintf(" (every %s)", d.Every)
	case d.Global:
		return " (global)"
	case d.Disallow:
		return ""
	case d.Field != "":
		return " (by " + d.Field + ")"
	case d.Partition == nil:
		return " (random)"
	}
	return " (by a function)"
}
