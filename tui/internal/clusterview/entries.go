package clusterview

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// A sampleJournal collects entries that rebuild a sample. The entries in marked follow the others.
type sampleJournal struct{ unmarked, marked []journal.Entry }

// travel converts the sample to a journal, in which the given changes are marked.
func (s Sample) travel(changes map[partitionKey]change) *stepper.Travel {
	if len(s.Tasks) == 0 {
		return stepper.NewTravel(nil)
	}
	launch := journal.Entry{Kind: journal.Launch, To: s.Instance.Tasks, Partition: s.Instance.Threads}
	var j sampleJournal
	var last []journal.Entry
	for _, o := range browse.ObjectsOf(s.Program) {
		launch.Vals = append(launch.Vals, o.Name)
		for n, t := range s.Tasks {
			now := t.Partitions[o.Name]
			before := now
			c, changed := changes[partitionKey{o.Name, n}]
			if changed {
				before = c.before
			}
			e := journal.Entry{Object: o.Name, Task: n, Partition: n, Millis: c.at.UnixMilli()}
			if o.IsDepot {
				j.addRecords(e, before, now)
				continue
			}
			j.addEntries(e, o.Schema, before, now)
		}
	}
	for n, t := range s.Tasks {
		last = append(last, journal.Entry{Kind: journal.Commit, Task: n, Names: slices.Collect(maps.Keys(t.Partitions))})
		for _, r := range t.Failing {
			last = append(last, failEntry(n, r))
		}
	}
	// The panes prefer the last entries, so those are the records that were seen most recently.
	rank := map[journal.Kind]int{journal.Append: 1}
	slices.SortStableFunc(j.marked, func(a, b journal.Entry) int {
		return cmp.Or(rank[a.Kind]-rank[b.Kind], cmp.Compare(a.Millis, b.Millis))
	})
	var entries []*journal.Entry
	for i, e := range slices.Concat([]journal.Entry{launch}, j.unmarked, j.marked, last) {
		e.ID, e.Module, e.Millis = int64(i+1), s.Module, s.At.UnixMilli()
		entries = append(entries, &e)
	}
	return stepper.NewSampledTravel(entries, 1+len(j.unmarked), s.notes())
}

// addRecords adds an append for each record. e identifies the partition.
func (j *sampleJournal) addRecords(e journal.Entry, before, now Partition) {
	e.Kind, e.To, e.Vals = journal.Append, e.Task, []any{now.Older}
	for _, r := range now.Records {
		e.Offset, e.New = r.Offset, r.Value
		if r.Offset > before.newestOffset() {
			j.marked = append(j.marked, e)
		} else {
			j.unmarked = append(j.unmarked, e)
		}
	}
}

// addEntries adds the writes that lead from an empty partition to before, and from there to now.
func (j *sampleJournal) addEntries(e journal.Entry, schema *pstate.Schema, before, now Partition) {
	write := func(entry pstate.Entry, old any) journal.Entry {
		e.Kind, e.Path, e.Old, e.New, e.Container = journal.Write, entry.Path, old, entry.Value, containerOf(entry, schema)
		return e
	}
	unchanged := before.equal(now)
	for i, entry := range now.Entries {
		if unchanged {
			j.unmarked = append(j.unmarked, write(entry, nil))
			continue
		}
		switch at := before.find(entry); {
		case at >= 0:
			j.unmarked = append(j.unmarked, write(before.Entries[at], nil))
			if old := before.Entries[at].Value; !value.Equal(old, entry.Value) {
				j.marked = append(j.marked, write(entry, old))
			}
		case before.covers(now.Entries[i:]):
			j.marked = append(j.marked, write(entry, nil))
		default:
			j.unmarked = append(j.unmarked, write(entry, nil))
		}
	}
	for i, entry := range before.Entries {
		if !unchanged && now.find(entry) < 0 && now.covers(before.Entries[i:]) {
			removal := write(entry, entry.Value)
			removal.New, removal.Removed = nil, true
			j.unmarked, j.marked = append(j.unmarked, write(entry, nil)), append(j.marked, removal)
		}
	}
}

func containerOf(e pstate.Entry, schema *pstate.Schema) journal.Container {
	for i := 0; i < len(e.Path)-1 && schema != nil; i++ {
		schema = schema.At(e.Path[i])
	}
	switch {
	case len(e.Path) == 0:
		return journal.AtTop
	case e.InSet:
		return journal.InSet
	case schema != nil && schema.Kind == pstate.ListSchema:
		return journal.InList
	}
	return journal.InMap
}

func failEntry(n int, r task.FailingRecord) journal.Entry {
	e := journal.Entry{
		Kind: journal.Fail, Topology: r.Topology, Object: r.Depot, Why: r.Source, Task: n, Partition: r.Partition,
		Offset: r.Offset, To: r.Attempts,
	}
	if !r.GivenUp {
		e.Key = r.NextMillis
	}
	if r.Why != nil {
		e.At, e.Text = value.Escape(r.Why.At), escapeText(r.Why.Text)
	}
	return e
}

func (s Sample) notes() *stepper.Sampled {
	notes := &stepper.Sampled{Tasks: make([]stepper.SampledTask, s.Instance.Tasks)}
	objects := browse.ObjectsOf(s.Program)
	for _, o := range objects {
		if o.Private {
			notes.Private = append(notes.Private, o.Name)
		}
	}
	for n, node := range s.Nodes() {
		var t TaskSample
		if n < len(s.Tasks) {
			t = s.Tasks[n]
		}
		notes.Tasks[n] = stepper.SampledTask{Node: value.Escape(node), Silent: t.Silent, Unread: t.Partitions == nil}
		for _, o := range objects {
			if t.Partitions[o.Name].More {
				notes.Tasks[n].Truncated = append(notes.Tasks[n].Truncated, value.Escape(o.Name))
			}
		}
	}
	return notes
}

func (p Partition) newestOffset() int64 {
	if len(p.Records) == 0 {
		return -1
	}
	return p.Records[len(p.Records)-1].Offset
}

func (p Partition) equal(q Partition) bool {
	return p.newestOffset() == q.newestOffset() && slices.EqualFunc(p.Entries, q.Entries, func(a, b pstate.Entry) bool {
		return slices.EqualFunc(a.Path, b.Path, value.Equal) && value.Equal(a.Value, b.Value)
	})
}

// find returns the index of the entry that has the same path as e, or -1.
func (p Partition) find(e pstate.Entry) int {
	return slices.IndexFunc(p.Entries, func(own pstate.Entry) bool {
		return slices.EqualFunc(own.Path, e.Path, value.Equal)
	})
}

// covers reports whether the first of some consecutive entries is in the range of keys that p was read from. An entry
// outside that range can enter or leave a truncated sample without having been written.
func (p Partition) covers(entries []pstate.Entry) bool {
	return !p.More || slices.ContainsFunc(entries, func(e pstate.Entry) bool { return p.find(e) >= 0 })
}
