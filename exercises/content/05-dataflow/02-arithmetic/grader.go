//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	n := int(t.Seed())
	inputs := [][]int{{1, 2}, {10, 3}, {0, 1}, {1, 0}, {-4, 7}, {0, 0}, {3, -10}, {5, 2}, {-2, -3}, {100_000_001, 1}, {n + 5, 3*n + 2}}
	got, spans, failed := ask(t, inputs)
	if failed != nil {
		if why := signMissing(failed); why != "" {
			t.Diagnose("text-is-no-variable", "%s", why)
		}
		in := inputs[len(got)]
		t.NoError(fmt.Sprintf("formula(%d, %d)", in[0], in[1]), failed)
	}
	diagnose(t, inputs, got)
	for i, in := range inputs {
		t.Check(fmt.Sprintf("formula(%d, %d)", in[0], in[1]), func(k *grade.C) {
			k.During(spans[i])
			k.Equal(got[i], formulaOf(in[0], in[1]), "Expected the product of 10·%d + 3·%d = %d and 2·%[1]d − 5·%[2]d = "+
				"%[4]d.", in[0], in[1], 10*in[0]+3*in[1], 2*in[0]-5*in[1])
		})
	}
	if Equal(got[len(got)-1], formulaOf(n+5, 3*n+2)) {
		t.Check("formula(1.5, 2)", func(k *grade.C) { ofDoubles(t, k) })
		if got, _ := Formula.Invoke(1.5, 2); Equal(got, -147.0) {
			t.Check("the result is a Double if either argument is", ofMixed)
		}
	}
}

// ofDoubles tests an argument that has a fractional part.
func ofDoubles(t *grade.T, k *grade.C) {
	got, spans, failed := ask(t, [][]float64{{1.5, 2}})
	k.During(spans[0])
	const why = "The function must also work for a Double, such as 1.5."
	if failed != nil {
		k.Fail("go-function", "%s Error: %v", why, failed)
	} else if !Equal(got[0], -147.0) {
		k.Fail("go-function", why)
		k.Equal(got[0], -147.0, "")
	}
}

// ofMixed tests each combination of a Long and a Double, also where a factor is 0.
func ofMixed(k *grade.C) {
	k.During(grade.Span{}) // Invoke is not recorded
	for _, in := range [][]int{{1, 2}, {0, 0}, {3, -10}, {5, 2}, {0, 1}, {1, 0}} {
		x, y := in[0], in[1]
		for _, args := range []L{{float64(x), y}, {x, float64(y)}, {float64(x), float64(y)}} {
			got, err := Formula.Invoke(args...)
			k.NoError(err)
			if f, isDouble := got.(float64); !isDouble || f != float64(formulaOf(x, y)) {
				k.Fail("not-a-double", "The result for the arguments %v is incorrect. It must be a Double, even if it is 0 or "+
					"has no fractional part.", Value(args))
				k.Equal(got, float64(formulaOf(x, y)), "")
				return
			}
		}
	}
	got, err := Formula.Invoke(2, 0.25)
	if k.NoError(err); !Equal(got, 57.0625) {
		k.Fail("fraction-lost", "The result for the arguments 2 and 0.25 is incorrect.")
		k.Equal(got, 57.0625, "")
	}
}

// ask calls Formula in a module, whose journal shows what each statement binds. got ends before the first error.
func ask[N int | float64](t *grade.T, inputs [][]N) (got []any, spans []grade.Span, failed error) {
	m := Module("Calls", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*calls", Random)
		topologies.Stream("calls").Source("*calls", Elems("*x", "*y"),
			Formula.Call("*x", "*y").Out("*result"),
			AckReturn(L{"*result"}),
		)
	})
	c := t.Cluster()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.NoError("Formula can be called with x and y", err)
	}
	got, spans = make([]any, len(inputs)), make([]grade.Span, len(inputs))
	for i, in := range inputs {
		var acks map[string]any
		spans[i] = t.Span(func() { acks, failed = c.Depot("Calls", "*calls").Append(t.Context(), L{in[0], in[1]}) })
		if failed != nil {
			return got[:i], spans, failed
		}
		got[i] = acks["calls"].([]any)[0]
	}
	return got, spans, nil
}

func formulaOf(x, y int) int { return (10*x + 3*y) * (2*x - 5*y) }

// otherFormulas are the wrong formulas that the grader recognizes by their results.
var otherFormulas = []struct {
	code, text string
	value      func(x, y int) any
}{
	{"unanswered", "x + y", func(x, y int) any { return x + y }},
	{"minus-turned", "(10x + 3y) · (5y − 2x)", func(x, y int) any { return -formulaOf(x, y) }},
	{"parameters-turned", "(10y + 3x) · (2y − 5x)", func(x, y int) any { return formulaOf(y, x) }},
	{"factors-added", "(10x + 3y) + (2x − 5y)", func(x, y int) any { return 10*x + 3*y + 2*x - 5*y }},
	{"factors-turned", "(3x + 10y) · (2x − 5y)", func(x, y int) any { return (3*x + 10*y) * (2*x - 5*y) }},
	{"nested-too-deep", "10(x + 3y) · (2x − 5y)", func(x, y int) any { return 10 * (x + 3*y) * (2*x - 5*y) }},
	{"minus-nested-too-deep", "(10x + 3y) · 2(x − 5y)", func(x, y int) any { return (10*x + 3*y) * 2 * (x - 5*y) }},
	{"second-turned", "(10x + 3y) · (5x − 2y)", func(x, y int) any { return (10*x + 3*y) * (5*x - 2*y) }},
	{"first-part-twice", "(10x + 3y) · (10x + 3y)", func(x, y int) any { return (10*x + 3*y) * (10*x + 3*y) }},
	{"second-part-twice", "(2x − 5y) · (2x − 5y)", func(x, y int) any { return (2*x - 5*y) * (2*x - 5*y) }},
	{"x-for-y", "(10x + 3x) · (2x − 5y)", func(x, y int) any { return (10*x + 3*x) * (2*x - 5*y) }},
	{"plus-for-minus", "(10x + 3y) · (2x + 5y)", func(x, y int) any { return (10*x + 3*y) * (2*x + 5*y) }},
}

// diagnose describes a pattern in the results. Its sentence must hold for every input whose result is wrong.
func diagnose(t *grade.T, inputs [][]int, got []any) {
	matches := func(value func(x, y int) any) bool {
		for i, in := range inputs {
			if !Equal(got[i], value(in[0], in[1])) {
				return false
			}
		}
		return true
	}
	for _, m := range otherFormulas {
		if matches(m.value) {
			t.Diagnose(m.code, "Your function's results equal %s; expected (10x + 3y) · (2x − 5y).", m.text)
			return
		}
	}
	text, _ := got[0].(string)
	first := func(x, y int) any { return 10*x + 3*y }
	second := func(x, y int) any { return 2*x - 5*y }
	switch {
	case matches(func(x, y int) any { return text }):
		t.Diagnose("emits-a-text", "Your function emits the string %q, regardless of x and y. A string is a variable "+
			"only if it has the * prefix.", text)
	case matches(func(x, y int) any { return float64(formulaOf(x, y)) }):
		t.Diagnose("a-double", "The result is a Double, but it must be a Long if both arguments are Longs. 1 and 1.0 are "+
			"different values.")
	case matches(first) && emitsTwo():
		t.Diagnose("two-values", "Your function emits several values, and the caller gets only the first, 10x + 3y. Emit "+
			"one value: the product of the two factors.")
	case matches(first), matches(second):
		t.Diagnose("one-part", "Your function emits only one of the two factors. Emit their product.")
	case Equal(got[0], formulaOf(1, 2)) && Equal(got[1], formulaOf(10, 3)):
		t.Diagnose("only-the-shown", "The function is correct for the two examples, but not for all arguments.")
	}
}

// emitsTwo reports whether the function's emit carries a second value.
func emitsTwo() bool {
	return Run(Formula.Call(1, 2).Out("*a", "*b")) == nil
}
