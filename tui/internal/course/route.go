package course

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// DescribeRoute describes a route through the course in one sentence.
func DescribeRoute(r *lessons.Route) string {
	return fmt.Sprintf("Route %s: %s (estimated time: %s).", r.ID, r.Title, lessons.FormatMinutes(r.Minutes()))
}
