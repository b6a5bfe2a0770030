//go:build exercise

package main

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	err := c.Launch(ctx, Guestbook, Launch{Tasks: tasks, Threads: 2})
	if err != nil {
		diagnose(t, err)
	}
	t.NoError("the module launches", err)

	visits := c.Depot("Guestbook", "*visits")
	names := []string{"alice", "bob", "alice", "carol", "alice"}
	want := map[string]int{}
	for _, n := range names {
		want[n]++
		_, err := visits.Append(ctx, n)
		explainVisit(t, err)
		t.NoError("visits are processed", err)
	}
	for _, n := range []string{"alice", "bob", "carol"} {
		v, err := c.PState("Guestbook", "$$visits").SelectOne(ctx, Key(n))
		t.NoError("the guestbook can be read", err)
		t.Check(n+" is counted", func(k *grade.C) {
			reads := t.Reads("$$visits")
			for _, w := range t.Writes("$$visits") {
				misplaced := Equal(w.Path, L{n}) && len(reads) > 0 && w.Task != reads[len(reads)-1].Task
				if misplaced && !Equal(v, want[n]) {
					k.FailAt(w.At, w.Event, "no-hop", "Your topology counted a visit on the wrong task. Clients use the hash "+
						"of the visitor's name to choose which task to read from.")
				}
			}
			k.Equal(v, want[n], "The count should equal the number of times that %s was appended.", n)
		})
	}
	records := t.Records("*visits")
	t.Check("*visits is spread across the tasks", func(k *grade.C) {
		info, err := visits.Info(ctx)
		k.NoError(err)
		if info.Partitions == 1 {
			k.Fail("global-depot", "*visits is declared Global, so it has a single partition, on task 0.")
		}
		if len(records) > 0 && records[0].Why != "Random" {
			k.Fail("hashed-depot", "Your depot *visits uses %s, but this exercise requires Random. The next chapter covers "+
				"the other partitioners.", records[0].Why)
		}
	})
	t.Check("$$visits is a map from strings to integers", func(k *grade.C) {
		// An update tells which schema there was, if it was another one.
		err := c.Update(ctx, asked)
		if grade.Inspect(err).Name == "$$visits" {
			k.Fail("wide-schema", "The schema of $$visits is not the one that the exercise requires. The schema for a map "+
				"from strings to integers is MapSchema(String, Long).")
		}
	})
}

// asked is the guestbook with the schema that is asked for.
var asked = Module("Guestbook", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", Random)
	topologies.Stream("count").DeclarePState("$$visits", MapSchema(String, Long))
})

// explainVisit says why a visit was not counted.
func explainVisit(t *grade.T, err error) {
	var se *SchemaError
	switch {
	case err == nil:
	case errors.As(err, &se):
		t.Diagnose("other-schema", "The schema of $$visits rejected the topology's write: the schema expected %s but got "+
			"%s. $$visits must map strings (the names) to integers (the counts).", se.Want, se.Got)
	case grade.HasCode(err, "global-partition", "$$visits"):
		t.Diagnose("global-pstate", "$$visits is declared Global, so its only partition is on task 0, but visits are "+
			"counted on every task.")
	case grade.HasCode(err, "no-partitioning-key"):
		t.Diagnose("hashed-by-a-key", "Your partitioner for *visits looks up a key in each record, but a visit is a plain "+
			"string and has no keys. This exercise requires the partitioner Random.")
	}
}

// diagnose says what is not there yet.
func diagnose(t *grade.T, err error) {
	if grade.HasCode(err, "bad-name") { // it is declared under a name that is none, which says itself what to type
		return
	}
	if e := grade.Inspect(err, "unknown-object"); e.Name == "*visits" && e.Want == "" {
		t.Diagnose("no-depot", "The topology reads from *visits, but the module does not declare that depot.")
		return
	}
	if grade.HasCode(err, "unbound", "$$visits") {
		t.Diagnose("no-pstate", "The topology writes to $$visits, but no topology declares that PState.")
	}
}

var remedies = []grade.Advice{
	{Code: "no-hop", Text: "The topology must move to the name's task before it writes."},
	{Code: "global-depot", Text: "Remove the Global option, because a guestbook can grow too large for one partition."},
	{Code: "global-pstate", Text: "Remove the Global option."},
	{Code: "no-depot", Text: "Declare the depot with setup.DeclareDepot at the comment marked 1."},
	{Code: "no-pstate", Text: "Declare the PState with s.DeclarePState at the comment marked 2."},
}
