//go:build exercise

package main

import (
	"errors"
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
	if errors.Join(errs...) == nil {
		diagnose(t, got)
	}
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
		name := fmt.Sprintf("fib(%d)", n)
		if errs[i] != nil {
			diagnoseError(t, n, errs[i], errs[1] == nil)
			t.NoError(name, errs[i])
		}
		t.Check(name, func(k *grade.C) {
			if !recorded && !Equal(got[i], fibOf(n)) {
				k.During(recordAgain(t, n, got[i]))
				recorded = true
			}
			k.Equal(got[i], fibOf(n), "fib(%d) is %s.", n, because(n))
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

// otherSequences are the wrong sequences that the grader recognizes by their first results. The first match counts.
var otherSequences = []struct {
	code  string
	start L
}{
	{"unanswered", L{1, 2, 3, 4, 5, 6}},
	{"begins-with-0", L{0, 1, 1, 2, 3, 5}},
	{"twice-the-same", L{1, 1, 2, 4, 8, 16}},
	{"adds-n", L{1, 1, 3, 6, 10, 15}},
	{"two-is-1", L{1, 1, 1, 2, 3, 5}},
	{"without-the-call", L{1, 1, 1, 3, 5, 7}},
	{"always-1", L{1, 1, 1, 1, 1, 1}},
	{"one-early", L{1, 2, 3, 5}},
	{"other-neighbours", L{1, 1, 2, 3}},
}

// diagnose describes the sequence of results. The first six are those for 0 to 5.
func diagnose(t *grade.T, got L) {
	want := L{1, 1, 2, 3, 5, 8}
	if Equal(got[:6], want) {
		t.Diagnose("only-the-first", "The results for 0 to 5 are correct, but not all later ones are.")
	}
	for _, s := range otherSequences {
		if Equal(got[:len(s.start)], s.start) {
			t.Diagnose(s.code, "Your sequence starts with %v; expected %v. The first two results must be 1, and each later "+
				"one must be the sum of the two before it.", Value(got[:6]), Value(want))
		}
	}
}

// diagnoseError explains the error of fib(n). oneEnds is set if fib(1) has a result.
func diagnoseError(t *grade.T, n int, err error, oneEnds bool) {
	const overflow = "The recursion does not end for fib(%d), and the stack overflowed at the line shown. "
	const baseCase = overflow + "For 0 and 1, Fib must emit 1 without reaching a recursive call."
	switch endless := grade.HasCode(err, "too-deep"); {
	case endless && n == 0 && oneEnds:
		t.Diagnose("zero-is-not-known", baseCase, n)
	case endless && n == 0:
		t.Diagnose("never-ends", baseCase, n)
	case endless && n == 1:
		t.Diagnose("one-is-not-known", baseCase, n)
	case endless:
		t.Diagnose("never-smaller", overflow+"Every chain of calls must reach 0 or 1.", n)
	case grade.HasCode(err, "missing-emit"):
		t.Diagnose("a-way-without", "During fib(%d), a call finished without emitting. Error: %v", n, err)
	case signMissing(err) != "":
		t.Diagnose("text-is-no-variable", "%s", signMissing(err))
	case grade.Inspect(err, "wrong-type").Got == "nil":
		t.Diagnose("adds-nil", "During fib(%d), an operation got nil. Error: %v", n, err)
	}
}
