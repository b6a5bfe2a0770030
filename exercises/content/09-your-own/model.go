//go:build exercise

package main

import (
	"maps"
	"math/rand"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	// plenty is an item count that is large enough to expose a hard-coded limit in a learner's code.
	plenty = 110
	// huge is an integer that neither int32 nor float64 can represent exactly.
	huge = 1<<53 + 1
)

// lookalikes are different strings that a module could mistake for each other, for example if it ignores case, parses
// numbers or truncates keys.
var lookalikes = []string{
	"ann", "Ann", "ann ", "änn", "anna", "0", "00", "nil", strings.Repeat("n", 40) + "1", strings.Repeat("n", 40) + "2",
}

// picker returns a function that picks a number below n. The sequence depends only on the seed.
func picker(t *grade.T) func(n int) int { return rand.New(rand.NewSource(t.Seed())).Intn }

// comparison checks a module's results against a model. If they differ, it reports the first difference to the learner,
// without diagnosing a cause.
type comparison struct {
	t     *grade.T
	check string
	after string // describes the scenario, at the end of each failure message
}

func (c comparison) equal(got, want any, what string, args ...any) bool {
	ok := Equal(got, want)
	c.t.Check(c.check, func(k *grade.C) {
		if !ok {
			k.Fail("differs-from-model", what+" "+c.after, args...)
			k.Equal(got, want, "")
		}
	})
	return ok
}

// The stored method checks that the value at key in a PState equals want.
func (c comparison) stored(p *PState, name string, key, want any) bool {
	got, err := p.SelectOne(c.t.Context(), Key(key))
	c.t.NoError(name+" can be read", err)
	return c.equal(got, want, "%s has the wrong value for %#v.", name, key)
}

// offer appends a record unless a shortened run omits it, and reports whether it did.
func offer(t *grade.T, d *Depot, record any) bool {
	if t.Omits(record) {
		return false
	}
	feed(t, d, record)
	return true
}

// feed appends records, one after the other.
func feed(t *grade.T, d *Depot, records ...any) {
	for _, r := range records {
		if _, err := d.Append(t.Context(), r); err != nil {
			t.NoError("records can be appended", err)
		}
	}
}

// entries compares two maps key by key, so that a failure shows only one differing entry. If got is nil, it counts as
// an empty map.
func (c comparison) entries(got any, want M, name string) bool {
	have, isMap := got.(map[any]any)
	if !isMap && got != nil {
		return c.equal(got, want, "%s is not a map.", name)
	}
	if Equal(M(have), want) {
		return c.equal(nil, nil, "")
	}
	for _, key := range slices.SortedFunc(maps.Keys(want), Compare) {
		if !c.equal(have[key], want[key], "%s has the wrong entry for %v.", name, quoted(key)) {
			return false
		}
	}
	return c.equal(got, want, "%s has additional entries.", name)
}

func quoted(key any) any {
	if s, ok := key.(string); ok {
		return strconv.Quote(s)
	}
	return Value(key)
}

// The ambiguous function returns pairs of strings that collide when joined into one key. For example, ("a:b", "c") and
// ("a", "b:c") both give "a:b:c". The second string of each pair is unique, so it can serve as an ID.
//
// Keys collide only within a partition, so launch the module with a single task.
func ambiguous() (pairs [][2]string) {
	for i, sep := range []string{"", ":", "/", "-", "|", " ", ".", "_", ",", "#"} {
		a, b, c := "a"+strconv.Itoa(i), "b", "c"+strconv.Itoa(i)
		pairs = append(pairs, [2]string{a, b + sep + c}, [2]string{a + sep + b, c}, [2]string{b + sep + c, a},
			[2]string{c, a + sep + b})
	}
	return pairs
}

// singleTask launches a module on one task.
func singleTask(t *grade.T, m *ModuleDef) *Cluster {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: 1, Threads: 1}))
	return c
}

// The idle function advances the simulated clock by 40 days. It pauses the microbatch topologies meanwhile, because
// running them once per simulated minute would slow down the grader.
func idle(t *grade.T, c *Cluster, m *ModuleDef) {
	t.Settle()
	t.Together(c, m, func() { t.Pass(40 * 24 * time.Hour) })
}
