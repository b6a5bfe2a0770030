package review

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// memory is something that a restart loses.
type memory struct {
	name, at string
	lose     func(p *replay)
	variable bool
}

// checkRestarts restarts the workers after every write.
func (r *reviewer) checkRestarts() {
	r.run(serial(r.trace))
	var all []memory
	for i, saved := range r.variables {
		if v := r.program.Variables[i]; saved.Changed() {
			all = append(all, memory{"the Go variable " + v.Name, v.At, func(*replay) { saved.Restore() }, true})
		}
	}
	for _, m := range r.modules {
		for _, g := range m.Globals {
			all = append(all, memory{name: "the task global " + g.Name, at: string(g.At), lose: func(p *replay) {
				p.sim.EachThread(func(th *task.Thread) { th.ResetGlobals([]string{g.Name}) })
			}})
		}
	}
	if r.reportLoss(memory{lose: func(p *replay) {
		for _, v := range r.variables {
			v.Restore()
		}
		p.restart()
	}}, all) {
		return
	}
	if len(all) == 0 && !r.cannotRestart {
		r.checkpoints = map[string]*checkpoint{}
	}
	for _, m := range all {
		if m.variable {
			r.gap(m.at, "The module changes %s. Effects outside PStates are not compared, but a retry repeats them, "+
				"and a restart resets the variable.", m.name)
		}
	}
}

// reportLoss reports whether the loss of m changes a result. The finding names one of m's parts if that is enough.
func (r *reviewer) reportLoss(m memory, parts []memory) bool {
	losing := func(calls []*call) scenario {
		return scenario{play: func(p *replay) { p.playAll(calls, func() { m.lose(p) }) }}
	}
	got := r.run(losing(r.trace))
	i := slices.IndexFunc(got.outcomes, func(o *outcome) bool {
		want := r.base.of(o.call)
		if got.err != nil && o == got.current || want.failure != nil {
			return false
		}
		if o.isAppend() && o.failure != nil && o.failures < maxAttempts { // the retry succeeded
			return len(r.compare(o.state, want.state)) > 0
		}
		// A query that depends on its starting task has a finding already.
		return len(r.compare(o.state, want.state)) > 0 || !r.mask.equal(o.leaves(), want.leaves()) &&
			(len(parts) > 0 || m.name != "" || r.report.Errors() == 0)
	})
	if i < 0 {
		if got.err != nil {
			r.stopped(got, "The replay with restarts stopped at %s", got.current.call)
			r.cannotRestart = true
		}
		return false
	}
	found := false
	for _, part := range parts {
		before := len(r.report.Findings)
		found = r.reportLoss(part, nil) || found
		if len(r.report.Findings) > before { // an accepted finding does not end the search
			break
		}
	}
	if found {
		return true
	}
	calls := r.trace[:i+1]
	o, want := r.run(losing(calls).withTrace()).of(calls[i]), r.base.of(calls[i])
	story, at := o.contrast(want), o.at
	for _, e := range o.entries {
		at = cmp.Or(e.At, at)
	}
	if diffs := r.compare(o.state, want.state); len(diffs) > 0 {
		s := r.suspects(diffs, o.entries, want.entries)[0]
		story, at = fmt.Sprintf("processing %s has another result: %s", o.call, s.difference), s.at
	}
	f := Finding{
		Code: VolatileState, Level: Error, At: cmp.Or(m.at, at), Lesson: "ways-out",
		Text: fmt.Sprintf("After a restart, %s (%s). The module depends on %s, which exists only in one worker's memory.%s",
			story, lineOf(at), cmp.Or(m.name, "state outside its PStates, such as a variable of its definition"),
			origin(o.call)),
		Remedy: "Store the state in a PState. Use memory only for data that can be rebuilt, such as a cache.",
		Replay: r.replayOf("with restarts", losing(calls), "without restarts", whole(calls, 0)),
	}
	if m.variable && usesOp[dataflow.AsyncOp](r.code) {
		f.Level, f.Text = Advice, f.Text+" That is harmless if the variable stands in for an external service."
	}
	accepted := r.add(f)
	for _, o := range got.outcomes {
		for _, d := range r.compare(o.state, r.base.of(o.call).state) {
			r.unreliable[d.object] = f.Level == Error
			if accepted && f.Level == Error {
				r.gap(f.At, "The later checks did not compare %s, because a restart changes it.", d.name)
			}
		}
	}
	return true
}
