//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// client sends requests to a module that runs on its own test cluster.
type client struct {
	t *grade.T
	c *Cluster
	m *ModuleDef
	// span, if set, is the part of the run that a failure of expect is traced from.
	span *grade.Span
}

func launch(t *grade.T, m *ModuleDef) client {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: tasks, Threads: tasks}))
	return client{t: t, c: c, m: m}
}

// everyFault runs a scenario once for each possible single fault. A failed check stops the grader.
func everyFault(t *grade.T, scenario func(t *grade.T)) {
	for _, faults := range []string{"lose", "stop", "double; delay; rerun"} {
		t.Explore(faults, 1, scenario)
	}
}

// manyRecords is the check of the scenarios for someFaults.
const manyRecords = "many records have the correct result, also with a sample of faults"

// someFaults runs a scenario that is too large for everyFault with a sample of the single faults.
func someFaults(t *grade.T, scenario func(t *grade.T)) {
	t.Sample("lose; stop; rerun 3 records", 12, scenario)
}

// send appends each record to a depot exactly once, and waits until all are processed. A microbatch topology receives
// them in a single microbatch.
func (c client) send(depot string, records ...any) {
	c.t.Together(c.c, c.m, func() {
		for _, r := range records {
			// Check the error only in a run without faults. A fault can make Deliver fail, but the record is still
			// stored and the topology retries it.
			if _, err := c.t.Deliver(c.c.Depot(c.m.Name, depot), r); c.t.Faults() == "" {
				c.t.NoError("records can be appended", err)
			}
		}
	})
	c.t.Settle()
}

func (c client) query(name string, args ...any) (got any) {
	c.t.WithoutFaults(func() {
		var err error
		got, err = c.c.Query(c.m.Name, name).Invoke(c.t.Context(), args...)
		c.t.NoError("the query "+name+" can be invoked", err)
	})
	return got
}

// elements returns the elements of the set at a key of a PState.
func (c client) elements(pstate, key string) (got Set) {
	c.t.WithoutFaults(func() {
		all, err := c.c.PState(c.m.Name, pstate).Select(c.t.Context(), Key(key), All)
		c.t.NoError(pstate+" can be read", err)
		got = Set(all)
	})
	return got
}

// during returns a client whose failed checks are traced from a span.
func (c client) during(span grade.Span) client {
	c.span = &span
	return c
}

// expect checks that got equals want. Only the first mismatch of a grader run is reported, because it may be the cause
// of the later ones.
func (c client) expect(check string, got, want any, code, why string, args ...any) {
	if c.t.Faults() != "" && check != manyRecords {
		check += " after any single fault"
	}
	if Equal(got, want) {
		c.t.Check(check, func(*grade.C) {})
		return
	}
	c.t.Check(check, func(k *grade.C) {
		if c.span != nil {
			k.During(*c.span)
		}
		k.Fail(code, why, args...)
		k.Equal(got, want, "")
	})
	c.t.Stop()
}
