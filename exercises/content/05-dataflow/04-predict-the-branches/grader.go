//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	ctx := t.Context()
	t.Quiet()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, Programs, Launch{Tasks: 1}))
	for _, p := range []printing{programA, programB, programC, programD, programE} {
		gradePrinting(t, p, hints, func() error {
			for _, r := range Records[p.depot] {
				if _, err := c.Depot("Programs", p.depot).Append(ctx, r); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

var hints = printingHints{
	changed: "the program or its records were changed. Restore them",
	order:   ". The records are processed in order, and each one finishes before the next one starts.",
	few:     "Which record comes next, and which branch does it take?",
	many:    "Is there a record that never reaches the print statement?",
	another: "Which branch does this record take, and what is the value of each variable after the conditional?",
}

var programA = printing{
	depot:     "*a",
	original:  []string{"5 is small", "found a large one", "50 is small"},
	predicted: PrintsA,
	mistakes: []mispredicted{
		{[]string{"5 is small", "found a large one", "50 is large"}, "rebound-in-one-branch",
			"*size is rebound inside the If, but the new value is visible after the If only when every branch rebinds the " +
				"variable. This If has no Else, so *size is not rebound when the condition is false. After the If, *size " +
				"therefore always has its original value."},
		{[]string{"5 is small", "found a small one", "50 is small"}, "rebound-inside",
			"*size has its original value after the If. Inside the If, the statements after the Let see the new value."},
		{[]string{"5 is small", "found a large one"}, "goes-on-behind",
			"The statements after an If run regardless of which branch was taken."},
		{[]string{"found a large one", "50 is small"}, "goes-on-without-else",
			"An If without an Else does not stop execution. When its condition is false, only its body is skipped."},
	},
}

var programB = printing{
	depot:     "*b",
	original:  []string{"5 is cheap", "50 is fair"},
	predicted: PrintsB,
	mistakes: []mispredicted{
		{[]string{"5 is cheap", "50 is fair", "500 is nil"}, "no-case-no-line",
			"No Case matches 500 and there is no Default, so the statements after the Cond do not run. If they ran, *word " +
				"would have no value. Unlike an If, a Cond stops execution when no condition is true. An empty Default would " +
				"let execution continue."},
		{[]string{"5 is cheap", "50 is fair", "500 is fair"}, "last-case-is-no-default",
			"The last Case also has a condition, and 500 is not less than 100. Only a Default matches all remaining values."},
		{[]string{"5 is cheap", "5 is fair", "50 is fair"}, "first-case-only",
			"5 is also less than 100, but a Cond runs only the first Case whose condition is true."},
	},
}

var programC = printing{
	depot:     "*c",
	original:  []string{"ada x y", "bob x nil", "nil x y"},
	predicted: PrintsC,
	mistakes: []mispredicted{
		{[]string{"ada x y", "bob x", "x y"}, "nil-is-printed",
			"A missing key or element binds the variable to nil, which is printed like any other value."},
		{[]string{"ada x y"}, "missing-stops-nothing",
			"A missing key or element is not an error and does not stop execution. The variable is bound to nil."},
		{[]string{"bob x nil", "nil x y"}, "longer-fits",
			"The record for ada has three tags, but Elems has only two variables. That is not an error: the third tag is " +
				"ignored."},
		{[]string{"ada x [y z]", "bob x nil", "nil x y"}, "elems-takes-no-rest",
			"Each variable in Elems binds one element. Any extra elements are ignored."},
	},
}

var programD = printing{
	depot:     "*d",
	original:  []string{"2 0", "2 1", "3 odd"},
	predicted: PrintsD,
	mistakes: []mispredicted{
		{[]string{"2 0", "2 1", "1 odd", "3 odd"}, "filter-stops",
			"1 is not greater than 1, so the Filter stops execution. No later statement runs, either inside the branch or " +
				"after the If."},
		{[]string{"2 0", "2 1", "3 odd", "0 nil"}, "no-emit-in-a-branch",
			"ops.Range(0, 0) does not emit, so the branch never reaches its end and the statement after the If does not run."},
		{[]string{"2 0", "3 odd"}, "each-emit-goes-on",
			"ops.Range(0, 2) emits twice, and each emit runs the rest of the branch and the statement after the If."},
		{[]string{"2 0", "2 1"}, "filter-stops-one",
			"A Filter stops execution only for the current emit, so it does not affect later records. For the next record, " +
				"the program starts again at its first statement."},
	},
}

var programE = printing{
	depot:     "*e",
	original:  []string{"false a default", "false false", "true 0"},
	predicted: PrintsE,
	mistakes: []mispredicted{
		{[]string{"false a default", "false a default", "true 0"}, "false-is-not-nil",
			"Both nil and false count as false, but ops.IsNil matches only nil, so ShadowIf leaves false unchanged."},
		{[]string{"true a default", "false false", "true 0"}, "shadowed-below",
			"The If runs before the ShadowIf, so *v is still nil when the If tests it, and nil counts as false. Rebinding a " +
				"variable does not affect earlier statements."},
		{[]string{"false a default", "false false", "false 0"}, "zero-is-true",
			"Only nil and false count as false. 0 counts as true, and so do the empty string and the empty list."},
		{[]string{"false nil", "false false", "true 0"}, "shadowif-rebinds",
			"ops.IsNil is true for nil, so ShadowIf rebinds *v to the default. ShadowIf is not a branch, so the statements " +
				"after it see the new value."},
	},
}
