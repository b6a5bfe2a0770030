//go:build exercise

package main

import (
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, MultiDepotModule, Launch{Tasks: 8, Threads: 2}))
	hash, global := c.Depot("MultiDepotModule", "*hash-depot"), c.Depot("MultiDepotModule", "*global-depot")
	hashInfo, err := hash.Info(ctx)
	missing(t, err, "*hash-depot")
	globalInfo, err := global.Info(ctx)
	missing(t, err, "*global-depot")

	ids := []any{"alice", "bob", 1, 2, 3, 4, "carol", "dave"}
	for i := 0; i < 40; i++ {
		_, err := hash.Append(ctx, M{"id": ids[i%len(ids)], "n": i})
		t.NoError("maps can be appended to *hash-depot", err)
	}
	for i := 0; i < 5; i++ {
		_, err := global.Append(ctx, M{"n": i})
		t.NoError("maps can be appended to *global-depot", err)
	}

	records := t.Records("*hash-depot")
	t.Check("*hash-depot has a partition on every task", func(k *grade.C) {
		if hashInfo.Partitions == 1 {
			k.Fail("hash-is-global", "*hash-depot is declared Global, so it has a single partition and its partitioner has no "+
				"effect. Remove the Global option.")
		}
	})
	if hashInfo.Partitions > 1 {
		diagnose(t, records)
		t.Check("records with the same ID share a partition", func(k *grade.C) {
			partitionOf := map[any]int{}
			for _, r := range records {
				id := grade.Field(r.Value, "id")
				p, seen := partitionOf[id]
				k.True(!seen || p == r.Task, "Records with the ID %v are in both partition %d and partition %d.", id, p, r.Task)
				partitionOf[id] = r.Task
			}
		})
		// A function may choose any partition, as long as equal IDs share one.
		if records[0].Why != "PartitionBy" {
			t.Check("the hash of the ID determines the partition", func(k *grade.C) {
				for _, r := range records {
					id := grade.Field(r.Value, "id")
					k.Equal(r.Task, grade.TaskOf(id, hashInfo.Partitions),
						"The record's ID is %v. The hash of this ID should determine the record's partition.", id)
				}
			})
		}
		t.Check("records are spread over the partitions", func(k *grade.C) {
			used := map[int]bool{}
			for _, r := range records {
				used[r.Task] = true
			}
			if len(used) == 1 && records[0].Why == "PartitionBy" {
				k.Fail("always-the-same", "The function passed to PartitionBy chooses partition %d for all of the grader's "+
					"records, which have %d different IDs.", records[0].Task, len(ids))
			}
			k.True(len(used) > 1, "All records are in partition %d.", records[0].Task)
		})
	}
	t.Check("*global-depot has one partition", func(k *grade.C) {
		if globalInfo.Partitions != 1 {
			k.Fail("global-partitions", "*global-depot has %d partitions, one on each task. To give it a single partition, "+
				"add the option Global after the partitioner.", globalInfo.Partitions)
		}
	})
}

func missing(t *grade.T, err error, name string) {
	if grade.HasCode(err, "no-depot") {
		t.Diagnose("no-depot", "The module has no depot %s: declare it with setup.DeclareDepot.", name)
	}
	t.NoError(name+" exists", err)
}

// diagnose recognises by what the depot partitions.
func diagnose(t *grade.T, records []grade.Record) {
	by, missing, byN := records[0].Why, true, true
	for _, r := range records {
		missing = missing && r.Key == nil
		byN = byN && Equal(r.Key, grade.Field(r.Value, "n"))
	}
	switch {
	case by == "Random":
		t.Diagnose("same-id-scattered", "Your depot's partitioner is Random, so a record's partition does not depend on "+
			"its ID. Use HashBy with the name of the key to hash.")
	case by == "PartitionBy":
	case strings.Contains(by, "\"*"):
		t.Diagnose("sign-in-key", "Your depot puts every record in partition %d. %s looks up a key that starts with *, and "+
			"the records have no such key. The * prefix is for dataflow variables, not for record keys. The key is "+
			`"id".`, records[0].Task, by)
	case missing:
		t.Diagnose("missing-key", "Your depot puts every record in partition %d, because %s hashes nil for each of "+
			`them. The records have their ID at the key "id".`, records[0].Task, by)
	case byN:
		t.Diagnose("other-key", `Your depot hashes the key "n", which has a different value in every record. As a result, `+
			`records with the same ID end up in different partitions. Hash the key "id" instead.`)
	}
}
