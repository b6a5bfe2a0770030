//go:build exercise

package main

import (
	"errors"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// maxAppends is far more than Random needs to put two records in each partition.
const maxAppends = 300

func Grade(t *grade.T) {
	ctx := t.Context()
	c := t.Cluster()
	// Another number of partitions than in Main: nobody may count on four.
	const tasks = 8
	t.NoError("the module launches", c.Launch(ctx, DepotModule, Launch{Tasks: tasks, Threads: 2}))
	depot := c.Depot("DepotModule", "*numbers")
	for i := 0; i < 10 || !twoEach(t.Records("*numbers"), tasks); i++ {
		if i == maxAppends {
			t.NoError("records can be appended", errors.New("*numbers must spread its records over all tasks"))
		}
		_, err := depot.Append(ctx, M{"a": i})
		t.NoError("records can be appended", err)
	}
	records := t.Records("*numbers")

	found, failed := map[int]int{}, error(nil)
	for _, r := range records {
		n := number(r)
		if found[n], failed = FindPartition(ctx, depot, M{"a": n}); failed != nil {
			break
		}
	}
	absent, absentErr := FindPartition(ctx, depot, M{"a": 99999})
	if failed == nil {
		failed = absentErr
	}
	if failed != nil {
		explainError(t, failed)
	} else {
		diagnose(t, records, tasks, found, absent)
	}
	t.NoError("FindPartition returns no error", failed)
	for _, r := range records {
		if n := number(r); n == 6 {
			t.Check("{\"a\": 6} is found", func(k *grade.C) {
				k.Equal(found[n], r.Task, "FindPartition should return the partition that the record was appended to.")
			})
		}
	}
	t.Check("all other records are found", func(k *grade.C) {
		for _, r := range records {
			k.Equal(found[number(r)], r.Task, `FindPartition should return the partition that {"a": %d} was appended `+
				"to.", number(r))
		}
	})
	t.Check("a missing record is not found", func(k *grade.C) {
		k.Equal(absent, -1, "Expected -1 for a record that was never appended.")
		for _, like := range []struct {
			record    M
			code, why string
		}{
			{M{"a": "6"}, "compares-texts", `The number 6 and the string "6" look the same when printed, but they are ` +
				"different values. Equal(x, y) distinguishes them."},
			{M{"a": 6, "b": 1}, "compares-a-part", `{"a": 6} is a different record: two records are equal only if all their ` +
				"keys and values match. Equal(x, y) compares entire records."},
		} {
			p, err := FindPartition(ctx, depot, like.record)
			k.NoError(err)
			if p != -1 {
				k.Fail(like.code, "%v was never appended, but FindPartition reports that it is in partition %d. "+
					"%s", Value(like.record), p,
					like.why)
			}
		}
	})
	t.Separately(otherDepots)
	t.Separately(trimmedDepot)
}

// otherDepots searches a depot with many partitions, most of them empty, and a depot with one long partition.
func otherDepots(t *grade.T) {
	const tasks = 32
	m := Module("Others", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*sparse", HashBy(ops.Identity))
		setup.DeclareDepot("*long", Random, Global)
	})
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: tasks, Threads: 1}))
	find := func(depot string, record any, want int) {
		got, err := FindPartition(t.Context(), c.Depot("Others", depot), record)
		t.NoError("FindPartition returns no error", err)
		t.Check("records are found in other depots", func(k *grade.C) {
			if got != want {
				k.Fail(depot[1:]+"-depot", "The result for the record %v is incorrect. The depot has %s.", Value(record),
					map[string]string{"*sparse": "32 partitions, most of them empty", "*long": "one long partition"}[depot])
				k.Equal(got, want, "")
			}
		})
	}
	for _, record := range []any{HashingKeys("key ", tasks)[tasks-1], 0, L{1, M{"a": 6}}, M{"b": "x"}} {
		find("*sparse", record, -1)
		_, err := c.Depot("Others", "*sparse").Append(t.Context(), record)
		t.NoError("records can be appended", err)
		find("*sparse", record, grade.TaskOf(record, tasks))
	}
	for i := range 300 {
		_, err := c.Depot("Others", "*long").Append(t.Context(), M{"a": i})
		t.NoError("records can be appended", err)
	}
	for _, i := range []int{0, 150, 299} {
		find("*long", M{"a": i}, 0)
	}
	find("*long", M{"a": 1.0}, -1)
}

// trimmedDepot searches a partition whose oldest records have been dropped, so that it does not start at offset 0.
func trimmedDepot(t *grade.T) {
	m := Module("Trimmed", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*recent", Random)
		setup.SetOption("*recent", "depot.max.entries.per.partition", 5)
	})
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: 1}))
	depot := c.Depot("Trimmed", "*recent")
	for i := range 10 {
		_, err := depot.Append(t.Context(), M{"a": i})
		t.NoError("records can be appended", err)
	}
	t.Pass(11 * time.Minute) // trimming starts 10 minutes after an append
	pi, err := depot.PartitionInfo(t.Context(), 0)
	t.NoError("records can be appended", err)
	t.Check("records are found after old ones were dropped", func(k *grade.C) {
		for _, offset := range []int64{pi.Start, pi.End - 1} {
			record := M{"a": offset}
			got, err := FindPartition(t.Context(), depot, record)
			if errors.Is(err, ErrOffset) {
				k.Fail("trimmed-depot", "The oldest records of this depot have been dropped, so its partition starts at offset "+
					"%d. The Partitions pane still lists them. Error: %v", pi.Start, err)
			}
			k.NoError(err)
			k.Equal(got, 0, "The result for the record %v is incorrect. The depot has one partition, which starts at offset "+
				"%d.", Value(record), pi.Start)
		}
	})
}

func number(r grade.Record) int { return int(grade.Field(r.Value, "a").(int64)) }

// twoEach reports whether each partition has two records at least.
func twoEach(records []grade.Record, partitions int) bool {
	n := map[int]int{}
	for _, r := range records {
		n[r.Task]++
	}
	for p := 0; p < partitions; p++ {
		if n[p] < 2 {
			return false
		}
	}
	return true
}

func explainError(t *grade.T, err error) {
	switch {
	case errors.Is(err, ErrOffset):
		t.Diagnose("read-beyond-the-end", "Read was called with offsets that are out of range: %v. PartitionInfo "+
			"returns the valid range of each partition.", err)
	case errors.Is(err, ErrObjectNotFound):
		t.Diagnose("no-such-partition", "FindPartition used a partition that does not exist: %v. Partitions are numbered "+
			"from 0, so the last one is info.Partitions - 1.", err)
	}
}

// diagnose recognises a mistake by which records are found, and where.
func diagnose(t *grade.T, records []grade.Record, partitions int, found map[int]int, absent int) {
	right, missed, offsets, zeros := 0, 0, 0, 0
	firsts, lasts, others := 0, 0, 0 // that are not found: the first of a partition, the last, and those between
	in := make([]int, partitions)    // how many are found in each
	for _, r := range records {
		p := found[number(r)]
		if p == int(r.Offset) {
			offsets++
		}
		if p == 0 {
			zeros++
		}
		if p == -1 {
			missed++
		}
		switch {
		case p == r.Task:
			right++
			in[p]++
		case r.Offset == 0:
			firsts++
		case isLast(records, r):
			lasts++
		default:
			others++
		}
	}
	switch {
	case right == len(records) && absent != -1:
		t.Diagnose("absent-record", `{"a": 99999} was never appended, so FindPartition must return -1.`)
	case right == len(records):
	case zeros == len(records) && absent == 0:
		t.Diagnose("nothing-looked-up", "FindPartition returns 0 for every record, even one that was never appended.")
	case missed == len(records):
		foundNothing(t)
	case offsets == len(records):
		t.Diagnose("offset-for-partition", "FindPartition returns the record's offset, which is the record's position "+
			"within its partition. Return the partition number instead.")
	case right+missed < len(records): // the cases below are about records that are not found
	case right == 1 && in[0] == 1 && firsts == partitions-1:
		t.Diagnose("gives-up", "FindPartition finds only the first record of partition 0. Return -1 only after checking "+
			"every record in every partition.")
	case right == in[0]:
		t.Diagnose("one-partition", "FindPartition finds records only in partition 0, but the other partitions contain "+
			"records too.")
	case lasts == partitions && firsts+others == 0:
		t.Diagnose("last-record", "FindPartition misses the last record of each partition. A Read from Start to End "+
			"includes that record.")
	case firsts == partitions && lasts+others == 0:
		t.Diagnose("first-record", "FindPartition misses the first record of each partition. A Read from Start to End "+
			"includes that record.")
	case complete(records, found, in):
		t.Diagnose("some-partitions", "FindPartition finds no records in some of the partitions. The depot has %d "+
			"partitions, numbered from 0.", partitions)
	}
}

// complete reports whether all records are found in the partitions where any is.
func complete(records []grade.Record, found map[int]int, in []int) bool {
	for _, r := range records {
		if in[r.Task] > 0 && found[number(r)] != r.Task {
			return false
		}
	}
	return true
}

// foundNothing says why no record is found anywhere, by trying records that are no maps.
func foundNothing(t *grade.T) {
	ctx := t.Context()
	c := t.Cluster()
	m := Module("Texts", func(setup *Setup, topologies *Topologies) { setup.DeclareDepot("*texts", Random) })
	t.NoError("a module with a depot of strings launches", c.Launch(ctx, m, Launch{Tasks: 2}))
	texts := c.Depot("Texts", "*texts")
	_, err := texts.Append(ctx, "a text")
	t.NoError("strings can be appended", err)
	index, err := FindPartition(ctx, texts, 0)
	text, err2 := FindPartition(ctx, texts, "a text")
	switch {
	case err == nil && index != -1:
		t.Diagnose("index-for-record", "FindPartition finds no records, but it finds a number that equals a record's "+
			`index. In Go, "for i := range records" yields indexes, and "for _, r := range records" yields the records.`)
	case err2 == nil && text != -1:
		t.Diagnose("go-comparison", "FindPartition finds a record that is a string, but none of these records, which "+
			"are maps. Equal can compare maps, and Go's == cannot.")
	default:
		t.Diagnose("finds-nothing", "FindPartition returns -1 for every record.")
	}
}

// isLast reports whether a record is the last of its partition.
func isLast(records []grade.Record, r grade.Record) bool {
	for _, o := range records {
		if o.Task == r.Task && o.Offset > r.Offset {
			return false
		}
	}
	return true
}
