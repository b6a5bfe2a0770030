//go:build exercise

package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// most is how many emits are taken before a loop is called endless.
const most = 200

var errEndless = errors.New("the operation never stops emitting")

// answer is what ExplodeMap emits for a map.
type answer struct {
	m    any
	got  L // pairs
	want L
	err  error
	span grade.Span
}

func Grade(t *grade.T) {
	n := int(t.Seed())
	answers := []answer{
		{m: M{"a": 1, "b": 2, "c": 3}, want: L{L{"a", 1}, L{"b", 2}, L{"c", 3}}},
		{m: M{n: "x"}, want: L{L{n, "x"}}},
		{m: M{2: L{n}, 10: M{"in": n}, -1: nil}, want: L{L{-1, nil}, L{2, L{n}}, L{10, M{"in": n}}}},
		{m: M{}, want: L{}},
		{m: nil, want: L{}},
		{m: M{"": false, "A": 0, "a": 0, "b": L{}}, want: L{L{"", false}, L{"A", 0}, L{"a", 0}, L{"b", L{}}}},
	}
	answers = ask(t, answers)
	diagnose(t, answers)
	if all(answers, func(want L) L { return want }) {
		t.Check("ExplodeMap iterates with a Loop", func(k *grade.C) {
			if !loops(t) {
				k.Fail("no-loop", "The entries are correct, but ExplodeMap does not use a Loop. The exercise is to implement the "+
					"iteration yourself instead of calling an existing operation.")
			}
		})
	}
	for _, a := range answers {
		name := "entries of nil"
		if a.m != nil {
			name = fmt.Sprint("entries of ", Value(a.m))
		}
		t.Check(name, func(k *grade.C) {
			k.During(a.span)
			if len(a.got) > most {
				k.True(false, "ExplodeMap never stops emitting.")
				return
			}
			k.NoError(a.err)
			if a.err == nil {
				k.Equal(a.got, a.want, "ExplodeMap did not emit the expected keys and values.")
			}
		})
	}
}

// ask calls ExplodeMap in a module, whose journal shows each emit, and returns the answers up to the
// first error.
func ask(t *grade.T, answers []answer) []answer {
	var emitted L
	take := func(k, v any) error {
		if emitted = append(emitted, L{k, v}); len(emitted) > most {
			return errEndless
		}
		return nil
	}
	m := Module("Calls", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*maps", Random)
		topologies.Stream("calls").Source("*maps", "*map",
			ExplodeMap.Call("*map").Out("*k", "*v"),
			Call(take, "*k", "*v"),
		)
	})
	c := t.Cluster()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		if grade.HasCode(err, "too-many-outputs") {
			t.Diagnose("a-pair-is-one-value", "ExplodeMap emits one value at a time, but its caller binds two variables, the "+
				"key and the value. An entry is a single value: a list with two elements. Destructure it and pass both parts to "+
				"Emit.")
		}
		t.NoError("ExplodeMap can be called with a map", err)
	}
	for i := range answers {
		a := &answers[i]
		emitted = L{}
		a.span = t.Span(func() { _, a.err = c.Depot("Calls", "*maps").Append(t.Context(), a.m) })
		if a.got = emitted; a.err != nil {
			return answers[:i+1]
		}
	}
	return answers
}

// loops reports whether there is a Loop: it binds its variables in each turn, and what it emits, in one place.
func loops(t *grade.T) bool {
	names := map[string]string{}
	for _, b := range t.Binds() {
		text := strings.Join(b.Names, " ")
		if before := names[b.At]; before != "" && before != text {
			return true
		}
		names[b.At] = text
	}
	return false
}

// all reports whether each answer is what f makes of the right one.
func all(answers []answer, f func(want L) L) bool {
	for _, a := range answers {
		if a.err != nil || !Equal(a.got, f(a.want)) {
			return false
		}
	}
	return true
}

func diagnose(t *grade.T, answers []answer) {
	three, failed := answers[0], answers[len(answers)-1].err
	text := ""
	if failed != nil {
		text = failed.Error()
	}
	switch {
	case strings.Contains(text, errEndless.Error()) && len(three.got) > 3 && Equal(three.got[:3], three.want):
		t.Diagnose("never-empty", "After the last entry, ExplodeMap keeps emitting nil as both key and value. If you "+
			"use ops.Rest, replace it with ops.Next. After the last entry, ops.Rest returns an empty list, which counts "+
			"as true; ops.Next returns nil. Also check that the variable in the If has its * prefix. Without the prefix, "+
			"the name is a string, which counts as true.")
	case strings.Contains(text, errEndless.Error()) && !Equal(three.got[1], three.got[0]):
		t.Diagnose("other-entries", "ExplodeMap never stops emitting; its second emit is %v. "+
			"Pass the remaining entries to Continue. To get them, apply ops.Next to the loop variable. Check that the "+
			"variable's name has its * prefix.", Value(three.got[1]))
	case strings.Contains(text, errEndless.Error()):
		t.Diagnose("endless", "ExplodeMap emits the same entry forever. Continue sets the next value of the loop variable, "+
			"so pass only the remaining entries to Continue.")
	case grade.HasCode(failed, "second-continue"):
		t.Diagnose("two-continues", "Continue runs more than once in one iteration. Each iteration of the loop should "+
			"handle only one entry. Error: %s", text)
	case failed != nil:
	case all(answers, func(L) L { return L{} }) && strings.Contains(t.Printed(), "not yet:"):
		t.Diagnose("unanswered", "ExplodeMap still only prints the map and does not emit.")
	case all(answers, func(L) L { return L{} }):
		t.Diagnose("nothing-comes-out", "ExplodeMap emits nothing to its caller. An Emit inside a Loop passes its values "+
			"only to the statements after the loop. To pass them on to the caller, add a second Emit after the loop.")
	case all(answers, names):
		t.Diagnose("names-for-values", `ExplodeMap emits the strings "key" and "value" for every entry. `+
			`A variable name needs its * prefix.`)
	case all(answers, func(want L) L { return want[:min(1, len(want))] }):
		t.Diagnose("one-turn", "ExplodeMap emits only the first entry. After the Emit, call Continue with the remaining "+
			"entries.")
	case all(answers, func(want L) L { return want[min(1, len(want)):] }):
		t.Diagnose("first-left-out", "The first entry is missing. Use ops.Next only in the Continue.")
	case all(answers, func(want L) L { return want[:max(0, len(want)-1)] }):
		t.Diagnose("last-left-out", "The last entry is missing. Emit the current entry even if it is the last one.")
	case all(answers, turned):
		t.Diagnose("value-first", "ExplodeMap emits the value before the key. An entry is a [key value] pair.")
	case all(answers, backwards):
		t.Diagnose("backwards", "ExplodeMap emits the entries in reverse order. Emit them in key order, as ops.Seq returns "+
			"them.")
	case all(answers, func(want L) L { return append(append(L{}, want...), L{nil, nil}) }):
		t.Diagnose("one-too-many", "ExplodeMap emits one extra time at the end, with nil as both key and value, even "+
			"for an empty map. Before you take the first entry, check that at least one entry remains.")
	case Equal(answers[3].got, L{L{nil, nil}}):
		t.Diagnose("empty-emits", "For an empty map, ExplodeMap emits nil as both key and value. Before you take the "+
			"first entry, check that at least one entry remains.")
	case all(answers, twice):
		t.Diagnose("each-twice", "ExplodeMap emits each entry twice. It needs only two Emit statements: one inside the "+
			"loop and one after the loop.")
	}
}

// names is what is emitted by who forgets the signs.
func names(want L) L {
	out := L{}
	for range want {
		out = append(out, L{"key", "value"})
	}
	return out
}

func turned(want L) L {
	out := L{}
	for _, e := range want {
		p := e.(L)
		out = append(out, L{p[1], p[0]})
	}
	return out
}

func backwards(want L) L {
	out := L{}
	for i := len(want) - 1; i >= 0; i-- {
		out = append(out, want[i])
	}
	return out
}

func twice(want L) L {
	out := L{}
	for _, e := range want {
		out = append(out, e, e)
	}
	return out
}
