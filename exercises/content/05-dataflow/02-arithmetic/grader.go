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
	diagnose(t, inputs, got, failed)
	for i, in := range inputs {
		t.Check(fmt.Sprintf("formula(%d, %d)", in[0], in[1]), func(k *grade.C) {
			if failed != nil {
				k.NoError(failed)
				return
			}
			k.During(spans[i])
			k.Equal(got[i], formulaOf(in[0], in[1]), "Expected the product of 10·%d + 3·%d = %d and 2·%[1]d − 5·%[2]d = "+
				"%[4]d.", in[0], in[1], 10*in[0]+3*in[1], 2*in[0]-5*in[1])
		})
	}
	if failed == nil && Equal(got[len(got)-1], formulaOf(n+5, 3*n+2)) {
		t.Check("formula(1.5, 2)", func(k *grade.C) { ofDoubles(t, k) })
		if got, _ := Formula.Invoke(1.5, 2); Equal(got, -147.0) {
			t.Check("the result is a Double if either argument is", ofMixed)
		}
	}
}

// ofDoubles tells who calculates in Go: the operations of dataflow take any numbers.
func ofDoubles(t *grade.T, k *grade.C) {
	got, spans, failed := ask(t, [][]float64{{1.5, 2}})
	k.During(spans[0])
	if failed == nil && Equal(got[0], -147.0) {
		return
	}
	k.Fail("go-function", "The function works for Longs but not for 1.5. Your code computes the result in a Go "+
		"function, whose parameters have a fixed type. Write the formula in dataflow: ops.Plus, ops.Minus and ops.Times "+
		"accept any kind of number.")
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

// ask calls Formula in a module, whose journal shows what each statement binds.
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
			return got, spans, failed
		}
		got[i] = acks["calls"].([]any)[0]
	}
	return got, spans, nil
}

func formulaOf(x, y int) int { return (10*x + 3*y) * (2*x - 5*y) }

// mistake is a way to get the formula wrong, by what comes of it.
type mistake struct {
	code, why string
	value     func(x, y int) any
}

var mistakes = []mistake{
	{"unanswered", "The function still emits x + y.",
		func(x, y int) any { return x + y }},
	{"minus-turned", "The result has the wrong sign. ops.Minus subtracts its second argument from its first, so " +
		"ops.Minus(a, b) is a − b.",
		func(x, y int) any { return -formulaOf(x, y) }},
	{"parameters-turned", "The function computes formula(y, x). In(...) binds the arguments by position, so list the " +
		"variable for x first.",
		func(x, y int) any { return formulaOf(y, x) }},
	{"factors-added", "Your function adds the two factors instead of multiplying them.",
		func(x, y int) any { return 10*x + 3*y + 2*x - 5*y }},
	{"factors-turned", "The coefficients in the first factor are swapped. That factor should be 10x + 3y.",
		func(x, y int) any { return (3*x + 10*y) * (2*x - 5*y) }},
	{"nested-too-deep", "Your function multiplies the whole sum by 10. Nest the products inside the sum instead.",
		func(x, y int) any { return 10 * (x + 3*y) * (2*x - 5*y) }},
	{"minus-nested-too-deep", "Your function multiplies the whole difference by 2. Nest the products inside the " +
		"difference instead.",
		func(x, y int) any { return (10*x + 3*y) * 2 * (x - 5*y) }},
	{"a-double", "The result is numerically correct, but it is a Double instead of a Long, and 1 and 1.0 are different " +
		"values. A literal such as 10.0, or a Go function that returns a float64, makes the result a Double.",
		func(x, y int) any { return float64(formulaOf(x, y)) }},
	{"second-turned", "The coefficients in the second factor are swapped. That factor should be 2x − 5y.",
		func(x, y int) any { return (10*x + 3*y) * (5*x - 2*y) }},
	{"first-part-twice", "Your function multiplies the first factor by itself. Multiply it by the second factor instead.",
		func(x, y int) any { return (10*x + 3*y) * (10*x + 3*y) }},
	{"second-part-twice", "Your function multiplies the second factor by itself. Multiply it by the first factor instead.",
		func(x, y int) any { return (2*x - 5*y) * (2*x - 5*y) }},
	{"x-for-y", "The first factor contains 3x where it should contain 3y. That factor should be 10x + 3y.",
		func(x, y int) any { return (10*x + 3*x) * (2*x - 5*y) }},
	{"plus-for-minus", "Your second factor adds instead of subtracting. It should be 2x − 5y.",
		func(x, y int) any { return (10*x + 3*y) * (2*x + 5*y) }},
}

func diagnose(t *grade.T, inputs [][]int, got []any, failed error) {
	if failed != nil {
		if why := signMissing(failed); why != "" {
			t.Diagnose("text-is-no-variable", "%s", why)
		}
		return
	}
	matches := func(value func(x, y int) any) bool {
		for i, in := range inputs {
			if !Equal(got[i], value(in[0], in[1])) {
				return false
			}
		}
		return true
	}
	for _, m := range mistakes {
		if matches(m.value) {
			t.Diagnose(m.code, "%s", m.why)
			return
		}
	}
	if text, ok := got[0].(string); ok {
		t.Diagnose("emits-a-text", `Your function emits the string %q, regardless of x and y. A `+
			"variable name needs its * prefix.", text)
		return
	}
	first := func(x, y int) any { return 10*x + 3*y }
	second := func(x, y int) any { return 2*x - 5*y }
	switch {
	case matches(first) && emitsTwo():
		t.Diagnose("two-values", "Your function emits the two factors as separate values instead of their product. A "+
			"caller that binds one variable gets only the first factor. In Rama itself, such a call is an error. Multiply "+
			"the factors and emit the product.")
	case matches(first), matches(second):
		t.Diagnose("one-part", "Your function emits only one of the two factors. Emit their product.")
	case Equal(got[0], formulaOf(1, 2)) && Equal(got[1], formulaOf(10, 3)):
		t.Diagnose("only-the-shown", "The function is correct for the two examples but not for other inputs. Compute the "+
			"result from x and y.")
	}
}

// emitsTwo reports whether the function's emit carries a second value.
func emitsTwo() bool {
	return Run(Formula.Call(1, 2).Out("*a", "*b")) == nil
}
