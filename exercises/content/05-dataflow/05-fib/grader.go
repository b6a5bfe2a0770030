//go:build exercise

package main

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	inputs := []int{0, 1, 2, 3, 4, 5, 7, 10 + int(t.Seed())%5}
	got, errs := make([]any, len(inputs)), make([]error, len(inputs))
	for i, n := range inputs {
		got[i], errs[i] = Fib.Invoke(n)
	}
	diagnose(t, inputs, got, errs)
	right := true
	for i, n := range inputs {
		right = right && errs[i] == nil && Equal(got[i], fibOf(n))
	}
	if right {
		t.Check("Fib calls itself", func(k *grade.C) {
			if !callsItself(t) {
				k.Fail("no-recursion", "The results are correct, but the exercise requires recursion, and Fib does not call "+
					"itself. Use Self for n − 1 and n − 2.")
			}
		})
	}
	recorded := false
	for i, n := range inputs {
		t.Check(fmt.Sprintf("fib(%d)", n), func(k *grade.C) {
			if !recorded && errs[i] == nil && !Equal(got[i], fibOf(n)) {
				k.During(recordAgain(t, n, got[i]))
				recorded = true
			}
			k.NoError(errs[i])
			if errs[i] == nil {
				k.Equal(got[i], fibOf(n), "fib(%d) is %s.", n, because(n))
			}
		})
	}
}

// callsModule returns a module that responds to each record with the result of Fib.
func callsModule() *ModuleDef {
	return Module("Calls", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*calls", Random)
		topologies.Stream("calls").Source("*calls", "*number", Fib.Call("*number").Out("*result"), AckReturn("*result"))
	})
}

// recordAgain repeats a call, because Invoke is not recorded. It returns the zero Span if the result differs from got.
func recordAgain(t *grade.T, n int, got any) grade.Span {
	c := t.Cluster()
	err := c.Launch(t.Context(), callsModule(), Launch{Tasks: 1})
	if err != nil {
		return grade.Span{}
	}
	var acks map[string]any
	span := t.Span(func() { acks, err = c.Depot("Calls", "*calls").Append(t.Context(), n) })
	if err != nil || !Equal(acks["calls"], got) {
		return grade.Span{}
	}
	return span
}

// callsItself calls Fib once in a module, whose journal shows how often its parameter is bound.
func callsItself(t *grade.T) bool {
	c := t.Cluster()
	t.NoError("Fib can be called in a module", c.Launch(t.Context(), callsModule(), Launch{Tasks: 1}))
	_, err := c.Depot("Calls", "*calls").Append(t.Context(), 3)
	t.NoError("Fib can be called in a module", err)
	times, at := 0, ""
	for _, b := range t.Binds() {
		if at == "" && strings.HasPrefix(b.At, "main.go") {
			at = b.At // where Fib is defined
		}
		if at != "" && b.At == at {
			times++
		}
	}
	return times > 1
}

func fibOf(n int) int {
	if n < 2 {
		return 1
	}
	return fibOf(n-1) + fibOf(n-2)
}

func because(n int) string {
	if n < 2 {
		return "1 by definition"
	}
	return fmt.Sprintf("fib(%d) + fib(%d), %d + %d", n-1, n-2, fibOf(n-1), fibOf(n-2))
}

// mistake is a way to get it wrong, by what comes of it.
type mistake struct {
	code, why string
	value     func(n int) int
}

var mistakes = []mistake{
	{"unanswered", "Fib still emits n + 1.", func(n int) int { return n + 1 }},
	{"begins-with-0", "Fib emits 0 for n = 0, but this sequence starts with 1, 1. A base case that emits *n is wrong " +
		"when *n is 0.",
		func(n int) int {
			a, b := 0, 1
			for ; n > 0; n-- {
				a, b = b, a+b
			}
			return a
		}},
	{"twice-the-same", "Each of your results is twice the previous one. One recursive call must use n − 1, and the " +
		"other n − 2.",
		func(n int) int {
			out := 1
			for ; n > 1; n-- {
				out *= 2
			}
			return out
		}},
	{"adds-n", "Fib adds *n to fib(n − 1), but it must add the two previous results. Call Self twice.",
		func(n int) int {
			if n < 2 {
				return 1
			}
			return n * (n + 1) / 2
		}},
	{"two-is-1", "Fib emits 1 for n = 2, but fib(2) is 2, so all later results are shifted by one position. Only 0 and " +
		`1 should be base cases. A condition such as ops.Le("*n", 2) wrongly makes 2 a base case too.`,
		func(n int) int {
			if n < 2 {
				return 1
			}
			return fibOf(n - 1)
		}},
	{"without-the-call", "Fib adds the numbers n − 1 and n − 2 instead of their Fibonacci values. Use Self(n − 1) to " +
		"compute fib(n − 1).",
		func(n int) int {
			if n < 2 {
				return 1
			}
			return 2*n - 3
		}},
	{"always-1", "Fib emits 1 for every input. Either it emits fib(n − 1) without adding fib(n − 2), or it multiplies " +
		"those two results instead of adding them.",
		func(n int) int { return 1 }},
}

func diagnose(t *grade.T, inputs []int, got []any, errs []error) {
	endless := 0
	for _, err := range errs {
		if grade.HasCode(err, "too-deep") {
			endless++
		}
	}
	switch {
	case endless == len(inputs):
		t.Diagnose("never-ends", "Fib recurses forever on every input. It must check for the base case first: 0 and 1 need "+
			"no recursive call.")
		return
	case endless > 0 && errs[0] == nil && errs[1] != nil:
		t.Diagnose("one-is-not-known", "Fib terminates for 0 but not for 1. Make 1 a base case too.")
		return
	case endless > 0 && errs[1] == nil && errs[0] != nil:
		t.Diagnose("zero-is-not-known", "Fib terminates for 1 but not for 0. Make 0 a base case too.")
		return
	case endless > 0 && errs[0] == nil && errs[1] == nil:
		t.Diagnose("never-smaller", "Fib terminates for 0 and 1 but not for larger numbers. Each recursive call must use a "+
			"smaller number than the current call.")
		return
	}
	for _, err := range errs {
		if grade.HasCode(err, "missing-emit") {
			t.Diagnose("a-way-without", "For some input, no branch matches and Fib finishes without emitting. A function must "+
				"always end with an Emit, so add an Else or a Default for the remaining cases. Error: %v", err)
			return
		}
		if grade.HasCode(err, "wrong-type", "ops.Le") || signMissing(err) != "" {
			t.Diagnose("text-is-no-variable", `An operation expected a number but got a string. Without `+
				`the * prefix, "n" is a one-letter string, not a variable. Error: %v`, err)
			return
		}
		if grade.Inspect(err, "wrong-type").Got == "nil" {
			t.Diagnose("adds-nil", "Fib computes with nil. Every call must emit a number, and the base case must emit 1. "+
				"Error: %v", err)
			return
		}
		if err != nil {
			return
		}
	}
	for _, m := range mistakes {
		same := true
		for i, n := range inputs {
			same = same && Equal(got[i], m.value(n))
		}
		if same {
			t.Diagnose(m.code, "%s", m.why)
			return
		}
	}
	if Equal(got[:4], L{1, 2, 3, 5}) {
		t.Diagnose("one-early", "The results are shifted by one position. Both fib(0) and fib(1) must be base cases with "+
			`the result 1. A condition such as ops.Lt("*n", 1) makes only 0 a base case.`)
	}
	if Equal(got[:4], L{1, 1, 2, 3}) && !Equal(got[:5], L{1, 1, 2, 3, 5}) {
		t.Diagnose("other-neighbours", "The results are correct only up to fib(3). Each result must be the sum of the "+
			`results for n − 1 and n − 2. To compute n − 2, use ops.Minus("*n", 2).`)
	}
	if Equal(got[:6], L{1, 1, 2, 3, 5, 8}) {
		t.Diagnose("only-the-first", "The first few results are correct, but later ones are not. Use the same rule for "+
			"every number other than 0 and 1.")
	}
}
