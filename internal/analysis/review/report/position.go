package report

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

// A macro is a Go function that returns statements, so all of its expansions have the same positions. Replays
// distinguish them by adding the caller to the position, as in "main.go:12:3 via main.go:40:3".
const Via = history.Via

// SplitCaller splits a position into that of a macro's statement and that of its caller, which may be "".
func SplitCaller(at string) (statement, caller string) {
	statement, caller, _ = strings.Cut(at, Via)
	return statement, caller
}

// SameMacro reports whether two different positions are expansions of one statement.
func SameMacro(a, b string) bool {
	x, _ := SplitCaller(a)
	y, _ := SplitCaller(b)
	return x == y && a != b
}

// AtCaller moves a finding about a shared macro to the macro's caller.
func (f Finding) AtCaller() Finding {
	if statement, caller := SplitCaller(f.At); caller != "" {
		f.At, f.Macro = caller, statement
		f.Text += fmt.Sprintf(" The statement is at %s, which has several callers.", LineOf(statement))
	}
	return f
}

// LineOf removes the columns from a position.
func LineOf(at string) string {
	if statement, caller := SplitCaller(at); caller != "" {
		return LineOf(statement) + Via + LineOf(caller)
	}
	return string(dataflow.Pos(at).WithoutColumn())
}
