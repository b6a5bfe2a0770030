package replay

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Flow knows which calls of a replay wrote the data that later calls accessed.
type Flow struct {
	// Trails is equal for calls that ran the same statements, and read the data of the same types of record.
	Trails   map[int]string
	accesses map[int][]task.Access
	// writes lists the writes by PState, task and first key, in order.
	writes map[Row][]write
}

// Row is the data under one first key of a PState, on one task.
type Row struct {
	Object
	task int
	Key  string
}

type write struct {
	by   *Call
	keys []any
}

// RowOf returns the row that an access starts at.
func RowOf(a task.Access) Row {
	if len(a.Keys) == 0 {
		return Row{PStateOf(a), a.Task, ""}
	}
	return Row{PStateOf(a), a.Task, fields.Show(a.Keys[0])}
}

// FlowOf follows the data through a replay that has recorded its accesses.
func (r *Runner) FlowOf(p *Replay) *Flow {
	f := &Flow{map[int]string{}, map[int][]task.Access{}, map[Row][]write{}}
	for _, o := range p.Outcomes {
		if !o.IsWrite() || o.Copy > 0 {
			continue
		}
		f.accesses[o.ID] = lists.Filter(o.Accesses, func(a task.Access) bool {
			return !slices.Contains(r.Counters, PStateOf(a))
		})
		var sources []string
		for _, writer := range f.Writers(o.Call, 2) {
			sources = append(sources, writer.Shape())
		}
		slices.Sort(sources)
		f.Trails[o.ID] = o.Trail() + strings.Join(slices.Compact(sources), " ")
		for _, a := range f.accesses[o.ID] {
			if a.Write {
				for _, at := range slices.Compact([]Row{RowOf(a), {PStateOf(a), a.Task, ""}}) {
					f.writes[at] = append(f.writes[at], write{o.Call, a.Keys})
				}
			}
		}
	}
	return f
}

// Writers returns, for each read of c, the first call and the last n-1 calls that wrote the data before c.
func (f *Flow) Writers(c *Call, n int) []*Call { return f.Earlier(c, n, false) }

// Earlier is writers for the reads of c, or for its writes.
func (f *Flow) Earlier(c *Call, n int, writes bool) (out []*Call) {
	accesses := f.accesses[c.ID]
	for _, a := range accesses[:min(len(accesses), MaxCompared)] {
		if a.Write != writes {
			continue
		}
		var all []*Call
		for _, w := range f.writes[RowOf(a)] {
			if w.by.ID < c.ID && Overlap(w.keys, a.Keys) {
				all = append(all, w.by)
			}
		}
		all = slices.Compact(all)
		if len(all) > n {
			all = slices.Delete(all, 1, len(all)-n+1)
		}
		out = append(out, lists.Filter(all, func(c *Call) bool { return !slices.Contains(out, c) })...)
	}
	return out
}
