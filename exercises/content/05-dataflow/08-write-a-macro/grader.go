//go:build exercise

package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// mistake is what is wrong with a macro, and where.
type mistake struct{ code, why string }

func Grade(t *grade.T) {
	gradeSwap(t)
	gradeAverage(t)
}

// names are variables that a program around a macro may well have.
var names = []string{
	"*tmp", "*temp", "*t", "*a", "*b", "*x", "*y", "*z", "*c", "*old", "*other", "*swap", "*v", "*w", "*_tmp", "*tmp1",
	"*sum", "*count", "*n", "*list", "*l", "*xs", "*total", "*avg", "*average", "*size", "*len", "*num", "*numbers", "*ns",
	"*s", "*value", "*values", "*result", "*res", "*r", "*in", "*items", "*nums", "*out", "*k", "*i", "*acc",
}

// mine is what those variables hold.
const mine = 987654321

// around puts statements into a program that has all of names, and returns what vars hold at the
// end, and which of names have changed.
func around(t *grade.T, vars []any, body ...Stmt) (got []any, changed []string, span grade.Span, err error) {
	values, watched := L{}, []any{}
	for _, n := range names {
		if !contains(vars, n) {
			values, watched = append(values, mine), append(watched, n)
		}
	}
	program := []Stmt{Let(values).Out(Elems(watched...))}
	look := func(vs, ws []any) {
		got, changed = vs, nil
		for i, w := range ws {
			if !Equal(w, mine) {
				changed = append(changed, watched[i].(string))
			}
		}
	}
	program = append(program, body...)
	span = t.Span(func() { err = Run(append(program, Call(look, L(vars), L(watched)))...) })
	return got, changed, span, err
}

// fixed returns the variables that a macro overwrites under the same name whenever it is used, except those that it is
// given.
func fixed(given L, use func() Stmt) (names []string) {
	again := grade.Variables(use())
	for _, name := range grade.Variables(use()) {
		if contains(given, name) || !slices.Contains(again, name) {
			continue
		}
		var after any
		err := Run(Let(1).Out("*p"), Let(2).Out("*q"), Let(mine).Out(name), use(), Call(func(v any) { after = v }, name))
		if err == nil && !Equal(after, mine) {
			names = append(names, name)
		}
	}
	return names
}

// sameName explains a fixed name that looks like one from GenVar.
func sameName(macro, name string) string {
	return fmt.Sprintf("Every use of %s binds the variable %s, so it overwrites a caller's variable with that name. An "+
		"unusual name is not a unique name. Call GenVar inside the macro, so that each use gets a new name.", macro, name)
}

func contains(vs []any, v any) bool {
	for _, x := range vs {
		if x == v {
			return true
		}
	}
	return false
}

func gradeSwap(t *grade.T) {
	n := int(t.Seed())
	got, changed, span, err := around(t, L{"*left", "*right"},
		Let(n).Out("*left"), Let("r").Out("*right"), Swap("*left", "*right"))
	// Two swaps, with the variables of the first in the second.
	twice, _, spanOfTwice, err2 := around(t, L{"*p", "*q", "*r"},
		Let(1).Out("*p"), Let(2).Out("*q"), Let(n).Out("*r"), Swap("*p", "*q"), Swap("*q", "*r"))
	if len(changed) == 0 && Equal(got, L{"r", n}) {
		changed = fixed(L{"*p", "*q"}, func() Stmt { return Swap("*p", "*q") })
	}
	m := mistake{}
	switch {
	case err != nil:
		m = mistake{"swap-fails", "A program that uses Swap failed: " + err.Error()}
	case Equal(got, L{n, "r"}):
		m = mistake{"swap-unanswered", "Swap leaves both variables unchanged."}
	case contains(got, "a"), contains(got, "b"):
		m = mistake{"parameter-in-quotes", `After Swap, a variable contains the string "a" or "b". The Go parameters named ` +
			"a and b hold the names of the variables to swap. Use those parameters without quotes."}
	case Equal(got, L{"r", n}) && (grade.HasCode(err2, "unbound", "*left") || Equal(twice, L{1, 2, n})):
		m = mistake{"always-left-and-right", "Swap works for *left and *right, but not for other variables. The Go " +
			"parameters named a and b hold the names of the variables to swap."}
	case Equal(got, L{"r", "r"}), Equal(got, L{n, n}):
		m = mistake{"no-third-place", "After your Swap, both variables have the same value."}
	case !Equal(got, L{"r", n}): // the check shows the values
	case len(changed) > 0 && strings.Contains(changed[0], "__"):
		m = mistake{"same-temporary", sameName("Swap", changed[0])}
	case len(changed) > 0:
		m = mistake{"takes-a-name", "Swap swaps the values, but it also overwrites the caller's " +
			"variable " + strings.Join(changed, ", ") +
			". Use GenVar to generate a unique name."}
	case err2 != nil:
		m = mistake{"only-once", "A program that uses Swap twice failed: " + err2.Error()}
	}
	t.Check("Swap", func(k *grade.C) {
		k.During(span)
		if m.code == "always-left-and-right" || m.code == "only-once" {
			k.During(spanOfTwice)
		}
		if m.code != "" {
			k.Fail(m.code, "%s", m.why)
		}
		if err == nil {
			k.Equal(got, L{"r", n}, "*left and *right have the wrong values after Swap.")
		}
		if m.code != "" {
			return // the other programs would add values that the finding is not about
		}
		if err2 == nil {
			k.During(spanOfTwice)
			k.Equal(twice, L{2, n, 1}, "The grader swapped the first two of three variables, and then the last two. The "+
				"resulting values are wrong.")
		}
		for _, pair := range []L{{nil, 1}, {1, nil}, {false, L{}}, {L{1, 2}, false}, {0, 0}} {
			got, _, span, err := around(t, L{"*p", "*q"}, Let(pair).Out(Elems("*p", "*q")), Swap("*p", "*q"), Swap("*p", "*p"))
			k.During(span)
			if err != nil {
				k.NoError(err)
				return
			}
			if !Equal(got, L{pair[1], pair[0]}) {
				k.Fail("other-values", "The grader swapped two variables with the values %v, and then swapped the first with "+
					"itself. The resulting values are wrong.", Value(pair))
				k.Equal(got, L{pair[1], pair[0]}, "")
			}
		}
	})
}

// trial is one use of Average.
type trial struct {
	name string
	list any
	want any
}

func gradeAverage(t *grade.T) {
	n := int(t.Seed())
	trials := []trial{
		{"a variable", "*mine", 5},
		{"a literal", L{1, 4}, 2.5},
		{"a literal that contains variables", L{"*four", n, n}, nil},
		{"a call", ops.Conj("*mine", 9), 6},
		{"one number", L{-7}, -7},
		{"zeros, fractions and negative numbers", L{0, -1.5, 6, 0, 0.25, -1.5, 2, 1, 3, 4, 5, 0.75}, 19.0 / 12},
	}
	trials[2].want = quotient(4+2*n, 3)
	firstCode := "" // later failures share it, but describe their own list
	for _, tr := range trials {
		var got []any
		var changed []string
		var span grade.Span
		macro, err := averageOf(tr.list)
		if err == nil {
			got, changed, span, err = around(t, L{"*answer"}, Let(L{3, 4, 8}).Out("*mine"), Let(4).Out("*four"), macro)
		}
		if len(got) == 1 && sameNumber(got[0], tr.want) {
			got[0] = tr.want
			if len(changed) == 0 {
				changed = fixed(L{"*p", "*q", "*answer"}, func() Stmt { return Average(L{1, 2}, "*answer") })
			}
		}
		m := averageMistake(tr, got, changed, err)
		firstCode = cmp.Or(firstCode, m.code)
		t.Check("Average of "+tr.name, func(k *grade.C) {
			k.During(span)
			if m.code != "" {
				k.Fail(firstCode, "%s", m.why)
			}
			if err == nil && len(got) == 1 {
				k.Equal(got[0], tr.want, "Expected the average of the numbers in the list.")
			}
		})
	}
	var span grade.Span
	calls := 0
	count := func() any { calls++; return L{2, 4} }
	macro, err := averageOf(Call(count))
	if err == nil {
		_, _, span, err = around(t, L{"*answer"}, macro)
	}
	if err != nil || calls == 0 {
		return
	}
	t.Check("Average evaluates its list only once", func(k *grade.C) {
		k.During(span)
		if calls > 1 {
			k.Fail("worked-out-twice", "Your macro evaluates the list %d times. A macro copies its argument into every place "+
				"where the argument is used, so a call that is used twice runs twice.", calls)
		}
	})
}

// errInGo is the error of a macro that panics instead of returning statements.
var errInGo = errors.New("panic:")

// averageOf is the statements of Average.
func averageOf(list any) (s Stmt, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w %v", errInGo, r)
		}
	}()
	return Average(list, "*answer"), nil
}

func averageMistake(tr trial, got []any, changed []string, err error) mistake {
	switch {
	case errors.Is(err, errInGo):
		return mistake{"computed-in-go", "Given " + tr.name + ", Average panics. A macro runs once, when the program is " +
			"defined, so variables have no values yet. (" + err.Error() + ")"}
	case grade.HasCode(err, "unbound", "*answer"):
		return mistake{"binds-another", "The caller's output variable is not bound. Its name is in the Go parameter " +
			"named out. Error: " + err.Error()}
	case err != nil && strings.Contains(err.Error(), fmt.Sprint(mine)):
		return mistake{"name-for-value", fmt.Sprintf("Given %s, Average reads an unrelated variable of its caller, which "+
			"holds %d. Error: %v", tr.name, mine, err)}
	case err != nil:
		return mistake{"average-fails", "A program that calls Average with " + tr.name + " failed: " + err.Error()}
	case Equal(got, L{0}):
		return mistake{"average-unanswered", "Average of " + tr.name + " is 0."}
	case Equal(got, L{tr.want}) && len(changed) > 0 && strings.Contains(changed[0], "__"):
		return mistake{"average-same-temporary", sameName("Average", changed[0])}
	case Equal(got, L{tr.want}) && len(changed) > 0:
		return mistake{"average-takes-a-name", "The average is correct, but Average also overwrites the caller's variable " +
			strings.Join(changed, ", ") + ". Use GenVar to generate a unique name."}
	case len(got) == 0:
		return mistake{"goes-nowhere", "The statements after Average did not run, because a statement in your macro does " +
			"not emit."}
	}
	f, isDouble := tr.want.(float64)
	if isDouble && Equal(got, L{int(f)}) {
		return mistake{"whole-numbers", "The average of " + tr.name + " must keep its fractional part."}
	}
	if want, ok := double(tr.want); ok && len(got) == 1 && want != 1 && sameNumber(got[0], 1/want) {
		return mistake{"count-by-sum", "The result equals the count divided by the sum, instead of the sum by the count."}
	}
	if sum, ok := double(sumOf(tr)); ok && len(got) == 1 && !sameNumber(sum/3, tr.want) && sameNumber(got[0], sum/3) {
		return mistake{"always-by-3", "Given " + tr.name + ", the result equals the sum divided by 3, not by the count."}
	}
	if sameNumber(got[0], sumOf(tr)) {
		return mistake{"a-sum", "The result equals the sum of the numbers instead of their average."}
	}
	return mistake{}
}

// sameNumber reports whether two values are one number, as a Long or as a Double: the task asks for neither.
// Who divides before adding is off in the last digits.
func sameNumber(a, b any) bool {
	x, ok := double(a)
	y, ok2 := double(b)
	return ok && ok2 && math.Abs(x-y) <= 1e-9*math.Abs(y)
}

func double(v any) (f float64, ok bool) {
	switch v := v.(type) {
	case int:
		return float64(v), true
	case int64:
		return float64(v), true
	case float64:
		return v, true
	}
	return 0, false
}

// sumOf is the sum of the numbers of a trial.
func sumOf(tr trial) any {
	switch tr.name {
	case "a variable":
		return 15
	case "a literal":
		return 5
	case "a call":
		return 24
	}
	return nil
}

// quotient is what ops.Div makes of two whole numbers.
func quotient(a, b int) any {
	if a%b == 0 {
		return a / b
	}
	return float64(a) / float64(b)
}
