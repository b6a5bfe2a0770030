package clustercmd

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// A Visit is an append or a select that has run, for the panes to follow.
type Visit struct {
	IsAppend       bool
	Module, Object string
	// Keys has the literal keys with which the path of a select starts, as they were typed.
	Keys []string
	// PKey is the key that chooses the task, or "".
	PKey string
}

// TakeVisit returns the latest visit since the previous call, or nil.
func (r *Runner) TakeVisit() *Visit { return r.visit.Swap(nil) }

var (
	keyNavigator = regexp.MustCompile(`(?s)^(?:Key|Must)\((.*)\)$`)
	// hasCall matches an expression with a parenthesis outside of its strings.
	hasCall = regexp.MustCompile(`^(?:[^"(]|"(?:\\.|[^"\\])*")*\(`)
)

// noteVisit records a command line, if it is an append or a select. It does not evaluate the path, because the user's
// code runs only in child processes.
func (r *Runner) noteVisit(in Invocation) {
	visits := in.runs("append") || in.runs("select")
	if !visits || len(in.Operands) < 3 || in.target() != (Target{}) {
		return
	}
	v := &Visit{IsAppend: in.runs("append"), Module: in.Operands[0], PKey: in.Flags["pkey"]}
	v.Object = "$$" + strings.TrimPrefix(in.Operands[1], "$$")
	defer r.visit.Store(v)
	for _, navigator := range syntax.SplitValues(in.Operands[2]) {
		m := keyNavigator.FindStringSubmatch(navigator)
		if m == nil {
			return
		}
		for _, key := range syntax.SplitValues(m[1]) {
			if hasCall.MatchString(key) {
				return
			}
			v.Keys, v.PKey = append(v.Keys, key), cmp.Or(v.PKey, key)
		}
	}
}
