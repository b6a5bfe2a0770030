package rama

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// hindered returns a diagnostic for each topology that is currently failing. The diagnostic points to the failing
// statement.
func hindered(c *engine.Cluster, timeout time.Duration) []dataflow.Mistake {
	var out []dataflow.Mistake
	for _, h := range c.Hindered(timeout) {
		pending := ""
		switch {
		case h.Records == 1:
			pending = " (1 record pending)"
		case h.Records > 1:
			pending = fmt.Sprintf(" (%d records pending)", h.Records)
		}
		out = append(out, dataflow.Mistake{
			At: h.Why.At, Text: fmt.Sprintf("topology %s is failing%s: %s", h.Topology, pending, h.Why.Text),
		})
	}
	return out
}
