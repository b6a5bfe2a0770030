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
		if grade.HasCode(a.err, "second-continue") {
			t.Diagnose("two-continues", "Continue runs more than once in one iteration. Error: %v", a.err)
		}
		t.Check(name, func(k *grade.C) {
			k.During(a.span)
			if len(a.got) > most {
				k.Fail(endlessCode(a), "ExplodeMap was stopped after more than %d emits; expected %d. The first five were %v.",
					most, len(a.want), Value(a.got[:5]))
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
			t.Diagnose("a-pair-is-one-value", "An Out binds more variables than there are emitted values. An entry is a "+
				"single value, a list with two elements, but ExplodeMap must emit two values. Error: %v", err)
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

// endlessCode classifies an answer that does not stop emitting.
func endlessCode(a answer) string {
	switch {
	case Equal(a.got[:len(a.want)], a.want):
		return "never-empty"
	case Equal(a.got[1], a.got[0]):
		return "endless"
	}
	return "other-entries"
}

// diagnose describes a pattern that all answers have.
func diagnose(t *grade.T, answers []answer) {
	switch {
	case all(answers, func(L) L { return L{} }) && strings.Contains(t.Printed(), "not yet:"):
		t.Diagnose("unanswered", "ExplodeMap still only prints the map and does not emit.")
	case all(answers, func(L) L { return L{} }):
		t.Diagnose("nothing-comes-out", "ExplodeMap emits nothing to its caller. No Emit ran in its body outside a "+
			"Loop.")
	case all(answers, names):
		t.Diagnose("names-for-values", `ExplodeMap emits the strings "key" and "value" for every entry. `+
			`A variable name needs its * prefix.`)
	case all(answers, func(want L) L { return want[:min(1, len(want))] }):
		t.Diagnose("one-turn", "ExplodeMap emits only the first entry.")
	case all(answers, func(want L) L { return want[min(1, len(want)):] }):
		t.Diagnose("first-left-out", "The first entry is missing.")
	case all(answers, func(want L) L { return want[:max(0, len(want)-1)] }):
		t.Diagnose("last-left-out", "The last entry is missing.")
	case all(answers, turned):
		t.Diagnose("value-first", "ExplodeMap emits the value before the key. An entry is a [key value] pair.")
	case all(answers, backwards):
		t.Diagnose("backwards", "ExplodeMap emits the entries in reverse order instead of key order.")
	case all(answers, func(want L) L { return append(append(L{}, want...), L{nil, nil}) }):
		t.Diagnose("one-too-many", "ExplodeMap emits one extra time at the end, with nil as both key and value.")
	case all(answers, nilIfEmpty):
		t.Diagnose("empty-emits", "For an empty map, ExplodeMap emits nil as both key and value, but must not emit.")
	case all(answers, twice):
		t.Diagnose("each-twice", "ExplodeMap emits each entry twice.")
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

func nilIfEmpty(want L) L {
	if len(want) == 0 {
		return L{L{nil, nil}}
	}
	return want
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
