package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// A rerun repeats the run of a finding with PathSteps. The question is nil unless an invariant says what is wrong.
type rerun func() (*replay.Replay, *history.Question)

// diagnose adds to each error a trace, and the history of what its statement last did.
func (r *reviewer) diagnose() {
	runs := r.report.Runs // these replays check nothing
	for i := range r.report.Findings {
		f := &r.report.Findings[i]
		wanted := f.Level == Error || isViolation(*f)
		if !wanted || r.reruns[f.Replay] == nil || r.Ctx.Err() != nil {
			continue
		}
		p, q := r.reruns[f.Replay]()
		r.addTrace(f, p, q)
		if f.Level == Error {
			f.History = historyOf(withoutCallers(p.Entries), *f)
		}
	}
	r.report.Runs = runs
}

// traceRows is the room for the trace of a finding.
const traceRows = 2 * history.MaxSteps

func (r *reviewer) addTrace(f *Finding, p *replay.Replay, q *history.Question) {
	switch e := lastAt(p.Entries, f.At); {
	case q != nil:
	case f.Code == report.LostWork: // the statement has not run
		q = &history.Question{Places: []history.Place{f.Lost}, Since: entryBefore(p.History[max(0, len(p.History)-1):])}
	case e != nil:
		q = &history.Question{Results: []int64{e.ID}, Pointed: f.At}
	case len(f.Suspects) > 1 && lastAt(p.Entries, f.Suspects[1].At) != nil: // the finding is at a declaration
		q = &history.Question{Results: []int64{lastAt(p.Entries, f.Suspects[1].At).ID}}
	default:
		return
	}
	q.Until, q.Sources = int64(len(p.Entries)), r.program.Sources
	q.NameOf, q.Watch = r.program.NameOf, r.program.Watch
	q.Own = func(at string) bool {
		file, _, _ := strings.Cut(at, ":")
		return r.program.Sources[file] != nil || len(r.program.Sources) == 0 && runenv.IsOwn(at)
	}
	x := history.New(p.Entries).Explain(p.Code, *q)
	if !x.Complete {
		f.Text, f.Brief = f.Text+" "+history.CutShort, cmp.Or(f.Brief, f.Text)+" "+history.CutShort
	}
	// The checks of tasks and restarts have found the cause themselves.
	if (len(x.Suspects) > 0 || !x.Complete) && f.Code != report.WrongTask && f.Code != report.VolatileState {
		f.Suspects = x.Suspects
	}
	f.Trace = x.Trace(history.TraceOptions{Caret: f.Caret(), Finding: f.Text, Rows: traceRows, Shrunk: true})
	f.Trace.WithCode(r.program.Sources)
	if f.Code == report.Invariant {
		f.Lesson = cmp.Or(x.Lesson, f.Lesson)
	}
}

// entryBefore returns the ID of the entry before those of some calls, or 0.
func entryBefore(calls []*replay.Outcome) int64 {
	for _, o := range calls {
		if len(o.Entries) > 0 {
			return o.Entries[0].ID - 1
		}
	}
	return 0
}

// question describes what the broken invariant of a traced trial has read. It returns nil if none is broken.
func (t *trial) question() *history.Question {
	v := t.violation
	if v == nil {
		return nil
	}
	q := &history.Question{Since: entryBefore(t.Outcomes[t.last:])}
	for _, o := range v.read {
		p := history.Place{Module: o.Module, PState: o.Name, Task: history.AnyTask}
		for _, e := range t.Entries { // the error of invariant.Diff starts with the key
			if e.Object == o.Name && len(e.Path) > 0 && strings.HasPrefix(v.err.Error(), "["+value.String(e.Path[0])+"]") {
				p.Keys = e.Path[:1]
			}
		}
		q.Places = append(q.Places, p)
	}
	// An invariant usually returns at its first wrong result. One that compares many results at once names the wrong one.
	isUnnamed := func(arg any) bool { return !strings.Contains(v.err.Error(), value.Text(arg)) }
	var latest, named int64
	isNamed := false
	for _, e := range v.entries {
		switch {
		case e.Kind == journal.Ask && e.Cause == 0:
			isNamed = len(e.Vals) > 0 && !isUnnamed(e.Vals[0])
		case e.Kind == journal.Answer && isNamed:
			named = e.ID
		case e.Kind == journal.Answer:
			latest = e.ID
		}
	}
	if id := cmp.Or(named, latest); id != 0 {
		q.Results = []int64{id}
	}
	for _, e := range t.Entries[q.Since:] {
		if v.usesAcks && e.Kind == journal.Ack {
			q.Results = append(q.Results, e.ID)
		}
	}
	return q
}

// lastAt returns the last write or failure at a position, or else the last entry there, or nil.
func lastAt(entries []*journal.Entry, at string) (last *journal.Entry) {
	for _, e := range slices.Backward(entries) {
		if statement, caller := report.SplitCaller(e.At); at == "" || statement != at && caller != at {
			continue
		}
		if e.Kind == journal.Write || e.Kind == journal.Error {
			return e
		}
		last = cmp.Or(last, e)
	}
	return last
}

// withoutCallers removes the callers of macros from the positions of some entries.
func withoutCallers(entries []*journal.Entry) []*journal.Entry {
	for _, e := range entries {
		e.At, _ = report.SplitCaller(e.At)
	}
	return entries
}

// historyOf explains what a finding's statement last did or, for an invariant, what its first suspect did. With a
// generated input, the result includes every statement that the record ran.
func historyOf(entries []*journal.Entry, f Finding) string {
	last := lastAt(entries, f.At)
	if f.Code == report.Invariant && len(f.Suspects) > 0 && f.Suspects[0].Entry > 0 {
		last = entries[f.Suspects[0].Entry-1]
	}
	if last == nil {
		return ""
	}
	o := history.Options{Until: int64(len(entries)), Records: 3, Statements: 10, Expand: f.Input != nil, Brief: true}
	if hs := history.New(entries).Of(last.ID, o); len(hs) > 0 {
		return hs[0].String()
	}
	return ""
}

// replayOf describes the runs of a finding. want may be the zero scenario.
func (r *reviewer) replayOf(gotLabel string, got replay.Scenario, wantLabel string, want replay.Scenario) *Replay {
	run := func(s replay.Scenario) *replay.Replay {
		if s.Play == nil {
			return &replay.Replay{}
		}
		s.PathSteps = true
		return r.Run(s.WithTrace())
	}
	out := &Replay{GotLabel: gotLabel, WantLabel: wantLabel, Journals: func() (_, _ []*journal.Entry) {
		return withoutCallers(run(got).Entries), withoutCallers(run(want).Entries)
	}}
	r.reruns[out] = func() (*replay.Replay, *history.Question) { return run(got), nil }
	return out
}
