//go:build exercise

package main

import (
	"errors"
	"fmt"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

var names = []string{"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi"}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, StreamModule, Launch{Tasks: tasks, Threads: 2}))
	depot, counts := c.Depot("StreamModule", "*depot"), c.PState("StreamModule", "$$counts")
	want := map[string]int{}
	for i := 0; i < 20; i++ {
		it := Item{names[i%len(names)], names[(i*3+int(t.Seed()))%len(names)]}
		want[it.K1]++
		want[it.K2]++
		_, err := depot.Append(ctx, it)
		t.NoError("records can be appended", err)
	}

	t.Check("CountOf", func(k *grade.C) {
		k.During(clientCode)
		v, reads, err := countOf(t, counts, "alice")
		if len(reads) > 0 && !strings.Contains(reads[0].Path, "\"alice\"") {
			k.Fail("another-key", `CountOf was called with "alice", but its path %s does not contain that key.`, reads[0].Path)
		}
		k.NoError(err)
		k.Equal(v, want["alice"], `The count must equal the number of times that the key "alice" was seen.`)
		v, _, err = countOf(t, counts, "nobody")
		if errors.Is(err, ErrNotOne) {
			k.Fail("must-visits-nothing", "For a key that was never seen, the path visits nothing, but SelectOne requires "+
				"exactly one value.")
		}
		k.NoError(err)
		if v == nil {
			k.Fail("nil-for-zero", "CountOf returns nil instead of 0 for a key that was never seen. NilToVal replaces nil "+
				"with a default value.")
		}
		if Equal(v, "0") {
			k.Fail("zero-in-quotes", `CountOf returns the string "0" for a key that was never seen.`)
		}
		k.Equal(v, 0, `Expected 0, because the key "nobody" was never seen.`)
	})

	t.Check("Neighbours", func(k *grade.C) {
		k.During(clientCode)
		for _, name := range []string{"alice", "bob", "carol", "nobody"} {
			judgeNeighbours(t, k, counts, want, name)
		}
	})

	t.Check("Total", func(k *grade.C) {
		k.During(clientCode)
		judgeTotal(t, k, counts, want)
		// One record more, and it has to be two more.
		before, err := Total(ctx, counts, tasks)
		k.NoError(err)
		_, err = depot.Append(ctx, Item{"alice", "bob"})
		k.NoError(err)
		t.Calling(`Total(ctx, c.PState("StreamModule", "$$counts"), %d)`, tasks)
		total, err := Total(ctx, counts, tasks)
		k.NoError(err)
		if total == before {
			k.Fail("always-the-same", "The function Total returned %d both before and after another record was appended.",
				total)
		}
		k.Equal(total, before+2, "Appending one more record must increase the total by 2.")
		k.Equal(elsewhere(t, k), 16, "Expected two increments for each of 8 records, on a cluster with 16 tasks.")
	})
	t.Separately(manyKeys)
}

// clientCode stands for the learner's functions, whose statements are not recorded.
var clientCode grade.Span

// manyKeys tests all three functions with many keys and another number of tasks.
func manyKeys(t *grade.T) {
	const tasks, keys = 2, 120
	ctx, c := t.Context(), t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, StreamModule, Launch{Tasks: tasks}))
	for i := range keys {
		_, err := c.Depot("StreamModule", "*depot").Append(ctx, Item{fmt.Sprint("Key ", i), ""})
		t.NoError("records can be appended", err)
	}
	counts := c.PState("StreamModule", "$$counts")
	t.Check("the functions work with many keys", func(k *grade.C) {
		k.During(clientCode)
		for _, key := range []string{"", "Key 1", "Key 2", "Key 3", "Key 119", "key 1"} {
			count, err1 := CountOf(ctx, counts, key)
			neighbours, err2 := Neighbours(ctx, counts, key)
			total, err3 := Total(ctx, counts, tasks)
			stored, err4 := counts.SelectOne(ctx, Key(key), NilToVal(0))
			beside, err5 := counts.PKey(key).Select(ctx, MapKeys)
			k.NoError(errors.Join(err1, err2, err3, err4, err5))
			got := M{"CountOf": count, "Neighbours": neighbours, "Total": total}
			if want := (M{"CountOf": stored, "Neighbours": beside, "Total": 2 * keys}); !Equal(got, want) {
				k.Fail("many-keys", "With %d tasks and over 100 keys, a result is incorrect. The key was %q.", tasks, key)
				k.Equal(got, want, "")
			}
		}
	})
}

// elsewhere is the total on another cluster, with more tasks.
func elsewhere(t *grade.T, k *grade.C) int64 {
	const more = 16
	c := t.Cluster()
	k.NoError(c.Launch(t.Context(), StreamModule, Launch{Tasks: more}))
	for _, name := range names {
		_, err := c.Depot("StreamModule", "*depot").Append(t.Context(), Item{name, name + "'s"})
		k.NoError(err)
	}
	t.Calling(`Total(ctx, c.PState("StreamModule", "$$counts"), %d)`, more)
	total, err := Total(t.Context(), c.PState("StreamModule", "$$counts"), more)
	k.NoError(err)
	if total != 2*int64(len(names)) {
		k.Fail("always-4-tasks", "With %d tasks, the function Total returned %d, but there were %d increments.",
			more, total, 2*len(names))
	}
	return total
}

func countOf(t *grade.T, counts *PState, key string) (v any, reads []grade.Read, err error) {
	before := len(t.Reads("$$counts"))
	t.Calling(`CountOf(ctx, c.PState("StreamModule", "$$counts"), %q)`, key)
	v, err = CountOf(t.Context(), counts, key)
	return v, t.Reads("$$counts")[before:], err
}

func judgeNeighbours(t *grade.T, k *grade.C, counts *PState, want map[string]int, name string) {
	before := len(t.Reads("$$counts"))
	t.Calling(`Neighbours(ctx, c.PState("StreamModule", "$$counts"), %q)`, name)
	keys, err := Neighbours(t.Context(), counts, name)
	reads := t.Reads("$$counts")[before:]
	if errors.Is(err, ErrUnroutable) {
		k.Fail("unroutable", "The client rejected the select without sending it. Error: %v", err)
	}
	k.NoError(err)
	beside, all, others, vals := L{}, L{}, L{}, L{}
	for _, n := range names {
		if want[n] == 0 {
			continue
		}
		all = append(all, n)
		if grade.TaskOf(n, tasks) == grade.TaskOf(name, tasks) {
			beside, vals = append(beside, n), append(vals, want[n])
			if n != name {
				others = append(others, n)
			}
		}
	}
	if Equal(keys, beside) {
		return
	}
	_, entries := first(keys).([]any)
	switch {
	case Equal(keys, L{beside}):
		k.Fail("keys-in-one-list", "Neighbours returns the correct keys, but in a list nested inside another list.")
	case entries:
		k.Fail("entries-not-keys", "The result of Neighbours contains a list, but each element must be a key.")
	case Equal(keys, vals):
		k.Fail("counts-not-keys", "Neighbours returns the counts instead of the keys. The counts are the map's values.")
	case len(keys) > 0 && Equal(keys, others):
		k.Fail("without-itself", "The result must include the given key itself, along with the other keys in its partition.")
	case len(keys) == 1 && len(beside) > 1 && (Equal(keys[0], name) || Equal(keys[0], want[name])):
		k.Fail("only-the-key", "Neighbours returns a single value for %q, but it must return all %d keys in that key's "+
			"partition.", name, len(beside))
	case Equal(Set(keys), Set(all)):
		k.Fail("all-partitions", "Neighbours returns the keys from all partitions.")
	case len(reads) == 1 && reads[0].Task != grade.TaskOf(name, tasks):
		k.Fail("another-partition", "For %q, Neighbours reads from task %d, but that key hashes to task %d.",
			name, reads[0].Task, grade.TaskOf(name, tasks))
	}
	k.Equal(keys, beside, "Expected the keys that hash to the same task as %s, in sorted order.", name)
}

func first(vs []any) any {
	if len(vs) == 0 {
		return nil
	}
	return vs[0]
}

func judgeTotal(t *grade.T, k *grade.C, counts *PState, want map[string]int) {
	before := len(t.Reads("$$counts"))
	t.Calling(`Total(ctx, c.PState("StreamModule", "$$counts"), %d)`, tasks)
	total, err := Total(t.Context(), counts, tasks)
	k.NoError(err)
	reads := t.Reads("$$counts")[before:]
	asked := map[int]bool{}
	for _, r := range reads {
		asked[r.Task] = true
	}
	sum := 0
	for _, c := range want {
		sum += c
	}
	switch {
	case int(total) == sum:
	case len(reads) == 0:
		k.Fail("total-unanswered", "The function Total does not read any counts yet.")
	case len(asked) == 1 && len(reads) > 1:
		k.Fail("one-task-again", "The function Total sent all %d selects to task %d. With PKey(k), the hash of k "+
			"determines the task.", len(reads), reads[0].Task)
	case len(asked) == 1:
		k.Fail("one-partition-total", "The function Total queried only one of the %d partitions.", tasks)
	case len(asked) < tasks:
		k.Fail("not-every-task", "The function Total queried only %d of the %d partitions.", len(asked), tasks)
	case int(total) == len(want):
		k.Fail("keys-not-increments", "The function Total returned %d. It must add up the counts of all keys.", total)
	case total == 0:
		k.Fail("long-is-int64", "The function Total queries every partition, but returns 0.")
	}
	k.Equal(total, sum, "Expected two increments for each of the 20 records.")
}

var remedies = []grade.Advice{
	{Code: "another-key", Text: "The path must use the Go parameter named key."},
	{Code: "zero-in-quotes", Text: "Return the number 0, without quotes."},
	{Code: "all-partitions", Text: "Return only the keys in the given key's partition. One select, sent to the task " +
		"that stores that partition, is enough."},
	{Code: "one-task-again", Text: "To reach every task, pass a different key to PKey for each select."},
}
