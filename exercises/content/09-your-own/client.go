//go:build exercise

package main

import (
	"errors"
	"maps"
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// everyFault runs a scenario once for each point at which a single fault can occur. It tries lost messages first,
// because they are the easiest faults for a learner to follow.
//
// A failed check stops the grader. The result is therefore always true, and exists only so that calls can be chained
// with &&.
func everyFault(t *grade.T, scenario func(t *grade.T)) bool {
	for _, faults := range []string{"lose", "stop", "double; delay; rerun"} {
		t.Explore(faults, 1, scenario)
	}
	return true
}

// named() returns the name of a check, with a suffix if the current run injects a fault.
func named(t *grade.T, check string) string {
	if t.Faults() == "" {
		return check
	}
	return check + " after any single fault"
}

func launch(t *grade.T, m *ModuleDef) *Cluster {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: tasks, Threads: tasks}))
	return c
}

// nameOn generates a name that starts with prefix and hashes to a chosen task. Distance 0 chooses the same task as key,
// distance 1 the next task, and so on, wrapping around.
func nameOn(prefix, key string, distance int) string {
	return HashingKeys(prefix+"-", tasks)[(grade.TaskOf(key, tasks)+distance)%tasks]
}

// store appends a record without waiting for it to be processed. It resends the record if the response is lost.
func store(t *grade.T, d *Depot, record any) {
	t.NoError("records can be appended", t.Ask(func() error {
		_, err := d.Append(t.Context(), record, AppendAck)
		return err
	}))
}

// request appends a record and returns the response. If a fault prevents a response, it resends the record. That
// includes the failure of a topology, which has lost a hop or an append of its own.
func request(t *grade.T, d *Depot, record any) Acks {
	acks, err := d.Append(t.Context(), record)
	var failed *TopologyError
	if errors.Is(err, ErrUnanswered) || errors.Is(err, ErrTimeout) || errors.As(err, &failed) && t.Faults() != "" {
		t.Settle()
		acks, err = d.Append(t.Context(), record)
	}
	t.NoError("records can be appended", err)
	return acks
}

// responds reports whether the ack of any topology equals value.
func responds(acks Acks, value string) bool {
	for _, topology := range slices.Sorted(maps.Keys(acks)) {
		if Equal(acks[topology], value) {
			return true
		}
	}
	return false
}

// selectAll returns all values that path selects in a PState.
func selectAll(t *grade.T, c *Cluster, module, pstate string, path ...Nav) (got []any) {
	t.NoError(pstate+" can be read", t.Ask(func() (err error) {
		got, err = c.PState(module, pstate).Select(t.Context(), path...)
		return err
	}))
	return got
}

// strayed looks for a write that stored key on the wrong task. The correct task is taken from the PState's latest read,
// so the caller must have just read key.
func strayed(t *grade.T, pstate, key string) (w grade.Write, ok bool) {
	reads := t.Reads(pstate)
	if len(reads) == 0 {
		return w, false
	}
	for _, w := range t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) && w.Task != reads[len(reads)-1].Task {
			return w, true
		}
	}
	return w, false
}

// traceEffect makes a failed check show what the records of a span did to a value, which the caller has just read. It
// does nothing in a run with a fault, which can make a record run again after its span.
func traceEffect(t *grade.T, k *grade.C, span grade.Span, module, pstate string, keys ...any) {
	if reads := t.Reads(pstate); len(reads) > 0 && t.Faults() == "" {
		k.During(span)
		k.About(module, pstate, reads[len(reads)-1].Task, keys...)
	}
}

// scattered reports whether the records that match were appended to more than one partition of the depot.
func scattered(t *grade.T, depot string, match func(record any) bool) bool {
	partitions := map[int]bool{}
	for _, r := range t.Records(depot) {
		if match(r.Value) {
			partitions[r.Task] = true
		}
	}
	return len(partitions) > 1
}
