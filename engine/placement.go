package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file tests a depot's partitioner on stored records, because functions cannot be compared.

// sampledRecords is about how many records of a depot are tested.
const sampledRecords = 64

// A depotPart selects the records of a sample.
type depotPart uint8

const (
	latestRecords depotPart = iota
	oldestRecords
	spreadRecords
)

// sampleRecords returns some records of each partition, and the task of each record. The records are as the depot's
// migration converts them, without those that it drops or fails for.
func (u *evolution) sampleRecords(d *task.Depot, part depotPart) (records []any, tasks []int, err error) {
	if slices.Contains(u.abandoned, d.Name) { // the check is repeated after the wait
		return nil, nil, errors.New("the depot has converted and unconverted records")
	}
	partitions := u.prog.Partitions(d.Global)
	request, n := task.Sample{Object: d.Name}, max(1, sampledRecords/partitions)
	if part != latestRecords {
		request.First = n
	}
	if part != oldestRecords {
		request.Last = n
	}
	sample, err := u.sample(request, partitions)
	if err != nil {
		return nil, nil, err
	}
	for t, partition := range sample {
		for _, record := range partition.Values {
			records, tasks = append(records, record), append(tasks, t)
		}
	}
	if d.Migration == nil || d.Migration.Done || d.RoutesUnconverted {
		return records, tasks, nil
	}
	outcomes, storedOn := convertAll(d.Migration.Fn, records), tasks
	if len(outcomes) < len(records) {
		return nil, nil, context.DeadlineExceeded
	}
	records, tasks = nil, nil
	for i, o := range outcomes {
		if o.err == nil && !value.Equal(o.after, depot.Tombstone) {
			records, tasks = append(records, o.after), append(tasks, storedOn[i])
		}
	}
	return records, tasks, nil
}

// A placement counts the sampled records of a depot, and those that are not on the task that its partitioner selects.
// ok is false if the depot may have records, but none could be tested.
type placement struct {
	tested, moved int
	ok            bool
	// unsampled is set if the records could not be read, as when the module is down.
	unsampled bool
	// selected holds the tasks that the partitioner has selected.
	selected map[int]bool
}

func (p placement) evidence() string {
	if p.moved == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d of the %d that were tested belong to another task)", p.moved, p.tested)
}

// placesByRecord reports whether a depot's partitioner computes a task from the record. A review gives a Random depot a
// function, so that it can control the choice.
func placesByRecord(d *task.Depot) bool { return d.Partition != nil && d.By != "Random" }

// repeatedCalls is how often a partitioner must repeat its choice for a record, so that it does not count as random.
const repeatedCalls = 32

func (u *evolution) testPartitioner(d *task.Depot, part depotPart) placement {
	records, tasks, err := u.sampleRecords(d, part)
	if err != nil || !placesByRecord(d) {
		return placement{unsampled: err != nil}
	}
	p := placement{ok: len(records) == 0, selected: map[int]bool{}}
	misplaced := map[int]int{} // the selected tasks, by index in records
	for i, record := range records {
		if r, ok := record.(*value.Record); ok {
			for _, t := range u.prog.Structs[value.TypeOf(r).Name] {
				record = cmp.Or(value.Through(r, t), r) // as the clients of the new version would append it
			}
		}
		to, _, err := d.PartitionOf(record, u.prog.Tasks)
		if err != nil {
			continue
		}
		p.ok, p.selected[to] = true, true
		p.tested++
		if to != tasks[i] {
			records[i], misplaced[i] = record, to
		}
	}
	for _, i := range slices.Sorted(maps.Keys(misplaced)) {
		for range repeatedCalls {
			if again, _, _ := d.PartitionOf(records[i], u.prog.Tasks); again != misplaced[i] { // random, or round-robin
				return placement{}
			}
		}
	}
	p.moved = len(misplaced)
	return p
}
