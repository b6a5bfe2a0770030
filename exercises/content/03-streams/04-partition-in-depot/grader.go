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
	diagnose(t, depot, acks)
	for _, key := range []string{"a", "b", "carol", "dave"} {
		v, err := counts.SelectOne(ctx, Key(key))
		t.NoError("the counts can be read", err)
		t.Check("the count of "+key, func(k *grade.C) {
			k.Equal(v, want[key], "The count must equal the number of times that %q was appended as k1 or k2.", key)
		})
	}
	t.Check("each append returns the correct count", func(k *grade.C) {
		k.Equal(acks, wantAcks, "Each append must return the count of the record's k1 after the increment.")
	})
	t.Check("records are appended on the task of their k1", func(k *grade.C) {
		for _, r := range t.Records("*depot") {
			k.Equal(r.Task, grade.TaskOf(grade.Field(r.Value, "k1"), tasks),
				"The record must be appended on the task that the key %v hashes to.", grade.Field(r.Value, "k1"))
		}
	})
	t.Check("one hop per record", func(k *grade.C) {
		k.Equal(len(t.Hops()), appends, "Each of the %d records must cause exactly one hop: the hop to the task of "+
			"k2.", appends)
	})
}

func diagnose(t *grade.T, depot *Depot, acks []any) {
	byK1, byK2, missing := true, true, true
	rs := t.Records("*depot")
	for _, r := range rs {
		byK1 = byK1 && r.Task == grade.TaskOf(grade.Field(r.Value, "k1"), tasks)
		byK2 = byK2 && r.Task == grade.TaskOf(grade.Field(r.Value, "k2"), tasks)
		missing = missing && r.Key == nil
	}
	hops, by := t.Hops(), rs[0].Why
	info, err := depot.Info(t.Context())
	switch {
	case t.DiagnoseSign():
	case err == nil && info.Partitions == 1:
		t.DiagnoseAt("", rs[0].Event, "global-depot", "The depot is declared Global, so it has a single partition, on task "+
			"0, and its partitioner has no effect.")
	case missing && strings.HasPrefix(by, "HashBy"):
		t.DiagnoseAt("", rs[0].Event, "key-spelled-wrong", "Your depot puts every record on task %d. The partitioner %s "+
			"uses a key that the records do not have, so it always hashes nil.", rs[0].Task, by)
	case byK2:
		t.DiagnoseAt("", rs[0].Event, "depot-by-k2", "Your depot puts records on the task of their k2. It must put them on "+
			"the task of their k1, because the topology counts k1 first.")
	case !byK1 && len(hops) == len(rs) && Equal(hops[0].Key, grade.Field(rs[0].Value, "k1")):
		t.DiagnoseAt(hops[0].At, hops[0].Event, "other-hop-removed", "The depot's partitioner is still %s, and the only "+
			"hop goes to the task of *k1.", by)
	case !byK1 && len(hops) <= len(rs):
		at, event := misplaced(t, "k1")
		t.DiagnoseAt(at, event, "record-lands-anywhere", "You removed the first hop, but the depot's partitioner is %s. "+
			"Records therefore do not start on the task of their k1, and *k1 is counted on the wrong task.", by)
	case !byK1:
	case len(hops) == 0:
		at, event := misplaced(t, "k2")
		t.DiagnoseAt(at, event, "second-hop-missing", "Your topology no longer hops at all, so *k2 is counted on the task "+
			"of *k1. The count for *k2 belongs on the task that *k2 hashes to, regardless of how the depot is partitioned.")
	case Equal(hops[0].Key, grade.Field(rs[0].Value, "k1")) && len(hops) == 2*len(rs):
		t.DiagnoseAt(hops[0].At, hops[0].Event, "hop-to-itself", "Records are now appended on the task of k1, so the "+
			"partitioner for *k1 hops from that task to the same task. That hop has no benefit, but it still costs a "+
			"message and a commit.")
	case Equal(hops[0].Key, grade.Field(rs[0].Value, "k1")):
		t.DiagnoseAt(hops[0].At, hops[0].Event, "wrong-hop-kept", "Records are now appended on the task of k1, so the "+
			"partitioner for *k1 hops from that task to the same task.")
	case !Equal(hops[0].Key, grade.Field(rs[0].Value, "k2")):
		at, event := misplaced(t, "k2")
		t.DiagnoseAt(at, event, "hop-elsewhere", "Records are now appended on the task of k1, but the partitioner before "+
			"the second transform hops to the wrong task. Clients read the count of *k2 from the task that *k2 hashes to.")
	case acks[0] == nil:
		t.Diagnose("no-ack", "The counts are on the correct tasks, but appends no longer return a count.")
	}
}

// misplaced is the first write of the count of a record's field on a task that is not its key's.
func misplaced(t *grade.T, field string) (at string, event int64) {
	for _, p := range tripsOf(t, "*depot", "$$counts") {
		key := grade.Field(p.record.Value, field)
		if w, ok := p.counted(key); ok && w.Task != grade.TaskOf(key, tasks) {
			return w.At, w.Event
		}
	}
	return "", 0
}

var remedies = []grade.Advice{
	{Code: "global-depot", Text: "Remove the Global option."},
	{Code: "key-spelled-wrong", Text: `To partition by the field K1, use the key "k1", in lower case and without a * ` +
		"prefix."},
	{Code: "other-hop-removed", Text: `Restore HashPartition("*k2"), because the topology still needs it. Partition ` +
		`the depot by the hash of k1, and then remove HashPartition("*k1").`},
	{Code: "record-lands-anywhere", Text: "Partition the depot by the hash of k1."},
	{Code: "hop-to-itself", Text: `Remove HashPartition("*k1").`},
	{Code: "wrong-hop-kept", Text: `Replace it with HashPartition("*k2"), so that *k2 is counted on the task that *k2 ` +
		"hashes to."},
	{Code: "no-ack", Text: "Keep the AckReturn, and run it on the task of *k1."},
}
