//go:build exercise

package main

import (
	"errors"
	"strconv"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// So few that some tasks count nothing.
const appends = 20

const tasks = 16

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, StreamModule, Launch{Tasks: tasks, Threads: 2}))
	depot, counts := c.Depot("StreamModule", "*depot"), c.PState("StreamModule", "$$counts")
	for i := 0; i < appends; i++ {
		_, err := depot.Append(ctx, Item{"a", []string{"b", "c"}[i%2]})
		t.NoError("records can be appended", err)
	}
	t.Check("the module is unchanged", func(k *grade.C) {
		if len(t.Hops()) > 0 {
			k.Fail("module-changed", "The module was changed: its events now hop to other tasks. You will add hops in the "+
				"next exercise.")
		}
		for _, r := range t.Records("*depot") {
			if r.Why != "Random" {
				k.Fail("depot-changed", "The module was changed: *depot now uses the partitioner %s instead of Random. A later "+
					"exercise covers how the depot's partitioner affects the counts.", r.Why)
				return
			}
		}
	})

	right := true
	for _, key := range []string{"a", "b", "nobody"} {
		// What each task has counted, as the writes of the PState tell.
		actual := map[int]any{}
		for _, w := range t.Writes("$$counts") {
			if len(w.Path) > 0 && Equal(w.Path[0], key) {
				actual[w.Task] = w.New
			}
		}
		before := len(t.Reads("$$counts"))
		t.Calling(`Everywhere(ctx, c.PState("StreamModule", "$$counts"), %d, %q)`, tasks, key)
		got, err := Everywhere(ctx, counts, tasks, key)
		if !Equal(got, actual) {
			right = false
			diagnose(t, key, got, err, t.Reads("$$counts")[before:])
		}
		if err != nil {
			t.Check("Everywhere returns no error", func(k *grade.C) {
				k.During(grade.Span{})
				k.NoError(err)
			})
			return
		}
		t.NoError("Everywhere returns no error", err) // unlike Check, this leaves the call for the prompt to repeat
		t.Check("the function Everywhere finds the counts on all tasks", func(k *grade.C) {
			k.During(grade.Span{}) // a trace would show the given module, and not the learner's function
			k.Equal(got, actual, "Expected each task's count for %q.", key)
		})
	}
	if right {
		t.Check("the function Everywhere works with a different number of tasks", func(k *grade.C) {
			k.During(grade.Span{})
			c := t.Cluster()
			k.NoError(c.Launch(ctx, StreamModule, Launch{Tasks: 1}))
			_, err := c.Depot("StreamModule", "*depot").Append(ctx, Item{"a", "b"})
			k.NoError(err)
			got, err := Everywhere(ctx, c.PState("StreamModule", "$$counts"), 1, "a")
			k.NoError(err)
			if !Equal(got, map[int]any{0: 1}) {
				k.Fail("always-16-tasks", "With a single task, the function Everywhere returned %v, but there is exactly one "+
					"count, on task 0.", Value(got))
			}
		})
	}
	sum := strconv.Itoa(appends)
	t.Check("Why is the correct explanation", func(k *grade.C) {
		k.Choose("Why", Why, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The variable Why is not set yet. Look at what the function Everywhere returns, then choose an explanation."},
			{Name: "Lost", Text: Lost, Code: "nothing-is-lost",
				Why: `The counts of "a" on all tasks add up to ` + sum + ", the number of appends, so no increment was " +
					"lost. A task runs one event at a time."},
			{Name: "Late", Text: Late, Code: "nothing-is-late",
				Why: "Each call to Append waits until the record has been processed, so all writes have finished before the " +
					"client reads. Look at where the counts are written."},
			{Name: "InOtherPlaces", Text: InOtherPlaces},
			{Name: "Twice", Text: Twice, Code: "nothing-is-twice",
				Why: `The counts of "a" on all tasks add up to ` + sum + ", the number of appends, so every record was " +
					"processed exactly once."},
		})
	})
}

// diagnose says what is wrong with what came for a key, by what Everywhere has asked the tasks.
func diagnose(t *grade.T, key string, got map[int]any, err error, reads []grade.Read) {
	asked := map[int]bool{}
	for _, r := range reads {
		asked[r.Task] = true
	}
	nils, zeros, lists := 0, 0, 0
	for _, v := range got {
		if _, ok := v.([]any); ok {
			lists++
		}
		if v == nil {
			nils++
		}
		if Equal(v, 0) {
			zeros++
		}
	}
	switch {
	case errors.Is(err, ErrNotOne):
		t.Diagnose("one-value-wanted", "The function Everywhere fails, because SelectOne requires exactly one value "+
			"from its path.\nError: %v", err)
	case err != nil:
	case len(reads) == 0:
		t.Diagnose("not-looked", "The function Everywhere does not read from any task yet.")
	case strings.Contains(reads[0].Path, `"`) && !strings.Contains(reads[0].Path, strconv.Quote(key)):
		t.Diagnose("another-key", "The function Everywhere was called with the key %q, but the path %s does not contain "+
			"that key.", key, reads[0].Path)
	case len(asked) == 1 && len(reads) > 1:
		t.Diagnose("routes-by-key", "The function Everywhere sent every select to task %d. The task is determined by "+
			"the hash of the key passed to PKey, or else of the path's first key.", reads[0].Task)
	case len(asked) < tasks:
		t.Diagnose("not-every-task", "The function Everywhere queried only %d of the %d tasks.", len(asked), tasks)
	case lists > 0:
		t.Diagnose("lists-not-counts", "The function Everywhere returns lists instead of counts.")
	case nils > 0:
		t.Diagnose("nil-is-no-count", "The function Everywhere returns nil for %d of the tasks. It must return only the "+
			"stored counts of %q, and omit the tasks that have none.", nils, key)
	case zeros > 0:
		t.Diagnose("zero-is-no-count", "The function Everywhere returns 0 for %d of the tasks. It must return only the "+
			"stored counts of %q, and omit the tasks that have none.", zeros, key)
	}
}

var remedies = []grade.Advice{
	{Code: "module-changed", Text: "In this exercise, leave the module unchanged and investigate the wrong counts."},
	{Code: "depot-changed", Text: "In this exercise, leave the module unchanged and investigate the wrong counts."},
	{Code: "one-value-wanted", Text: "Use Select, which returns a list that may be empty."},
	{Code: "not-looked", Text: "To see where the increments went, read the count from every task, as the exercise " +
		"describes."},
	{Code: "another-key", Text: "The path must use the Go parameter named key."},
	{Code: "lists-not-counts", Text: "Take the count out of the list."},
}
