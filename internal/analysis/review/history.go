package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
)

// citeHistories adds to each error the history of what its statement last did in the replay that shows the error.
func (r *reviewer) citeHistories() {
	runs := r.report.Runs // these replays check nothing
	for i := range r.report.Findings {
		if f := &r.report.Findings[i]; f.Level == Error && f.Replay != nil && f.History == "" && r.Ctx.Err() == nil {
			got, _ := f.Replay.Journals()
			f.History = historyAt(got, f.At, f.Input != nil)
		}
	}
	r.report.Runs = runs
}

// historyAt explains the last write or failure at a position, or else the last entry there. With route, the result
// includes every statement that the record ran.
func historyAt(entries []*journal.Entry, at string, route bool) string {
	var last *journal.Entry
	for _, e := range slices.Backward(entries) {
		if e.At == at && (e.Kind == journal.Write || e.Kind == journal.Error) {
			last = e
			break
		} else if e.At == at && last == nil {
			last = e
		}
	}
	if last == nil {
		return ""
	}
	o := history.Options{Until: int64(len(entries)), Records: 3, Statements: 10, Expand: route, Brief: true}
	if hs := history.New(entries).Of(last.ID, o); len(hs) > 0 {
		return hs[0].String()
	}
	return ""
}

// replayOf describes the runs of a finding. want may be the zero scenario.
func (r *reviewer) replayOf(gotLabel string, got replay.Scenario, wantLabel string, want replay.Scenario) *Replay {
	entries := func(s replay.Scenario) []*journal.Entry {
		if s.PathSteps = true; s.Play == nil {
			return nil
		}
		entries := r.Run(s.WithTrace()).Entries
		for _, e := range entries {
			e.At, _ = report.SplitCaller(e.At)
		}
		return entries
	}
	return &Replay{GotLabel: gotLabel, WantLabel: wantLabel, Journals: func() (_, _ []*journal.Entry) {
		return entries(got), entries(want)
	}}
}
