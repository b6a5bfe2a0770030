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
			if Equal(w.Path[0], key) {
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
		t.NoError("Everywhere returns no error", err)
		t.Check("the function Everywhere finds the counts on all tasks", func(k *grade.C) {
			k.Equal(got, actual, "Expected each task's count for %q.", key)
		})
	}
	t.Check("the function Everywhere works with a different number of tasks", func(k *grade.C) {
		if !right {
			return
		}
		c := t.Cluster()
		k.NoError(c.Launch(ctx, StreamModule, Launch{Tasks: 1}))
		_, err := c.Depot("StreamModule", "*depot").Append(ctx, Item{"a", "b"})
		k.NoError(err)
		got, err := Everywhere(ctx, c.PState("StreamModule", "$$counts"), 1, "a")
		k.NoError(err)
		if !Equal(got, map[int]any{0: 1}) {
			k.Fail("always-16-tasks", "With a single task, the function Everywhere returned %v, but there is exactly one "+
				"count, on task 0.", got)
		}
	})
	sum := strconv.Itoa(appends)
	t.Check("Why is the correct explanation", func(k *grade.C) {
		k.Choose("Why", Why, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The variable Why is not set yet. Look at what the function Everywhere returns, then choose an explanation."},
			{Name: "Lost", Text: Lost, Code: "nothing-is-lost",
				Why: "The counts that Everywhere returns add up " +
					"to " + sum + ", the number of appends, so no increment was lost. A task " +
					"runs one event at a time."},
			{Name: "Late", Text: Late, Code: "nothing-is-late",
				Why: "Each call to Append waits until the record has been processed, so all writes have finished before the " +
					"client reads. Look at where the counts are written."},
			{Name: "InOtherPlaces", Text: InOtherPlaces},
			{Name: "Twice", Text: Twice, Code: "nothing-is-twice",
				Why: "The counts that Everywhere returns add up " +
					"to " + sum + ", the number of appends, so every record was processed " +
					"exactly once."},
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
		t.Diagnose("one-value-wanted", "The function Everywhere fails when it reads from a task that has no count for "+
			"the key. There, the path does not visit one value, but SelectOne requires exactly one value.")
	case err != nil:
	case len(reads) == 0:
		t.Diagnose("not-looked", "The function Everywhere does not read from any task yet.")
	case !strings.Contains(reads[0].Path, strconv.Quote(key)):
		t.Diagnose("another-key", "The function Everywhere was called with the key %q, but the path %s does not contain "+
			"that key.", key, reads[0].Path)
	case len(asked) == 1 && len(reads) > 1:
		t.Diagnose("routes-by-key", "The function Everywhere returns the same count for every task, because every select "+
			"was sent to the same task. By default, the hash of the key determines the task.")
	case len(asked) < tasks:
		t.Diagnose("not-every-task", "The function Everywhere queried only %d of the %d tasks.", len(asked), tasks)
	case lists > 0:
		t.Diagnose("lists-not-counts", "The function Everywhere returns lists instead of counts.")
	case nils > 0:
		t.Diagnose("nil-is-no-count", "The function Everywhere returns nil for %d tasks that have no count. The navigator "+
			"Key visits nil if the key is missing, whereas the navigator Must visits only keys that exist.", nils)
	case zeros > 0:
		t.Diagnose("zero-is-no-count", "The function Everywhere returns 0 for %d tasks that have no count, but it must "+
			"omit those tasks. The navigator Must visits only keys that exist.", zeros)
	}
}

var remedies = []grade.Advice{
	{Code: "module-changed", Text: "In this exercise, leave the module unchanged and investigate the wrong counts."},
	{Code: "depot-changed", Text: "In this exercise, leave the module unchanged and investigate the wrong counts."},
	{Code: "always-16-tasks", Text: "Take the number of tasks from the parameter named tasks."},
	{Code: "one-value-wanted", Text: "Use Select, which returns a list that may be empty."},
	{Code: "not-looked", Text: "To see where the increments went, read the count from every task, as the exercise " +
		"describes."},
	{Code: "another-key", Text: "Use the Go parameter named key, without quotes."},
	{Code: "routes-by-key", Text: "Use PKey to choose a different task."},
	{Code: "not-every-task", Text: `To reach every task, use the keys from HashingKeys("probe-", tasks). It returns ` +
		"one key per task, in task order, so PKey(keys[i]) sends a select to task i."},
	{Code: "lists-not-counts", Text: "Select always returns a list. Here, the list either contains one count or is " +
		"empty. Take the count out of the list."},
}
