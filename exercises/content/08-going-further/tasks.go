//go:build exercise

package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// writesToKey returns the writes to a top-level key of a PState.
func writesToKey(t *grade.T, pstate string, key any) []grade.Write {
	return slices.DeleteFunc(t.Writes(pstate), func(w grade.Write) bool {
		return len(w.Path) == 0 || !Equal(w.Path[0], key)
	})
}

// writeOnWrongTask returns a write of a key on another task than the one from which the grader has read that key, and a
// sentence about it. The sentence is empty if there is no such write.
func writeOnWrongTask(t *grade.T, pstate, key string) (grade.Write, string) {
	reads := t.Reads(pstate)
	i := slices.IndexFunc(reads, func(r grade.Read) bool { return r.Path == fmt.Sprintf("Key(%q)", key) })
	for _, w := range writesToKey(t, pstate, key) {
		if i >= 0 && w.Task != reads[i].Task {
			return w, fmt.Sprintf("Clients read %s[%q] from task %d, but your code wrote that key on another task.",
				pstate, key, reads[i].Task)
		}
	}
	return grade.Write{}, ""
}

// reachesTask reports whether one of the hops of a query ends on a task.
func reachesTask(hops []grade.Hop, task int) bool {
	return slices.ContainsFunc(hops, func(h grade.Hop) bool {
		return h.To == task && !strings.HasPrefix(h.Why, "records of") // a microbatch can run during the query
	})
}

// onTasks returns a phrase such as "on 4 tasks", for a message to the learner.
func onTasks(n int) string {
	if n == 1 {
		return "on a single task"
	}
	return fmt.Sprintf("on %d tasks", n)
}
