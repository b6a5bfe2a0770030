//go:build exercise

package main

import (
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 16

var items = []Item{{"a", "b"}, {"carol", "dave"}, {"b", "carol"}, {"dave", "dave"}}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, StreamModule, Launch{Tasks: tasks, Threads: 2}))
	depot, counts := c.Depot("StreamModule", "*depot"), c.PState("StreamModule", "$$counts")
	want, acks, wantAcks := map[string]int{}, []any{}, []any{}
	const appends = 12
	for i := 0; i < appends; i++ {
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
			if !explained && !Equal(v, want[key]) {
				explainCount(t, k, depot, key)
			}
			k.Equal(v, want[key], "The count must equal the number of times that %q was appended as k1 or k2.", key)
		})
	}
	t.Check("each append returns the correct count", func(k *grade.C) {
		if acks[0] == nil {
			k.Fail("no-ack", `The first append did not return a count from the topology "core".`)
		}
		k.Equal(acks, wantAcks, "Each append must return the count of the record's k1 after the increment.")
	})
	t.Check("records are appended on the task of their k1", func(k *grade.C) {
		k.During(grade.Span{}) // no statement of the topology chooses this task
		for _, p := range tripsOf(t, "*depot", "$$counts") {
			task := grade.TaskOf(p.field("k1"), tasks)
			if !explained && p.record.Task != task {
				explainDepot(t, k, depot, p.record)
			}
			k.Equal(p.record.Task, task, "The record must be appended on the task that the key %q hashes to.", p.field("k1"))
		}
	})
	t.Check("one hop per record", func(k *grade.C) {
		p := tripsOf(t, "*depot", "$$counts")[0]
		startsOnK1 := Equal(p.record.Key, p.field("k1"))
		if startsOnK1 && len(p.hops) > 1 && Equal(p.hops[0].Key, p.field("k1")) {
			k.FailAt(p.hops[0].At, p.hops[0].Event, "hop-to-itself", "Records are now appended on the task of k1, so the "+
				"partitioner for k1 hops from that task to the same task. That hop has no benefit, but it still costs a "+
				"message and a commit.")
		}
		k.During(grade.Span{}) // the last select is unrelated to the number of hops
		k.Equal(len(t.Hops()), appends, "Each of the %d records must cause exactly one hop: the hop to the task of "+
			"k2.", appends)
	})
}

// explainDepot fails the check if it recognizes why r was not appended on the task of its k1.
func explainDepot(t *grade.T, k *grade.C, depot *Depot, r grade.Record) {
	info, err := depot.Info(t.Context())
	switch {
	case err == nil && info.Partitions == 1:
		k.FailAt("", r.Event, "global-depot", "The depot is declared Global, so it has a single partition, on task 0, "+
			"and its partitioner has no effect.")
	case r.Key == nil && strings.HasPrefix(r.Why, "HashBy"):
		k.FailAt("", r.Event, "key-spelled-wrong", "Your depot puts the record on task %d, because the partitioner %s "+
			`hashes nil. The key of the field K1 is "k1".`, r.Task, r.Why)
	case Equal(r.Key, grade.Field(r.Value, "k2")):
		k.FailAt("", r.Event, "depot-by-k2", "Your depot puts the record on the task of its k2 instead of its k1.")
	}
}

// explainCount fails the check if a record has counted the key on the wrong task.
func explainCount(t *grade.T, k *grade.C, depot *Depot, key string) {
	p, w, misplaced := firstMisplaced(t, "k1", key, tasks)
	_, hopped := t.HopTo(w)
	if misplaced && !hopped {
		explainDepot(t, k, depot, p.record)
		k.FailAt(w.At, w.Event, "record-lands-anywhere", "Your topology counts k1 on the task where the record was "+
			"appended, but the depot's partitioner, %s, did not choose the task of k1.", p.record.Why)
	}
	p, w, misplaced = firstMisplaced(t, "k2", key, tasks)
	last, hopped := t.HopTo(w)
	switch {
	case !misplaced:
	case !hopped:
		k.FailAt(w.At, w.Event, "second-hop-missing", "Your topology counts k2 on the task where the record was "+
			"appended. Clients read the count from the task that k2 hashes to.")
	case !Equal(last.Key, p.field("k1")):
		k.FailAt(w.At, w.Event, "hop-elsewhere", "Your topology hops to the wrong task before it counts k2. Clients read "+
			"the count from the task that k2 hashes to.")
	case Equal(p.record.Key, last.Key):
		k.FailAt(last.At, last.Event, "wrong-hop-kept", "Your topology hops to the task of k1, where the record was "+
			"appended, and counts k2 there. Clients read the count from the task that k2 hashes to.")
	default:
		k.FailAt(last.At, last.Event, "other-hop-removed", "Your topology hops to the task of k1, and counts k2 there. "+
			"Clients read the count from the task that k2 hashes to.")
	}
}

var remedies = []grade.Advice{
	{Code: "global-depot", Text: "Remove the Global option."},
	{Code: "hop-to-itself", Text: "Remove the partitioner for k1."},
}
