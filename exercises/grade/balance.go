package grade

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Shares checks that the load is spread across all of the module's tasks. It examines the depots and the named PStates.
// Call it after the other checks have passed.
//
// Shares detects two mistakes that still give correct results. If a depot is partitioned by a key that the records
// lack, all records go to one task. If a write comes after an AllPartition statement, every task repeats the write.
func (t *T) Shares(tasks int, pstates ...string) (passed bool) {
	t.Check("the load is spread across the tasks", func(c *C) {
		t.checkDepotKeys(c)
		for _, name := range pstates {
			if w, ok := t.writtenEverywhere(name, tasks); ok {
				cause := ""
				if h, _ := t.HopTo(w); h.Why == "AllPartition" {
					cause = " Every statement that follows AllPartition runs on every task."
				}
				c.FailAt(w.At, w.Event, "on-every-task", "The results are correct, but this value is written on all %d tasks, "+
					"although clients read it from only one task.%s", tasks, cause)
			}
		}
		passed = c.check.Status == Passed
	})
	return passed
}

// Spread checks that the given PStates are partitioned by their top-level keys across the module's tasks. It catches a
// learner who avoids partitioning by declaring everything Global.
//
// Call Spread after the other checks have passed. Use it only if the exercise asks for partitioning. In other
// exercises, keeping a small amount of data on one task is a valid design.
func (t *T) Spread(tasks int, pstates ...string) (passed bool) {
	t.Check("the data is spread across the tasks", func(c *C) {
		for _, name := range pstates {
			if w, ok := t.onlyOnTask0(name, tasks); ok {
				c.FailAt(w.At, w.Event, "on-one-task", "The results are correct, but all of %s is stored on task 0. That task "+
					"does work that %d tasks should share. If you declare a PState without the Global option, each task stores one "+
					"partition of the PState. Use HashPartition to hop to the task that stores a given key.", name, tasks)
				return
			}
		}
		passed = true
	})
	return passed
}

// onlyOnTask0 reports whether all writes to a PState happened on task 0, even though their keys hash to several tasks.
// If so, it also returns the last write to a key.
func (t *T) onlyOnTask0(pstate string, tasks int) (last Write, ok bool) {
	homes := map[int]bool{}
	for _, w := range t.Writes(pstate) {
		if w.Task != 0 {
			return Write{}, false
		}
		if len(w.Path) > 0 {
			homes[TaskOf(w.Path[0], tasks)] = true
			last = w
		}
	}
	return last, len(homes) > 1
}

// checkDepotKeys fails the check c if a depot is partitioned with HashBy(key), but none of its records has that key.
func (t *T) checkDepotKeys(c *C) {
	first, keyed := map[string]*journal.Entry{}, map[string]bool{}
	t.entries(journal.Append, func(e *journal.Entry) {
		if first[e.Object] == nil {
			first[e.Object] = e
		}
		keyed[e.Object] = keyed[e.Object] || Field(e.New, hashByKey(e)) != nil
	})
	t.entries(journal.Append, func(e *journal.Entry) {
		key := hashByKey(e)
		if first[e.Object] != e || key == "" || keyed[e.Object] {
			return
		}
		help := "Which field of the record should determine its partition?"
		if name := keyWithoutSigil(e.New, key); name != "" {
			help = fmt.Sprintf("Did you mean HashBy(%q)? HashBy takes a field name, and only dataflow variables have a prefix "+
				"such as *.", name)
		}
		c.FailAt("", e.ID, "hashes-nothing", "The results are correct, but all records in %s go to task %d. HashBy(%q) "+
			"looks for a field that none of the records has, so it always hashes nil. %s", e.Object, e.Task, key, help)
	})
}

// hashByKey returns the argument of the HashBy partitioner that routed the append e. It returns "" if the depot uses
// another partitioner.
func hashByKey(e *journal.Entry) (key string) {
	if _, err := fmt.Sscanf(e.Why, "HashBy(%q)", &key); err != nil {
		return ""
	}
	return key
}

// writtenEverywhere looks for a PState path that every task has written to. It returns one of the writes to that path.
func (t *T) writtenEverywhere(pstate string, tasks int) (w Write, ok bool) {
	on := map[string]map[int]bool{}
	for _, w := range t.Writes(pstate) {
		path, err := value.From(w.Path)
		if err != nil {
			continue
		}
		place := value.String(path)
		if on[place] == nil {
			on[place] = map[int]bool{}
		}
		on[place][w.Task] = true
		if len(on[place]) == tasks && tasks > 1 {
			return w, true
		}
	}
	return Write{}, false
}

// Balanced checks that the load on the named depots and PStates has been spread over all tasks since the last launch.
// It counts the records of a depot and the writes to a PState. The scenario must first use enough distinct keys to
// reach every task, about 16 per task.
func (t *T) Balanced(tasks int, objects ...string) (passed bool) {
	t.Check("the load is spread across the tasks", func(c *C) {
		for _, name := range objects {
			counts := make([]int, tasks)
			for _, e := range t.recorded() {
				switch {
				case e.Kind == journal.Launch:
					clear(counts)
				case (e.Kind == journal.Append || e.Kind == journal.Write) && e.Object == name && e.Task < tasks:
					counts[e.Task]++
				}
			}
			if least := slices.Min(counts); least == 0 || slices.Max(counts) > 8*least {
				c.Fail("unbalanced", "The grader used many different keys, but %s is not spread evenly across all %d tasks. "+
					"The numbers of writes per task are %v.", name, tasks, counts)
				return
			}
		}
		passed = true
	})
	return passed
}
