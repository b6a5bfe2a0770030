package journal

import (
	"maps"
	"slices"
)

// Entries returns a short journal that, when replayed, rebuilds the current state of f. It includes only the latest
// maxRecords records of each depot partition.
func (f *Fold) Entries(maxRecords int) (out []*Entry) {
	for _, name := range slices.Sorted(maps.Keys(f.Modules)) {
		m := f.Modules[name]
		e := Entry{Kind: Launch, Module: name, To: m.Tasks, Partition: m.Threads, Replicas: slices.Concat(m.Groups()...)}
		e.Path = m.Hashed
		for _, o := range m.order {
			e.Vals = append(e.Vals, o)
		}
		out = append(out, &e)
		for _, o := range m.order {
			if d := m.Depots[o]; d != nil {
				out = append(out, d.entries(name, maxRecords)...)
			} else {
				out = append(out, m.PStates[o].entries(name)...)
			}
		}
		for _, t := range slices.SortedFunc(maps.Keys(m.settled), turn.compare) {
			out = append(out, &Entry{ID: m.settled[t], Kind: Commit, Module: name, Task: t.task, Topology: t.topology})
		}
		for _, task := range slices.Sorted(maps.Keys(m.Waiting)) {
			out = append(out, m.Waiting[task]...)
		}
		for _, topology := range slices.Sorted(maps.Keys(m.Batches)) {
			out = append(out, m.Batches[topology])
		}
		for _, fails := range m.Failing {
			out = append(out, fails.entry())
		}
	}
	return out
}

func (d *Depot) entries(module string, maxRecords int) (out []*Entry) {
	for _, task := range slices.Sorted(maps.Keys(d.Records)) {
		rs := d.Records[task]
		rs = rs[max(0, len(rs)-maxRecords):]
		omitted := d.Count(task) - len(rs)
		for i, r := range rs {
			e := Entry{Kind: Append, Module: module, Object: d.Name, Task: task, Partition: task, Offset: r.Offset}
			appended, ack := e, e
			appended.ID, appended.New = r.Entry, r.Value
			if i == 0 && omitted > 0 {
				appended.Vals = []any{int64(omitted)}
			}
			out = append(out, &appended)
			if ack.Kind, ack.Text = Ack, r.Failed; r.Done || r.Failed != "" {
				out = append(out, &ack)
			}
		}
	}
	return out
}

func (p *PState) entries(module string) (out []*Entry) {
	for _, task := range slices.Sorted(maps.Keys(p.Tasks)) {
		e := Entry{Kind: Write, Module: module, Object: p.Name, Task: task, Container: AtTop, New: p.Tasks[task]}
		// If the task has uncommitted writes to this PState, recreate them with three entries: write the committed
		// value, commit it, and then write the current value.
		if committed, ok := p.undo[task]; ok {
			shown := e
			shown.New = committed
			out = append(out, &shown, &Entry{Kind: Commit, Module: module, Task: task, Names: []string{p.Name}})
			out = append(out, &e)
			continue
		}
		out = append(out, &e, &Entry{Kind: Commit, Module: module, Task: task, Names: []string{p.Name}})
	}
	return out
}

func (f Failing) entry() *Entry {
	e := &Entry{
		ID: f.Entry, Kind: Fail, Module: f.Module, Topology: f.Topology, Object: f.Depot, Why: f.Source, Task: f.Task,
		Partition: f.Partition, Offset: f.Offset, To: f.Attempts, At: f.At, Text: f.Text,
	}
	if !f.GivenUp {
		e.Key = f.NextMillis
	}
	return e
}

func (t turn) compare(other turn) int {
	if t.task != other.task {
		return t.task - other.task
	}
	if t.topology < other.topology {
		return -1
	}
	return 1
}
