package batch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

//go:generate go test -tags medium -vet=off . -run Plan -rewrite

// TestPlans runs the scripts in testdata.
//
// The command "plan" prints a block's plan or errors. The command "run tasks=N" executes the block. It prints the
// values that the block passed to the test operation see(), and the number of rows sent to tasks.
func TestPlans(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			p := parse(d.Input)
			n := 4
			d.MaybeScanArgs(t, "tasks", &n)
			plan, mistakes := New(Block{At: "0", Body: p.body, Alone: d.HasArg("alone"), Outer: outerVars(t, d)})
			var b strings.Builder
			for _, m := range mistakes {
				fmt.Fprintln(&b, formatMistake(m))
			}
			if len(mistakes) > 0 {
				return b.String()
			}
			if d.Cmd == "plan" {
				return plan.String()
			}
			ts, err := run(p, plan, n, 1)
			if err != nil {
				return err.Error()
			}
			fmt.Fprintf(&b, "%s\n%d rows went to a task\n", strings.Join(ts.seen, "\n"), ts.sent)
			return b.String()
		})
	})
}

func outerVars(t *testing.T, d *datadriven.TestData) []string {
	var vars []string
	for _, a := range d.CmdArgs {
		if a.Key == "outer" {
			vars = a.Vals
		}
	}
	return vars
}

func formatMistake(m Mistake) string {
	text := m.At + ": "
	if m.Var != "" {
		text += m.Var + " is not bound here"
		if m.Text != "" {
			text += ": "
		} else if m.Nearest != "" {
			text += "; did you mean " + m.Nearest + "?"
		}
	}
	return text + m.Text
}
