package history

import "github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"

type (
	// Step is one line of a trace.
	Step = traceview.Step
	// DeadEnd describes where the path of a Step ended.
	DeadEnd = traceview.DeadEnd
)

// The depths of steps.
const inTrail, inFunction = 1, 2
