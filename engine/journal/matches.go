package journal

import "github.com/ramaworkshop/ramaworkshop/engine/path"

// Matches is what a path selects from one partition of a PState in a Fold.
type Matches struct {
	Module, PState string
	Task           int
	// Locations has, for each selected value that is stored in the partition, the keys, indexes and set elements that
	// lead to it. A computed value, such as the result of View, has the location of its input.
	Locations [][]any
	// Steps has the values that each navigator visited. The last step has the result.
	Steps []path.Step
	// Truncated is set if the path reached the limit on visited values.
	Truncated bool
	// Stale is set if the path has since been edited, and is not valid now.
	Stale bool
}
