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
			_, err := c.Depot("Programs", p.depot).Append(ctx, "go")
			return err
		})
	}
}

var hints = printingHints{
	changed: "the program was changed. Restore it",
	order: ". Trace the program by hand: at each Emit, switch to the caller, run all the statements after the call, and " +
		"then resume after the Emit.",
	few:     "After the last line of your prediction, is any operation still waiting to resume?",
	many:    "Count how many times the statement runs. A statement runs each time the previous statement emits.",
	another: "Which emit leads to this line, and what are the values of the variables at that point?",
}

var programA = printing{
	depot:     "*a",
	original:  []string{"heard 1", "waiting", "heard 2", "gone"},
	predicted: PrintsA,
	mistakes: []mispredicted{
		{[]string{"waiting", "gone", "heard 1", "heard 2"}, "operation-first",
			"At each Emit, the caller runs the statements that follow the call. Only then does Knock continue."},
		{[]string{"heard 1", "heard 2", "waiting", "gone"}, "emits-first",
			"The statements of Knock run in order, so it prints between the two emits."},
		{[]string{"heard 1"}, "emit-is-no-return",
			"Emit is not a return. When the caller's statements have finished, Knock resumes after the Emit."},
		{[]string{"heard 1", "waiting", "heard 2"}, "goes-on-after-the-last",
			"An operation resumes even after its last emit, and runs its remaining statements. Emit has to be the last " +
				"statement only in a RamaFn."},
	},
}

var programB = printing{
	depot:     "*b",
	original:  []string{"heard 1", "going to the door", "waiting", "heard 2", "going to the door", "gone"},
	predicted: PrintsB,
	mistakes: []mispredicted{
		{[]string{"heard 1", "waiting", "heard 2", "gone", "going to the door"}, "only-the-statement",
			"Each time the nested call emits, the statement that contains the call runs, and so do all later statements."},
		{[]string{"waiting", "gone", "heard 2", "going to the door"}, "last-value-counts",
			"The nested call emits instead of returning, and the enclosing statement runs immediately for each emit."},
		{[]string{"heard 1", "going to the door", "waiting", "gone"}, "first-value-counts",
			"The nested call emits a second time, and the enclosing statement runs again."},
	},
}

var programC = printing{
	depot: "*c",
	original: []string{
		"one heads", "two heads", "two tails",
		"one tails", "two heads", "two tails",
	},
	predicted: PrintsC,
	mistakes: []mispredicted{
		{[]string{"one heads", "one tails", "two heads", "two tails"}, "statement-by-statement",
			"Execution is depth first: when the first call emits, all later statements run, including the second call. Only " +
				"then does the first call emit again."},
		{[]string{"one heads", "two heads", "one tails", "two tails"}, "in-step",
			"Each time the first call emits, the second call runs from the beginning and emits twice."},
		{[]string{"one heads", "one tails", "two heads", "two tails", "two heads", "two tails"}, "all-ones-first",
			"The second call does emit four times in total, but it starts before the first call has finished. Each time the " +
				"first call emits, the later statements run immediately."},
	},
}

var programD = printing{
	depot:     "*d",
	original:  []string{"apples 0", "apples 1", "plums 0"},
	predicted: PrintsD,
	mistakes: []mispredicted{
		{[]string{"apples 0", "apples 1", "pears 0", "plums 0"}, "no-emit-no-line",
			`When Stock emits "pears" and 0, ops.Range(0, 0) does not emit, so the statement after ops.Range does not run.`},
		{[]string{"apples 0", "apples 1"}, "no-emit-ends-nothing",
			`You are right that nothing is printed for "pears". However, the operation Stock still resumes and continues with ` +
				"its third emit."},
		{[]string{"apples 0", "apples 1", "apples 2", "pears 0", "plums 0", "plums 1"}, "stops-before",
			"ops.Range(0, 2) emits 0 and 1. It excludes its upper bound."},
		{[]string{"apples 2", "pears 0", "plums 1"}, "ranges-are-emits",
			"ops.Println prints the numbers that ops.Range emits. For example, ops.Range(0, 2) emits 0 and then 1."},
	},
}

var programE = printing{
	depot:     "*e",
	original:  []string{"open for bell", "open for 1", "waiting", "open for 2", "gone"},
	predicted: PrintsE,
	mistakes: []mispredicted{
		{[]string{"open for bell", "waiting", "gone", "open for 1", "open for 2"}, "inner-one-first",
			"Each time Knock emits, Visit emits too, and Visit's caller runs its remaining statements. Only then does " +
				"Knock resume."},
		{[]string{"open for bell"}, "bell-is-no-return",
			`Visit does not end at its first emit. After the caller has handled "bell", Visit resumes and calls Knock.`},
		{[]string{"open for bell", "open for 1", "open for 2", "waiting", "gone"}, "emits-pass-by",
			`Knock prints "waiting" as soon as the caller has handled the first emit, before the second emit.`},
		{[]string{"open for bell", "open for 1", "waiting"}, "second-emit-too",
			"Knock emits a second time. Each time Knock emits a value, the operation Visit emits that value to its own caller."},
	},
}
