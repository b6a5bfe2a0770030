package brief

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Contains reports whether v equals one of the parts, or has one as a field, a key or an element, at any depth.
func Contains(v any, parts ...any) bool {
	if slices.ContainsFunc(parts, func(part any) bool { return value.Equal(v, part) }) {
		return true
	}
	for child := range value.Children(v) {
		if Contains(child, parts...) {
			return true
		}
	}
	return false
}
