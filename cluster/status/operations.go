package status

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Describe returns a phrase that names an operation and who started it, such as "update Todo by alice". The module name
// may be empty.
func Describe(o meta.Operation, module string) string {
	if repair, node, ok := strings.Cut(o.What, " on node "); ok && strings.HasPrefix(repair, "replace the damaged ") {
		if module != "" {
			repair += " of " + module
		}
		// Omit o.By. For an automatic repair, it names the node that reported the damage, not a user.
		return repair + " on " + node + " (automatic)"
	}
	if module != "" && strings.Contains(o.What, " ") {
		module = "(" + module + ")"
	}
	return strings.TrimSpace(o.What+" "+module) + " by " + o.By
}
