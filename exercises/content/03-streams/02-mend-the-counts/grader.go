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
	diagnose(t, counts, acks, wantAcks)
	for _, key := range []string{"a", "b", "carol", "dave"} {
		v, err := counts.SelectOne(ctx, Key(key))
		t.NoError("the counts can be read", err)
		t.Check("the count of "+key, func(k *grade.C) {
			k.Equal(v, want[key], "The count must equal the number of times that %q was appended as k1 or k2.", key)
		})
	}
	t.Check("each append returns the correct count", func(k *grade.C) {
		if !Equal(acks, wantAcks) {
			k.Equal(acks, wantAcks, "Each append must return the count of the record's k1. Read that count after k1 is "+
				"incremented and before k2 is incremented.")
		}
	})
	t.Check("every count is on the task that its key hashes to", func(k *grade.C) {
		for _, w := range t.Writes("$$counts") {
			k.Equal(w.Task, grade.TaskOf(w.Path[0], tasks), "%v was counted on the wrong task, where clients will not find "+
				"it.", w.Path[0])
		}
	})
	t.Separately(concurrently)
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
	count, err := c.PState("StreamModule", "$$counts").SelectOne(t.Context(), Key("b"))
	t.NoError("the counts can be read", err)
	t.Check("concurrent appends are counted correctly", func(k *grade.C) {
		if !Equal(responses, want) || !Equal(count, n) {
			k.Fail("race", `Item{"a", "b"} was appended %d times concurrently. Other events can run at every partitioner, `+
				"even one that leads to the same task.", n)
			k.Equal(M{"responses": responses, "count of b": count}, M{"responses": want, "count of b": n}, "")
		}
	})
}

var items = []Item{{"a", "b"}, {"carol", "dave"}, {"b", "carol"}, {"dave", "dave"}}

func diagnose(t *grade.T, counts *PState, acks, wantAcks []any) {
	ws := t.Writes("$$counts")
	if len(ws) == 0 || t.DiagnoseSign() {
		return
	}
	everyOnZero := true
	for _, w := range ws {
		everyOnZero = everyOnZero && w.Task == 0
	}
	broadcast := slices.IndexFunc(ws, func(w grade.Write) bool {
		h, _ := t.HopTo(w)
		return h.Why == "AllPartition"
	})
	switch {
	case len(ws) > 4*len(acks) && broadcast >= 0:
		w := ws[broadcast]
		t.DiagnoseAt(w.At, w.Event, "counted-on-every-task", "Your topology wrote %d counts for %d records. The "+
			"statements after AllPartition run on every task, but each key must be counted on only one task.",
			len(ws), len(acks))
		return
	case len(ws) > 4*len(acks):
		t.Diagnose("counted-too-often", "Your topology wrote %d counts for %d records. Each record must be counted "+
			"once for *k1 and once for *k2.", len(ws), len(acks))
		return
	case everyOnZero && isGlobal(t, counts):
		t.DiagnoseAt(ws[0].At, ws[0].Event, "global-pstate", "$$counts is Global, so every count is on task 0. Clients "+
			"find the counts, but task 0 does all the work.")
		return
	case everyOnZero:
		t.DiagnoseAt(ws[0].At, ws[0].Event, "all-on-task-0", "Your topology counts all keys on task 0. But clients use "+
			"the hash of a key to choose which task to read from. Making the PState Global would send clients to task 0, "+
			"but that task would do all the work.")
		return
	}
	ps := tripsOf(t, "*depot", "$$counts")
	for _, misplaced := range []func(t *grade.T, p trip, k1, k2 any) bool{firstMisplaced, secondMisplaced} {
		for _, p := range ps {
			k1, k2 := grade.Field(p.record.Value, "k1"), grade.Field(p.record.Value, "k2")
			if grade.TaskOf(k1, tasks) != grade.TaskOf(k2, tasks) && misplaced(t, p, k1, k2) {
				return
			}
		}
	}
	if _, ok := ps[0].counted(grade.Field(ps[0].record.Value, "k2")); !ok {
		t.Diagnose("k2-not-counted", "Your topology no longer counts *k2.")
		return
	}
	all, early, missing := true, true, false
	for i, a := range acks {
		all = all && a == nil
		early = early && (Equal(a, wantAcks[i].(int)-1) || a == nil && Equal(wantAcks[i], 1))
		missing = missing || a == nil
	}
	switch {
	case all:
		t.Diagnose("no-ack", "Every count is on the correct task, but appends no longer return a count.")
	case early:
		t.Diagnose("ack-before-counting", "Every count is on the correct task, but each append returns the previous "+
			"count. Read the count after the transform that increments it.")
	case missing:
		t.Diagnose("ack-of-k2", "Some appends do not return a count.")
	}
	last := ps[3] // its k1 is its k2
	if len(last.writes) == 2 && Equal(acks[3], last.writes[1].New) {
		t.DiagnoseAt(last.writes[1].At, last.writes[1].Event, "k2-counted-first", "Every count is on the correct task, "+
			"but if a record's k1 and k2 are equal, the returned count includes both increments.")
	}
}

// isGlobal reports whether clients look for every key on task 0.
func isGlobal(t *grade.T, counts *PState) bool {
	for _, it := range items {
		_, err := counts.SelectOne(t.Context(), Key(it.K1))
		t.NoError("the counts can be read", err)
	}
	for _, r := range t.Reads("$$counts") {
		if r.Task != 0 {
			return false
		}
	}
	return true
}

// firstMisplaced recognises why k1 was not counted on its task.
func firstMisplaced(t *grade.T, p trip, k1, k2 any) bool {
	w, ok := p.counted(k1)
	if !ok || w.Task == grade.TaskOf(k1, tasks) {
		return false
	}
	way := p.before(w)
	second, _ := p.counted(k2)
	switch {
	case len(way) == 0 && hopsBy(p, k1):
		t.DiagnoseAt(w.At, w.Event, "hops-too-late", "Your partitioner for *k1 comes after the first transform, so that "+
			"transform runs on the task where the record was appended. A partitioner affects only the statements after it.")
	case len(way) == 0:
		t.DiagnoseAt(w.At, w.Event, "k1-where-it-landed", "Your first transform runs on the task where the record was "+
			"appended, because no partitioner for *k1 precedes it. Clients read the count from the task that the key hashes "+
			"to.")
	case Equal(way[len(way)-1], k2) && contains(way, k1):
		bothBefore(t, w, "*k1 is counted on the task of *k2")
	case Equal(way[len(way)-1], k2) && second.Task == grade.TaskOf(k1, tasks):
		t.DiagnoseAt(w.At, w.Event, "keys-swapped", "The two partitioners are swapped: your code counts *k1 on the task of "+
			"*k2, and *k2 on the task of *k1.")
	case Equal(way[len(way)-1], k2):
		t.DiagnoseAt(w.At, w.Event, "k1-on-the-task-of-k2", "Your partitioner before the first transform hops to the task "+
			"of *k2. The first transform counts *k1, so it must run on the task of *k1.")
	default:
		t.DiagnoseAt(w.At, w.Event, "k1-anywhere", "Your partitioner before the first transform hops to the wrong task. "+
			"Clients read the count from the task that *k1 hashes to.")
	}
	return true
}

// secondMisplaced recognises why k2 was not counted on its task, where k1 was.
func secondMisplaced(t *grade.T, p trip, k1, k2 any) bool {
	w, ok := p.counted(k2)
	if !ok || w.Task == grade.TaskOf(k2, tasks) {
		return false
	}
	first, _ := p.counted(k1)
	way, toFirst := p.before(w), p.before(first)
	switch {
	case len(way) == len(toFirst) && contains(way, k2):
		bothBefore(t, first, "both keys are counted on the task of *k1")
	case len(way) == len(toFirst) && hopsBy(p, k2):
		t.DiagnoseAt(w.At, w.Event, "second-too-late", "*k1 is now counted on the correct task, but the partitioner for "+
			"*k2 comes after the second transform. A partitioner affects only the statements after it.")
	case len(way) == len(toFirst):
		t.DiagnoseAt(w.At, w.Event, "k2-on-the-task-of-k1", "*k1 is now counted on the correct task, but the second "+
			"transform also runs on that task. The second transform needs its own partitioner.")
	case Equal(way[len(way)-1], k1):
		t.DiagnoseAt(w.At, w.Event, "twice-to-k1", "*k1 is now counted on the correct task, but the second partitioner "+
			"hops to the task of *k1 again. It must hop to the task of *k2, because the second transform counts *k2.")
	default:
		t.DiagnoseAt(w.At, w.Event, "k2-anywhere", "*k1 is now counted on the correct task, but the partitioner before the "+
			"second transform hops to the wrong task. Clients read the count of *k2 from the task that *k2 hashes to.")
	}
	return true
}

func bothBefore(t *grade.T, w grade.Write, where string) {
	t.DiagnoseAt(w.At, w.Event, "both-at-once", "In your code, both partitioners come before the first transform. Only "+
		"the last partitioner determines where the transforms run. The result is wrong: %s.", where)
}

// hopsBy reports whether a trip goes on to the task of a key.
func hopsBy(p trip, key any) bool {
	for _, h := range p.hops {
		if Equal(h.Key, key) {
			return true
		}
	}
	return false
}

func contains(vs L, v any) bool {
	for _, x := range vs {
		if Equal(x, v) {
			return true
		}
	}
	return false
}

var remedies = []grade.Advice{
	{Code: "race", Text: "Read and update a count in one event."},
	{Code: "global-pstate", Text: "Remove the Global option. Before each transform, hop to the task that the key " +
		"hashes to."},
	{Code: "k2-not-counted", Text: "Keep both transforms, one for each key."},
	{Code: "no-ack", Text: "Keep the AckReturn, and pass the count to it."},
	{Code: "ack-of-k2", Text: "Read the count of *k1 on its own task, before any hop to the task of *k2."},
	{Code: "k2-counted-first", Text: "Count *k1, read its count, and only then count *k2."},
	{Code: "k1-anywhere", Text: `Use HashPartition("*k1") there.`},
	{Code: "both-at-once", Text: "Put each partitioner directly before the transform that needs it."},
}
