package dataflow

// An aggregator compiles its arguments into closures, which cannot be inspected. These types keep the original
// arguments for tools that print a program. See agg.Agg.Origin.

// TopOrigin is the configuration of aggs.TopMonotonic. ID and Sort may be nil.
type TopOrigin struct {
	N         int
	ID, Sort  Callee
	Ascending bool
}

// LimitOrigin records the arguments with which an aggs.Limit aggregator was created.
type LimitOrigin struct {
	N       int
	Reverse bool
}

// CustomOrigin records the arguments with which a user-defined combiner or accumulator was created.
type CustomOrigin struct {
	// Start is either a Const that holds the aggregator's initial value, or a function that returns that value.
	Start any
	Fn    Callee
}
