package exercises

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// checkCounts has a line for each built-in exercise that needs no cluster: its ID, and the number of checks that its
// solution passes. "go generate ./program" writes it.
//
//go:embed checkcounts.txt
var checkCounts string

func (e *Exercise) solutionChecks() (n int) {
	if !e.ThirdParty {
		_, rest, _ := strings.Cut("\n"+checkCounts, "\n"+e.ID+" ")
		_, _ = fmt.Sscan(rest, &n) // 0 without a line
	}
	return n
}

// Outlook returns a sentence about the checks that have not run because of a failure, or "".
func (v *Verdict) Outlook() string {
	compiles := !slices.ContainsFunc(v.Checks, func(c grade.Check) bool { return c.Code == "compile" })
	switch {
	case v.Status != grade.NotYet || !compiles:
	case v.SolutionChecks == 0:
		return "More checks may follow once nothing fails."
	case len(v.Checks) < v.SolutionChecks:
		return "More checks follow once nothing fails."
	}
	return ""
}
