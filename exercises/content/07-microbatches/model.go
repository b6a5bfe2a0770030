//go:build exercise

package main

import (
	"math/rand"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	// The constant plenty is an item count that is high enough to expose a hard-coded limit in the learner's code.
	plenty = 110
	// huge is an integer that neither int32 nor float64 can represent exactly.
	huge = 1<<53 + 1
)

// lookalikes are distinct strings that careless code may treat as equal. For example, "0" and "00" parse to the same
// number.
var lookalikes = []string{
	"ann", "Ann", "ann ", "änn", "anna", "0", "00", "nil", strings.Repeat("n", 40) + "1", strings.Repeat("n", 40) + "2",
}

// picker returns a function that picks a number below n. The sequence depends only on the seed.
func picker(t *grade.T) func(n int) int { return rand.New(rand.NewSource(t.Seed())).Intn }

// comparison checks a module's results against the expected values. It shows the learner the first difference, but does
// not try to explain the cause.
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

// stored() checks that the value at key in a PState equals want.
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
