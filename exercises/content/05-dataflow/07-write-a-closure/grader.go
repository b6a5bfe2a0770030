//go:build exercise

package main

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// most is how many emits are taken before something is called endless.
const most = 100

// call is one call of what a function emits, and what came of it: all that it emitted.
type call struct {
	text string
	in   []int // of the function, and after them of what it emits
	got  L
	want L
	err  error
	span grade.Span
}

func Grade(t *grade.T) {
	n := int(t.Seed())
	lines := []call{line(2, 1, 5), line(3, -4, 0), line(n, n+3, 7), line(0, 5, -3), line(-2, 0, -3)}
	lines = ask(t, "Line", lines, Elems("*a", "*b", "*x"),
		Line.Call("*a", "*b").Out("%f"), Invoke("%f", "*x").Out("*v"))
	tell(t, "Line", lines, lineMistake(lines))

	multiples := []call{multiplesOf(5, 3), multiplesOf(n+1, 4), multiplesOf(7, 1), multiplesOf(2, 0)}
	positive := len(multiples) // multiplesMistake recognizes mistakes from the calls with a positive step
	multiples = append(multiples, multiplesOf(0, 3), multiplesOf(-2, 3), multiplesOf(3, 40))
	multiples = ask(t, "Multiples", multiples, Elems("*step", "*n"),
		Multiples.Call("*step").Out("%f"), Invoke("%f", "*n").Out("*v"))
	tell(t, "Multiples", multiples, multiplesMistake(multiples[:min(positive, len(multiples))]))

	both := []call{twoOf(5), twoOf(n + 6)}
	both = ask(t, "Both", both, Elems("*x"),
		Let(1).Out("*one"), LocalFn("%add", In("*y"), Emit(ops.Plus("*y", "*one"))),
		Both.Call("%add", times10).Out("%f"), Invoke("%f", "*x").Out("*v"))
	tell(t, "Both", both, bothMistake(both))
	t.Separately(severalClosures)
}

// A use creates a closure and calls it. The call binds *v to each result.
type use struct {
	text         string
	create, call Stmt
	want         L
}

// runUses creates all closures before it calls any, and returns the results of each use.
func runUses(uses ...use) ([]L, error) {
	program := []Stmt{
		LocalFn("%no", In("*v"), Emit(false)), LocalFn("%nothing", In("*v"), Emit(nil)),
		LocalFn("%wrap", In("*v"), Emit(L{"*v"})),
	}
	for _, u := range uses {
		program = append(program, u.create)
	}
	got := make([]L, len(uses))
	keep := func(i int, v any) { got[i] = append(got[i], v) }
	for i, u := range uses {
		program = append(program, Atomic(u.call, Call(keep, i, "*v")))
	}
	return got, Run(program...)
}

// severalClosures creates several closures of each kind before it calls any, and uses values other than integers.
func severalClosures(t *grade.T) {
	f, g := Line.Call(0.5, 0.25).Out("%f"), Line.Call(3, 1).Out("%g")
	uses := []use{
		{"Line(0.5, 0.25), called with 1.5", f, Invoke("%f", 1.5).Out("*v"), L{1.0}},
		{"Line(3, 1), called with 2", g, Invoke("%g", 2).Out("*v"), L{7}},
		{"Line(0.5, 0.25), called with 3", f, Invoke("%f", 3).Out("*v"), L{1.75}},
		{
			`Both("emit false", "wrap in a list"), called with 1`,
			Both.Call("%no", "%wrap").Out("%h"), Invoke("%h", 1).Out("*v"), L{L{false}},
		},
		{
			`Both("emit nil", "wrap in a list"), called with 1`,
			Both.Call("%nothing", "%wrap").Out("%i"), Invoke("%i", 1).Out("*v"), L{L{nil}},
		},
		{
			"Both(Line(3, 1), Line(3, 1)), called with 0",
			Do(g, Both.Call("%g", "%g").Out("%j")), Invoke("%j", 0).Out("*v"), L{4},
		},
		{
			"Multiples(0.5), called with 2 in two nested calls whose values are added",
			Multiples.Call(0.5).Out("%halves"),
			Do(Invoke("%halves", 2).Out("*a"), Invoke("%halves", 2).Out("*b"), ops.Plus("*a", "*b", 0.0).Out("*v")),
			L{0.0, 0.5, 0.5, 1.0},
		},
		{"Multiples(7), called with 2", Multiples.Call(7).Out("%sevens"), Invoke("%sevens", 2).Out("*v"), L{0, 7}},
	}
	got, err := runUses(uses...)
	t.Check("closures are independent, and work with any values", func(k *grade.C) {
		for i, u := range uses {
			if Equal(got[i], u.want) {
				continue
			}
			// Trace this call on its own, if it then has the same results.
			var alone []L
			span := t.Span(func() { alone, _ = runUses(u) })
			if !Equal(alone[0], got[i]) {
				span = grade.Span{}
			}
			k.During(span)
			k.NoError(err)
			k.Fail("several-closures", "%s, gives the wrong values. The grader created several closures before it "+
				"called any.", u.text)
			k.Equal(got[i], u.want, "")
			return
		}
		k.NoError(err)
	})
}

// times10 is one of the functions that Both is given.
var times10 = RamaFn("times10", In("*y"), Emit(ops.Times("*y", 10)))

func line(a, b, x int) call {
	return call{text: fmt.Sprintf("Line(%d, %d), called with %d", a, b, x), in: []int{a, b, x}, want: L{a*x + b}}
}

func multiplesOf(step, n int) call {
	want := L{}
	for i := 0; i < n; i++ {
		want = append(want, i*step)
	}
	return call{text: fmt.Sprintf("Multiples(%d), called with %d", step, n), in: []int{step, n}, want: want}
}

func twoOf(x int) call {
	return call{text: fmt.Sprintf(`Both("add 1", "times 10"), called with %d`, x), in: []int{x}, want: L{(x + 1) * 10}}
}

// ask makes the calls in a module, whose journal shows what each statement binds, and returns them up
// to the first that fails.
func ask(t *grade.T, name string, calls []call, in Binding, body ...Stmt) []call {
	var emitted L
	take := func(v any) error {
		if emitted = append(emitted, v); len(emitted) > most {
			return errors.New("the operation never stops emitting")
		}
		return nil
	}
	m := Module(name, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*calls", Random)
		topologies.Stream("calls").Source("*calls", in, append(body, Call(take, "*v"))...)
	})
	c := t.Cluster()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.NoError(name+" can be called", err)
	}
	for i := range calls {
		one := &calls[i]
		emitted = L{}
		one.span = t.Span(func() { _, one.err = c.Depot(name, "*calls").Append(t.Context(), one.in) })
		if one.got = emitted; one.err != nil {
			return calls[:i+1]
		}
	}
	return calls
}

type mistake struct{ code, why string }

// tell reports the calls of one function.
func tell(t *grade.T, name string, calls []call, m mistake) {
	for _, c := range calls {
		t.Check(c.text, func(k *grade.C) {
			k.During(c.span)
			if c.err == nil && Equal(c.got, c.want) {
				return
			}
			switch {
			case m.code != "":
				k.Fail(m.code, "%s", m.why)
			case c.err != nil:
				k.Fail("call-fails", "The call failed: %v", c.err)
			default:
				k.Fail("other-value", "%s emits a closure that returns the wrong result.", name)
			}
			switch {
			case c.err != nil:
			case len(c.got) == 1 && len(c.want) == 1:
				k.Equal(c.got[0], c.want[0], "The closure emitted the wrong value.")
			default:
				k.Equal(c.got, c.want, "The closure did not emit the expected sequence of values.")
			}
		})
	}
}

// failed returns the error of the first call that went wrong, or nil if that call only emitted wrong values.
func failed(calls []call) error {
	for _, c := range calls {
		if c.err != nil || !Equal(c.got, c.want) {
			return c.err
		}
	}
	return nil
}

// emit reports whether each call emits what f says, in a list.
func emit(calls []call, f func(in []int) L) bool {
	for _, c := range calls {
		if c.err != nil || !Equal(c.got, f(c.in)) {
			return false
		}
	}
	return true
}

func lineMistake(calls []call) mistake {
	err := failed(calls)
	is := func(f func(a, b, x int) int) bool {
		return emit(calls, func(in []int) L { return L{f(in[0], in[1], in[2])} })
	}
	switch {
	case grade.HasCode(err, "not-callable"):
		return mistake{"emits-a-value", "A value that is not a function was invoked. Line must emit a function. Error: " +
			err.Error()}
	case grade.HasCode(err, "wrong-argument-count", "%line"):
		return mistake{"asks-again", "The function that Line emits must take only one parameter, x. The function " +
			"does not need parameters for *a and *b, because it captures those variables from Line. Error: " + err.Error()}
	case signMissing(err) != "":
		return mistake{"text-is-no-variable", signMissing(err)}
	case is(func(a, b, x int) int { return x }):
		return mistake{"line-unanswered", "Line emits a function, but that function still emits x unchanged."}
	case is(func(a, b, x int) int { return b*x + a }):
		return mistake{"a-and-b-turned", "Your function computes b·x + a instead of a·x + b."}
	case is(func(a, b, x int) int { return a * x }):
		return mistake{"without-b", "Your function computes a·x and does not add b. Both *a and *b are in scope in its body."}
	case is(func(a, b, x int) int { return x*x + b }):
		return mistake{"parameter-hides", "Your function computes x·x + b instead of a·x + b."}
	case is(func(a, b, x int) int { return a*x - b }):
		return mistake{"b-taken-off", "Your function computes a·x − b. Add b instead of subtracting it."}
	case is(func(a, b, x int) int { return a + x + b }):
		return mistake{"all-added", "Your function computes a + x + b. Multiply x by a before you add b."}
	case is(func(a, b, x int) int { return 2*x + 1 }):
		return mistake{"always-one-line", "Your function always computes 2·x + 1, regardless of Line's arguments."}
	case is(func(a, b, x int) int { return a * (x + b) }):
		return mistake{"nested-too-deep", "Your function computes a·(x + b). Nest the product inside the sum instead."}
	}
	return mistake{}
}

func multiplesMistake(calls []call) mistake {
	err := failed(calls)
	is := func(f func(step, n int) L) bool {
		return emit(calls, func(in []int) L { return f(in[0], in[1]) })
	}
	multiples := func(from, to, step int) L {
		out := L{}
		for i := from; i < to; i++ {
			out = append(out, i*step)
		}
		return out
	}
	switch {
	case grade.HasCode(err, "second-emit"), grade.HasCode(err, "missing-emit"):
		return mistake{"function-for-operation", "A function must emit exactly once. Only an operation, which LocalOp " +
			"defines, can emit any number of times. Error: " + err.Error()}
	case is(func(step, n int) L { return L{n} }):
		return mistake{"multiples-unanswered", "Multiples emits an operation, but that operation still emits n unchanged."}
	case is(func(step, n int) L { return multiples(0, n, 1) }):
		return mistake{"without-step", "Your operation emits the numbers from 0 to n − 1 instead of multiples of step."}
	case is(func(step, n int) L { return multiples(0, step*n, 1) }):
		return mistake{"every-number", "Your operation emits every number below step·n, but it should emit only n values."}
	case is(func(step, n int) L { return multiples(1, n+1, step) }), is(func(step, n int) L { return multiples(1, n, step) }):
		return mistake{"without-zero", "The first value that the operation emits is 1·step, but it should be 0·step, which " +
			"is 0."}
	case is(func(step, n int) L { return multiples(0, n+1, step) }):
		return mistake{"one-too-many", "Your operation emits n + 1 values instead of n."}
	case is(func(step, n int) L { return L{multiples(0, n, step)} }):
		return mistake{"one-list", "Your operation emits all the multiples as a single list. Emit each one separately."}
	case is(func(step, n int) L { return times(n, step*n) }), is(func(step, n int) L { return times(n, step) }),
		is(func(step, n int) L { return times(n, n) }):
		return mistake{"same-each-time", "Your operation emits the correct number of times, but it always emits the " +
			"same value. Compute each value from the number of the iteration."}
	case is(func(step, n int) L { return multiples(0, 3, step) }):
		return mistake{"always-three", "Your operation always emits three multiples."}
	case is(func(step, n int) L {
		out := L{}
		for i := 0; i < n; i++ {
			out = append(out, i+step)
		}
		return out
	}):
		return mistake{"step-added", "Your operation emits step, step + 1 and so on. Multiply each number by *step instead " +
			"of adding *step."}
	case is(func(step, n int) L { return L{step * n} }):
		return mistake{"one-product", "Your operation emits a single value, step·n. Emit 0·step, 1·step and so on, " +
			"up to (n − 1)·step."}
	}
	return mistake{}
}

// times is a value n times.
func times(n, v int) L {
	out := L{}
	for range n {
		out = append(out, v)
	}
	return out
}

func bothMistake(calls []call) mistake {
	err := failed(calls)
	is := func(f func(x int) int) bool {
		return emit(calls, func(in []int) L { return L{f(in[0])} })
	}
	switch {
	case signMissing(err) != "":
		return mistake{"text-is-no-variable", signMissing(err)}
	case grade.HasCode(err, "wrong-type"):
		return mistake{"function-for-value", "Each of the two functions must get a number. Error: " + err.Error()}
	case is(func(x int) int { return x }):
		return mistake{"both-unanswered", "The function Both emits a closure, but that closure still emits x unchanged."}
	case is(func(x int) int { return x*10 + 1 }):
		return mistake{"second-first", "The functions are applied in the wrong order. Apply %first, and then %second."}
	case is(func(x int) int { return x + 1 }):
		return mistake{"first-only", "Your closure emits first(x) instead of second(first(x))."}
	case is(func(x int) int { return x * 10 }):
		return mistake{"second-only", "Your closure emits second(x) instead of second(first(x))."}
	case is(func(x int) int { return x + 2 }):
		return mistake{"first-twice", "Your closure emits first(first(x)) instead of second(first(x))."}
	}
	return mistake{}
}
