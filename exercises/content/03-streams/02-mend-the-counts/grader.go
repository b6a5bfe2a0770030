//go:build exercise

package main

import (
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 16

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, StreamModule, Launch{Tasks: tasks, Threads: 2}))
	depot, counts := c.Depot("StreamModule", "*depot"), c.PState("StreamModule", "$$counts")

	// Pairs with different tasks, and one key twice.
	want, acks := map[string]int{}, []any{}
	var wantAcks []any
	for i := 0; i < 12; i++ {
		it := items[i%len(items)]
		want[it.K1]++
		wantAcks = append(wantAcks, want[it.K1])
		want[it.K2]++
		got, err := depot.Append(ctx, it)
		t.NoError("records can be appended", err)
		acks = append(acks, got["core"])
	}
	explained := t.DiagnoseSign()
	for _, key := range []string{"a", "b", "carol", "dave"} {
		v, err := counts.SelectOne(ctx, Key(key))
		t.NoError("the counts can be read", err)
		t.Check("the count of "+key, func(k *grade.C) {
			k.About("StreamModule", "$$counts", grade.TaskOf(key, tasks), key)
			if !Equal(v, want[key]) {
				explainCount(t, key)
				explained = true // later failures can be effects of this one
			}
			k.Equal(v, want[key], "The count must equal the number of times that %q was appended as k1 or k2.", key)
		})
	}
	t.Check("each append returns the correct count", func(k *grade.C) {
		if !explained {
			explainAcks(k, acks, wantAcks)
		}
		k.Equal(acks, wantAcks, "Each append must return the count that the record's k1 has after k1 is incremented "+
			"and before k2 is incremented.")
	})
	if len(t.Writes("$$counts")) > 0 {
		checkTasks(t)
	}
	t.Separately(concurrently)
}

func checkTasks(t *grade.T) {
	t.Check("every count is on the task that its key hashes to", func(k *grade.C) {
		for _, w := range t.Writes("$$counts") {
			if len(w.Path) == 0 || w.Task == grade.TaskOf(w.Path[0], tasks) {
				continue
			}
			explainCount(t, w.Path[0])
			k.Equal(M{"task": w.Task}, M{"task": grade.TaskOf(w.Path[0], tasks)},
				"%v was counted on task %d, which is not the task that it hashes to.", w.Path[0], w.Task)
			return
		}
	})
}

// concurrently appends equal records over a slow network, without waiting between them.
func concurrently(t *grade.T) {
	const n = 12
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), StreamModule, Launch{Tasks: tasks, Threads: 2}))
	t.Slow(time.Second)
	var futures []*Future
	for range n {
		futures = append(futures, c.Depot("StreamModule", "*depot").AppendAsync(t.Context(), Item{"a", "b"}))
	}
	var responses, want L
	for i, f := range futures {
		acks, err := f.Wait(t.Context())
		t.NoError("records can be appended", err)
		responses, want = append(responses, acks["core"]), append(want, i+1)
	}
	slices.SortFunc(responses, Compare)
	check := func(what string, got, want any) {
		t.Check("concurrent appends are counted correctly", func(k *grade.C) {
			if !Equal(got, want) {
				k.Fail("race", `Item{"a", "b"} was appended %d times concurrently. %s must be correct although other `+
					"events can run at every partitioner, even one that leads to the same task.", n, what)
				k.Equal(got, want, "")
			}
		})
	}
	check("The returned counts, shown in ascending order,", responses, want)
	count, err := c.PState("StreamModule", "$$counts").SelectOne(t.Context(), Key("b"))
	t.NoError("the counts can be read", err)
	check(`The count of "b"`, count, n)
}

var items = []Item{{"a", "b"}, {"carol", "dave"}, {"b", "carol"}, {"dave", "dave"}}

// explainCount diagnoses a count on the wrong task, a k2 that was not counted, or too many writes. The finding names no
// key, because the same statement counts the keys of the later checks.
func explainCount(t *grade.T, key any) {
	if p, w, ok := firstMisplaced(t, "k1", key, tasks); ok {
		explainPartitioner(t, w)
		explainK1(t, p, w)
	}
	if p, w, ok := firstMisplaced(t, "k2", key, tasks); ok {
		explainPartitioner(t, w)
		explainK2(t, p, w)
	}
	for _, p := range tripsOf(t, "*depot", "$$counts") {
		if Equal(p.field("k2"), key) && len(p.writesOf(key)) == 0 {
			t.Diagnose("k2-not-counted", "A record did not change the count of its k2.")
		}
	}
	if writes, records := len(t.Writes("$$counts")), len(t.Records("*depot")); writes > 4*records {
		t.Diagnose("counted-too-often", "Your topology wrote %d counts for %d records. Each record must be counted "+
			"once for *k1 and once for *k2.", writes, records)
	}
}

// explainPartitioner diagnoses a misplaced write that follows AllPartition or GlobalPartition.
func explainPartitioner(t *grade.T, w grade.Write) {
	last, _ := t.HopTo(w)
	reads := t.Reads("$$counts")
	isGlobal := len(reads) > 0 && !slices.ContainsFunc(reads, func(r grade.Read) bool { return r.Task != 0 })
	switch {
	case last.Why == "AllPartition":
		t.DiagnoseAt(w.At, w.Event, "counted-on-every-task", "The statements after AllPartition run on every task, but "+
			"each key must be counted on only one task.")
	case isGlobal:
		t.DiagnoseAt(w.At, w.Event, "global-pstate", "$$counts is Global, so every count is on task 0.")
	case last.Why == "GlobalPartition":
		t.DiagnoseAt(w.At, w.Event, "all-on-task-0", "Your topology writes this count on task 0, after GlobalPartition. "+
			"But clients use the hash of a key to choose which task to read from.")
	}
}

// explainK1 describes where w has counted the record's k1, instead of on its task.
func explainK1(t *grade.T, p trip, w grade.Write) {
	k1, k2 := p.field("k1"), p.field("k2")
	last, hopped := t.HopTo(w)
	own := hopBy(p, k1)
	swapped := slices.ContainsFunc(p.writesOf(k2), func(o grade.Write) bool { return o.Task == grade.TaskOf(k1, tasks) })
	switch {
	case !hopped && own > w.Event:
		t.DiagnoseAt(w.At, w.Event, "hops-too-late", "Your topology counts k1 before it hops to the task of k1. A "+
			"partitioner affects only the statements after it.")
	case !hopped:
		t.DiagnoseAt(w.At, w.Event, "k1-where-it-landed", "Your first transform runs on the task where the record was "+
			"appended, because no partitioner for *k1 precedes it. Clients read the count from the task that the key "+
			"hashes to.")
	case !Equal(last.Key, k2):
		t.DiagnoseAt(w.At, w.Event, "k1-anywhere", "Your topology hops to the wrong task before it counts k1. Clients "+
			"read the count from the task that the key hashes to.")
	case own != 0 && own < w.Event && len(p.writesOf(k1)) == 1:
		t.DiagnoseAt(w.At, w.Event, "both-at-once", "Your topology counts k1 on the task of k2. Only the last partitioner "+
			"before a statement determines where it runs.")
	case swapped:
		t.DiagnoseAt(w.At, w.Event, "keys-swapped", "Your topology counts k1 on the task of k2, and k2 on the task of k1.")
	default:
		t.DiagnoseAt(w.At, w.Event, "k1-on-the-task-of-k2", "Your topology counts k1 on the task of k2. Clients read the "+
			"count from the task that k1 hashes to.")
	}
}

// explainK2 describes where w has counted the record's k2, instead of on its task.
func explainK2(t *grade.T, p trip, w grade.Write) {
	k1, k2 := p.field("k1"), p.field("k2")
	last, _ := t.HopTo(w)
	switch {
	case hopBy(p, k2) > w.Event:
		t.DiagnoseAt(w.At, w.Event, "second-too-late", "Your topology counts k2 before it hops to the task of k2. A "+
			"partitioner affects only the statements after it.")
	case Equal(last.Key, k1) && last.Event != hopBy(p, k1):
		t.DiagnoseAt(w.At, w.Event, "twice-to-k1", "Your topology hops to the task of k1 again, and counts k2 there. "+
			"Clients read the count from the task that k2 hashes to.")
	case w.Task == grade.TaskOf(k1, tasks):
		t.DiagnoseAt(w.At, w.Event, "k2-on-the-task-of-k1", "Your topology counts k2 on the task of k1. Clients read the "+
			"count from the task that k2 hashes to.")
	default:
		t.DiagnoseAt(w.At, w.Event, "k2-anywhere", "Your topology counts k2 on the wrong task. Clients read the count "+
			"from the task that the key hashes to.")
	}
}

// hopBy returns the journal entry of a trip's first hop by the hash of key, or 0.
func hopBy(p trip, key any) int64 {
	for _, h := range p.hops {
		if Equal(h.Key, key) {
			return h.Event
		}
	}
	return 0
}

// explainAcks fails the check if the returned counts are wrong in a known way.
func explainAcks(k *grade.C, acks, want []any) {
	const equalKeys = 3 // the index of the first record whose k1 is its k2
	missing, early := 0, true
	for i, a := range acks {
		early = early && (Equal(a, want[i].(int)-1) || a == nil && Equal(want[i], 1))
		if a == nil {
			missing++
		}
	}
	switch {
	case missing == len(acks):
		k.Fail("no-ack", `No append returns a count from the topology "core".`)
	case early:
		k.Fail("ack-before-counting", "Each append returns the previous count of its k1. The ack must be the count "+
			"after the increment.")
	case missing > 0:
		k.Fail("ack-of-k2", "Some appends do not return a count.")
	case Equal(acks[:equalKeys], want[:equalKeys]) && Equal(acks[equalKeys], want[equalKeys].(int)+1):
		k.Fail("k2-counted-first", "For a record whose k1 and k2 are equal, the returned count is too high by one. "+
			"The count must include the increment for k1, but not the one for k2.")
	}
}

var remedies = []grade.Advice{
	{Code: "global-pstate", Text: "Remove the Global option, and write each count on the task that its key hashes to."},
}
