package grade

import (
	"fmt"
	"slices"
)

// sprintf formats a finding. It prints a missing value as nil, as the rest of the workshop does, rather than as <nil>.
func sprintf(format string, args ...any) string {
	if !slices.Contains(args, nil) {
		return fmt.Sprintf(format, args...)
	}
	shown := slices.Clone(args)
	for i, arg := range shown {
		if arg == nil {
			shown[i] = verbatim("nil")
		}
	}
	return fmt.Sprintf(format, shown...)
}

// verbatim is a string that fmt prints unchanged with every verb except %T.
type verbatim string

// Format implements fmt.Formatter.
func (m verbatim) Format(f fmt.State, _ rune) { fmt.Fprint(f, string(m)) }
