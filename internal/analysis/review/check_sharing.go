package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// watchSharing starts looking for memory that several tasks of a metered replay modify.
func (r *reviewer) watchSharing(p *replay) *snapshot.Sharing {
	s := &snapshot.Sharing{}
	if !usesOp[dataflow.AsyncOp](r.code) { // the function of an Async does not run on a task
		for _, v := range r.program.Variables {
			s.Variable(v.Name, v.At, v.Value)
		}
	}
	positions := map[object]string{}
	for _, m := range r.modules {
		for _, g := range m.Globals {
			positions[object{m.Name, g.Name}] = string(g.At)
		}
	}
	p.sim.EachThread(func(th *task.Thread) {
		th.EachGlobal(func(module, name string, v any) { s.TaskGlobal(module, name, positions[object{module, name}], v) })
	})
	p.meter.AfterEvent = s.AfterEvent
	return s
}

// reportSharing invokes the queries, which may fill a cache, and reports memory that tasks modify without a lock.
func (r *reviewer) reportSharing(p *replay, w workload, s *snapshot.Sharing) {
	if s.Watching() && p.err == nil {
		for _, c := range firstOfEach(filter(r.trace, func(c *call) bool { return c.kind == queryCall }), 1, (*call).shape) {
			p.do(r.copies(w, c, 0, balanceTasks)...)
		}
	}
	c := s.Found
	if c != nil && !c.Synchronized &&
		!slices.ContainsFunc(r.report.Findings, func(f Finding) bool { return f.At == c.At }) {
		r.add(Finding{
			Code: SharedState, Level: Advice, At: c.At, Lesson: "ways-out", Text: c.String(), Remedy: snapshot.SharingRemedy,
			Replay: r.replayOf("without faults", whole(r.trace, 0), "", scenario{}),
		})
	}
}
