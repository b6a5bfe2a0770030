package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file chooses the partition of an appended record. The partitioner sees the record as the depot's migration
// converts it. Messages carry the unconverted record, so the stored record has passed through the function only once.

// PartitionOf returns the partition that the record v belongs to, and v's partitioning key. n is the depot's number of
// partitions. The depot must have a partitioner.
func (d *Depot) PartitionOf(v any, n int) (to int, key any, err error) {
	to, key, err = d.Partition(v, n)
	if err == nil && (to < 0 || to >= n) {
		err = fmt.Errorf("the depot partitioner returned %d, but the result must be from 0 to %d", to, n-1)
	}
	return to, key, err
}

// route is PartitionOf for a record that has passed through the depot's migration. A partitioner can be written for
// either form of the record, so it receives the other form if it finds no key in the preferred one.
func (d *Depot) route(appended, converted any, n int) (to int, key any, err error) {
	preferred, other := converted, appended
	if d.RoutesUnconverted {
		preferred, other = other, preferred
	}
	if d.Field != "" {
		_, inPreferred := fieldOf(preferred, d.Field)
		if _, inOther := fieldOf(other, d.Field); inOther && !inPreferred {
			preferred = other
		}
		return d.PartitionOf(preferred, n)
	}
	to, key, err = d.PartitionOf(preferred, n)
	found := err == nil && (key != nil || d.By == "PartitionBy") // a custom partitioner has no keys
	if !found && d.Migration != nil {
		if to, key, err := d.PartitionOf(other, n); err == nil {
			return to, key, nil
		}
	}
	return to, key, err
}

// fieldOf reads a field of a record or a Map. Unlike the partitioner, it does not warn if the field is missing.
func fieldOf(v any, field string) (any, bool) {
	if r, ok := v.(*value.Record); ok {
		return r.Field(field)
	}
	m, _ := v.(*value.Map)
	return m.Get(field)
}

// partitioned reports whether a record's partition depends on the record.
func (d *Depot) partitioned() bool { return !d.Global && (d.Partition != nil || d.Routed) }

// partitionsMigrated reports whether a record's partition depends on the depot's migration.
func (d *Depot) partitionsMigrated() bool { return d.Migration != nil && d.partitioned() }

// needsCode reports whether a client in another process is unable to compute a record's partition.
func (d *Depot) needsCode() bool { return d.Routed || d.Partition != nil && d.Field == "" }

// IsRandom reports whether a client may choose any of several partitions.
func (d *Depot) IsRandom() bool { return !d.Global && !d.partitioned() }

// Address returns the message that takes a client's append to its partition: m itself, or a Route if a task must choose
// the partition. For a depot without a partitioner, m.Task is unchanged.
func (p *Program) Address(m *Append) (_ Message, err error) {
	switch d := &p.Depots[m.Depot]; {
	case !d.partitioned():
		m.Key = nil
	case d.Routed || d.partitionsMigrated():
		return &Route{Task: m.Depot % p.Tasks, Message: m}, nil
	default:
		m.Task, m.Key, err = d.PartitionOf(m.Value, p.Tasks)
	}
	return m, err
}

// ClientAppend returns the client's append that m is or carries, or nil.
func ClientAppend(m Message) *Append {
	if a := AppendOf(m); a != nil && a.By == "" {
		return a
	}
	return nil
}

// Reroute addresses a client's append that was made for an earlier version of the module with the partitioner of p.
// Other messages are unchanged. A group is refused, because its records may now belong to different partitions. Call
// Readdress first.
//
// The caller must know that no earlier attempt has stored the record. Thread.Handoff finds that out for an Estate.
func (p *Program) Reroute(m Message) (Message, error) {
	a := ClientAppend(m)
	if a == nil {
		return m, nil
	} else if a.stored {
		return a, nil
	} else if a.Group != nil {
		return nil, ErrUngrouped
	}
	out, err := p.Address(a)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotStored, err)
	}
	return out, nil
}

func (m *Append) guide(t *Task, _ any) (err error) {
	p := t.th.env.Program
	d := &p.Depots[m.Depot]
	if !d.partitioned() { // an earlier version of the module needed a Route
		return nil
	}
	v, dropped, err := t.migrated(m)
	switch {
	case err != nil:
		return err
	case dropped: // any partition can drop the record
		m.Task = t.ID
	default:
		m.Task, m.Key, err = d.route(m.Value, v, p.Tasks)
	}
	return err
}

// movedByMigration is the Append.By of a topology's append that has been forwarded. It is not forwarded again.
const movedByMigration = "DepotMigration"

// forwards sends m to another task if its record belongs there, and reports whether it has disposed of m. migrated is
// the converted record.
func (t *Task) forwards(m *Append, migrated any) bool {
	p := t.th.env.Program
	d := &p.Depots[m.Depot]
	// A topology chooses the partition itself. Its choice is outdated only if the migration changes the partitioning key.
	changed := m.By != "" && m.By != movedByMigration && d.partitionsMigrated() && !value.Equal(m.Value, migrated)
	if !changed || d.RoutesUnconverted {
		return false
	}
	to, key, err := d.route(m.Value, migrated, p.Tasks)
	if err != nil || d.hasKey(m.Value, key, p.Tasks) {
		return false
	}
	m.Key = key
	if to == t.ID {
		return false
	}
	// Send a copy, because the scheduler may still read the destination of m.
	moved := *m
	moved.Task, moved.By = to, movedByMigration
	t.th.sends = append(t.th.sends, &moved)
	return true
}

// hasKey reports whether the record v has the given partitioning key. A custom partitioner has no keys.
func (d *Depot) hasKey(v, key any, n int) bool {
	own, _ := fieldOf(v, d.Field)
	if d.Field == "" {
		_, own, _ = d.PartitionOf(v, n)
	}
	return key != nil && value.Equal(own, key)
}

// FindAppend asks whether a partition has stored the append with an ID. The answer is nil if it has not, and otherwise
// the record's offset, as an int64.
type FindAppend struct {
	Task, Depot int
	ID          depot.AppendID
	Reply       Reply
}

// Dest implements Message.
func (m *FindAppend) Dest() int { return m.Task }

func (m *FindAppend) reply() *Reply       { return &m.Reply }
func (m *FindAppend) rename(h Heir) error { return h.depot(&m.Depot) }

func (m *FindAppend) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	integer(w, &m.ID.Client)
	integer(w, &m.ID.Seq)
}

func (m *FindAppend) run(t *Task) {
	d := t.depots[m.Depot]
	if d == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
	} else if offset, stored, err := d.Receipt(m.ID); stored {
		t.th.answer(m.Reply, offset, nil)
	} else {
		t.th.answer(m.Reply, nil, err)
	}
}

// claimStored addresses to this task the appends among ms that it has stored in an earlier attempt.
func (t *Task) claimStored(ms []Message) {
	for _, m := range ms {
		if a := ClientAppend(m); a != nil && a.ID.Client != 0 && t.depots[a.Depot] != nil {
			if _, stored, _ := t.depots[a.Depot].Receipt(a.ID); stored {
				a.Task, a.stored = t.ID, true
			}
		}
	}
}
