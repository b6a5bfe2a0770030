package grade

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Shares is a check for the end of a run that was right in all else: the tasks share the work. With two slips the
// answers are right, and the work is not shared: a depot that hashes a key which no record has sends all to one task,
// and what is written behind AllPartition is written on every task. The run had so many tasks; the PStates are those
// that are to have each thing in one place.
func (t *T) Shares(tasks int, pstates ...string) (held bool) {
	t.Check("the load is spread across the tasks", func(c *C) {
		t.unkeyed(c)
		for _, name := range pstates {
			if w, ok := t.everywhere(name, tasks); ok {
				c.FailAt(w.At, w.Event, "on-every-task", "The results are correct, but this value is written on all %d tasks, "+
					"although clients read it from only one task. Every statement that follows AllPartition runs on every "+
					"task.", tasks)
			}
		}
		held = c.check.Status == Passed
	})
	return held
}

// Spread is a check for the end of a run that was right in all else: each task has a part of some PStates, whose first
// keys say where. Global puts all of them on one task, and then the answers are right without a hop. The run had so
// many tasks. It is for exercises that say what is where: a few things may well be on one task.
func (t *T) Spread(tasks int, pstates ...string) (held bool) {
	t.Check("the data is spread across the tasks", func(c *C) {
		for _, name := range pstates {
			if w, ok := t.gathered(name, tasks); ok {
				c.FailAt(w.At, w.Event, "on-one-task", "The results are correct, but all of %s is stored on task 0. That task "+
					"does work that %d tasks should share. If you declare a PState without the Global option, each task stores one "+
					"partition of the PState. Use HashPartition to hop to the task that stores a given key.", name, tasks)
				return
			}
		}
		held = true
	})
	return held
}

// gathered finds a PState that was written on task 0 alone, though its keys belong to several.
func (t *T) gathered(pstate string, tasks int) (last Write, ok bool) {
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

// unkeyed fails a check when a depot hashes a key that none of its records has.
func (t *T) unkeyed(c *C) {
	first, keyed := map[string]*journal.Entry{}, map[string]bool{}
	t.entries(journal.Append, func(e *journal.Entry) {
		if first[e.Object] == nil {
			first[e.Object] = e
		}
		keyed[e.Object] = keyed[e.Object] || Field(e.New, hashed(e)) != nil
	})
	t.entries(journal.Append, func(e *journal.Entry) {
		key := hashed(e)
		if first[e.Object] != e || key == "" || keyed[e.Object] {
			return
		}
		help := "Which field of the record should determine its partition?"
		if name := unsigned(e.New, key); name != "" {
			help = fmt.Sprintf("Did you mean HashBy(%q)? HashBy takes a field name, and only dataflow variables have a prefix "+
				"such as *.", name)
		}
		c.FailAt("", e.ID, "hashes-nothing", "The results are correct, but all records in %s go to task %d. HashBy(%q) "+
			"looks for a field that none of the records has, so it always hashes nil. %s", e.Object, e.Task, key, help)
	})
}

// hashed is the key that a depot hashes of a record, "" when it does not hash one.
func hashed(e *journal.Entry) (key string) {
	if _, err := fmt.Sscanf(e.Why, "HashBy(%q)", &key); err != nil {
		return ""
	}
	return key
}

// everywhere finds a place of a PState that was written on every task.
func (t *T) everywhere(pstate string, tasks int) (w Write, ok bool) {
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

// Balanced checks that every task got its share of the records of some depots and of the writes to some PStates, since
// the last launch. Before it, a scenario must use enough distinct keys to reach each of the tasks, about 16 per task.
func (t *T) Balanced(tasks int, objects ...string) (held bool) {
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
		held = true
	})
	return held
}
