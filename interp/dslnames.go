package interp

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// DSLNames returns the sorted names that a file gains by dot-importing the DSL.
func DSLNames() []string { return slices.Sorted(maps.Keys(symbols.Lookup(DSL).Values())) }
