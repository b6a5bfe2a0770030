package grade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// maxQuotedWidth limits a value in a finding, so that the sentence after a huge one is not cut off.
const maxQuotedWidth = 2000

// sprintf formats a finding. It prints a missing value as nil, as the rest of the workshop does, rather than as <nil>.
// Records and collections are spelled as in the panes.
func sprintf(format string, args ...any) string {
	shown := slices.Clone(args)
	for i, arg := range shown {
		if arg == nil {
			shown[i] = verbatim("nil")
		} else if !brief.IsLeaf(arg) && !strings.Contains(format, "%T") {
			shown[i] = verbatim(brief.Value(arg, maxQuotedWidth))
		}
	}
	return fmt.Sprintf(format, shown...)
}

// verbatim is a string that fmt prints unchanged with every verb except %T.
type verbatim string

// Format implements fmt.Formatter.
func (m verbatim) Format(f fmt.State, _ rune) { fmt.Fprint(f, string(m)) }
