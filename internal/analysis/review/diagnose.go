package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// A rerun repeats the run of a finding with PathSteps. earlier is the journal of a previous run, which it must match.
// The question is nil unless an invariant says what is wrong.
type rerun func() (_ *replay.Replay, earlier []*journal.Entry, _ *history.Question)

// diagnose adds to each error a trace, and the history of what its statement last did. It returns false if a replay
// hangs.
func (r *reviewer) diagnose() bool {
	r.Runs = new(int) // these replays check nothing
	for i, f := range r.report.Findings {
		wanted := f.Level == Error || isViolation(f)
		if !wanted || r.reruns[f.Replay] == nil || r.Ctx.Err() != nil {
			continue
		}
		hanging := r.watchdog.watch(cmp.Or(r.program.Patience, DefaultPatience), func() { r.explainByReplay(&f) })
		if len(hanging) > 0 {
			return false
		}
		r.report.Findings[i] = f
	}
	return true
}

func (r *reviewer) explainByReplay(f *Finding) {
	p, earlier, q := r.reruns[f.Replay]()
	entries := p.Entries
	if sameEffects(entries, earlier) {
		r.addTrace(f, p, q)
	} else {
		entries = earlier
		f.Trace = history.Unavailable("a replay of this run gave other results")
	}
	if f.Level == Error {
		f.History = historyOf(withoutCallers(entries), *f)
	}
}

// sameEffects reports whether two journals have the same writes, results and errors, in the same order.
func sameEffects(a, b []*journal.Entry) bool {
	isEffect := func(e *journal.Entry) bool {
		// Only a journal with PathSteps omits the writes that change nothing.
		isRepeated := value.Equal(e.Old, e.New)
		if e.Container == journal.InSet {
			isRepeated = e.Old != nil
		}
		isChange := e.Kind == journal.Write && (e.Removed || !isRepeated)
		return isChange || e.Kind == journal.AckReturn || e.Kind == journal.Answer || e.Kind == journal.Error
	}
	return slices.EqualFunc(lists.Filter(a, isEffect), lists.Filter(b, isEffect), func(x, y *journal.Entry) bool {
		return x.Kind == y.Kind && x.Task == y.Task && x.Object == y.Object && value.Equal(x.New, y.New) &&
			slices.EqualFunc(x.Path, y.Path, value.Equal)
	})
}

func (r *reviewer) addTrace(f *Finding, p *replay.Replay, q *history.Question) {
	switch e := subjectOf(p.Entries, *f); {
	case q != nil:
	case f.Code == report.LostWork: // the statement has not run
		q = &history.Question{Places: []history.Place{f.About}, Since: entryBefore(p.History[max(0, len(p.History)-1):])}
	case e != nil:
		q = &history.Question{Results: []int64{e.ID}, Pointed: f.At}
	case len(f.Suspects) > 1 && lastAt(p.Entries, f.Suspects[1].At) != nil: // the finding is at a declaration
		q = &history.Question{Results: []int64{lastAt(p.Entries, f.Suspects[1].At).ID}}
	default:
		return
	}
	q.Until, q.Sources = int64(len(p.Entries)), r.program.Sources
	q.NameOf = r.program.NameOf
	q.Own = func(at string) bool {
		at, _ = report.SplitCaller(at)
		file, _, _ := dataflow.Pos(at).Split()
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
	f.Trace = x.Trace(history.TraceOptions{Caret: f.Caret(), Finding: f.Text, Shrunk: true})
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
	keys := keysNamed(v.err)
	for _, o := range v.read {
		p := history.Place{Module: o.Module, PState: o.Name, Task: history.AnyTask}
		for _, e := range t.Entries {
			if e.Object == o.Name {
				p.Keys = keys[:max(len(p.Keys), keysPresent(keys, e))]
			}
		}
		if n := len(p.Keys); 0 < n && n < len(keys) { // nothing was written under the next key
			q.Elements = keys[n : n+1]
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
		if len(q.Places) == 0 && len(keys) > 0 {
			q.Focus, q.Elements = keys[len(keys)-1:], keys[len(keys)-1:]
		}
	}
	for _, e := range t.Entries[q.Since:] {
		if v.usesAcks && e.Kind == journal.Ack {
			q.Results = append(q.Results, e.ID)
		}
	}
	return q
}

// keysNamed returns the keys with which an error of invariant.Diff starts, as in ["a"][2].
func keysNamed(err error) (keys []any) {
	d, ok := err.(interface{ LeadingKeys() []any }) // a wrapped error may be about only a part of a PState
	if !ok {
		return nil
	}
	for _, k := range d.LeadingKeys() {
		key, err := value.From(k)
		if err != nil {
			break
		}
		keys = append(keys, key)
	}
	return keys
}

// keysPresent returns how many of the keys lead into the path of an entry, and then into its new value.
func keysPresent(keys []any, e *journal.Entry) int {
	for n, key := range keys {
		if n < len(e.Path) {
			if !value.Equal(key, e.Path[n]) {
				return n
			}
		} else if _, ok := brief.At(e.New, keys[len(e.Path):n+1]...); !ok {
			return n
		}
	}
	return len(keys)
}

func placeOf(l replay.Leaf) history.Place {
	return history.Place{Module: l.Module, PState: l.Name, Task: history.AnyTask, Keys: l.Path}
}

// subjectOf returns what a finding's statement last did to the value that it describes, or else to any value, or nil.
func subjectOf(entries []*journal.Entry, f Finding) *journal.Entry {
	accesses := lists.Filter(entries, func(e *journal.Entry) bool { return e.Object != "" && f.About.IsUsedBy(e) })
	return cmp.Or(lastAt(accesses, f.At), lastAt(entries, f.At))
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

// historyOf explains what a finding's statement last did or, for an invariant, what its first suspect did. For lost
// work under a known key, it explains that value. With a generated input, the result includes every statement that
// the record ran.
func historyOf(entries []*journal.Entry, f Finding) string {
	o := history.Options{Until: int64(len(entries)), Records: 3, Statements: 10, Expand: f.Input != nil, Brief: true}
	if f.Code == report.LostWork && len(f.About.Keys) > 0 {
		return history.New(entries).OfValue(f.About, o).String()
	}
	last := subjectOf(entries, f)
	if f.Code == report.Invariant && len(f.Suspects) > 0 && f.Suspects[0].Entry > 0 {
		last = entries[f.Suspects[0].Entry-1]
	}
	if last == nil {
		return ""
	}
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
	r.reruns[out] = func() (*replay.Replay, []*journal.Entry, *history.Question) {
		return run(got), run(got).Entries, nil
	}
	return out
}
