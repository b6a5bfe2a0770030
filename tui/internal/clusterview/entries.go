package clusterview

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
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
			j.addEntries(e, before, now)
		}
	}
	for n, t := range s.Tasks {
		last = append(last, journal.Entry{Kind: journal.Commit, Task: n, Names: slices.Collect(maps.Keys(t.Partitions))})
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
	records := lists.Filter(browse.Compare(before.Page, now.Page), func(r browse.Row) bool {
		return r.Change != browse.Removed && r.Problem == ""
	})
	e.Kind, e.To, e.Vals = journal.Append, e.Task, []any{int64(now.Size - len(records))}
	for _, r := range records {
		e.Offset, e.New = r.Key.(int64), r.Value
		if r.Change == browse.Added {
			j.marked = append(j.marked, e)
		} else {
			j.unmarked = append(j.unmarked, e)
		}
	}
}

// addEntries adds the writes that lead from an empty partition to before, and from there to now.
func (j *sampleJournal) addEntries(e journal.Entry, before, now Partition) {
	for _, r := range browse.Compare(before.Page, now.Page) {
		e.Kind, e.Path, e.Container, e.New = journal.Write, []any{r.Key}, journal.InMap, r.Value
		if r.IsPartition {
			e.Path, e.Container = nil, journal.AtTop
		}
		earlier, change := e, e
		switch r.Change {
		case browse.Changed:
			earlier.New, change.Old = r.Was, r.Was
		case browse.Removed:
			change.Old, change.New, change.Removed = r.Value, nil, true
		}
		if r.Change != browse.Added {
			j.unmarked = append(j.unmarked, earlier)
		}
		if r.Change != browse.Unchanged {
			j.marked = append(j.marked, change)
		}
	}
}

func (s Sample) notes() *stepper.Sampled {
	notes := &stepper.Sampled{Tasks: make([]stepper.SampledTask, s.Instance.Tasks), DrawProblems: s.drawProblems}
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
		isUnread := t.Partitions == nil || t.IsOld
		notes.Tasks[n] = stepper.SampledTask{
			Node: value.Escape(node), Silent: t.Silent, Unread: isUnread, Failed: t.Err() != nil,
		}
		for _, o := range objects {
			if t.Partitions[o.Name].MoreAfter {
				notes.Tasks[n].Truncated = append(notes.Tasks[n].Truncated, value.Escape(o.Name))
			}
		}
	}
	return notes
}
