package review

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// flow knows which calls of a replay wrote the data that later calls accessed.
type flow struct {
	// routes is equal for calls that ran the same statements, and read the data of the same types of record.
	routes   map[int]string
	accesses map[int][]task.Access
	// writes lists the writes by PState, task and first key, in order.
	writes map[row][]write
}

type row struct {
	object
	task int
	key  string
}

type write struct {
	by   *call
	keys []any
}

func rowOf(a task.Access) row {
	if len(a.Keys) == 0 {
		return row{pstateOf(a), a.Task, ""}
	}
	return row{pstateOf(a), a.Task, show(a.Keys[0])}
}

func (r *reviewer) flowOf(p *replay) *flow {
	f := &flow{map[int]string{}, map[int][]task.Access{}, map[row][]write{}}
	for _, o := range p.outcomes {
		if !o.isWrite() || o.copy > 0 {
			continue
		}
		f.accesses[o.id] = filter(o.accesses, func(a task.Access) bool { return !slices.Contains(r.counters, pstateOf(a)) })
		var sources []string
		for _, writer := range f.writers(o.call, 2) {
			sources = append(sources, writer.shape())
		}
		slices.Sort(sources)
		f.routes[o.id] = o.route() + strings.Join(slices.Compact(sources), " ")
		for _, a := range f.accesses[o.id] {
			if a.Write {
				for _, at := range slices.Compact([]row{rowOf(a), {pstateOf(a), a.Task, ""}}) {
					f.writes[at] = append(f.writes[at], write{o.call, a.Keys})
				}
			}
		}
	}
	return f
}

// writers returns, for each read of c, the first call and the last n-1 calls that wrote the data before c.
func (f *flow) writers(c *call, n int) []*call { return f.earlier(c, n, false) }

// earlier is writers for the reads of c, or for its writes.
func (f *flow) earlier(c *call, n int, writes bool) (out []*call) {
	accesses := f.accesses[c.id]
	for _, a := range accesses[:min(len(accesses), maxCompared)] {
		if a.Write != writes {
			continue
		}
		var all []*call
		for _, w := range f.writes[rowOf(a)] {
			if w.by.id < c.id && overlap(w.keys, a.Keys) {
				all = append(all, w.by)
			}
		}
		all = slices.Compact(all)
		if len(all) > n {
			all = slices.Delete(all, 1, len(all)-n+1)
		}
		out = append(out, filter(all, func(c *call) bool { return !slices.Contains(out, c) })...)
	}
	return out
}

// survey replays all of a long recording once, so that the sample can follow the routes and the data.
func (r *reviewer) survey(calls []*call) *flow {
	if len(filter(calls, (*call).isAppend)) <= r.budget(maxRecords) {
		return &flow{}
	}
	r.trace, r.maxTasks = calls, 4
	return r.flowOf(r.run(scenario{
		watched: true, oneThread: true, maxWork: r.budget(maxWorkPerSurvey),
		play: func(p *replay) { p.do(r.withoutReads(calls)...) },
	}))
}
