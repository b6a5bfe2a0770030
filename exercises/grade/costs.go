package grade

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

const workloadRuns = "the module handles the workload"

// ReportCost measures a scenario three times: as a baseline, with more data and with more tasks (see Workload). It
// stores the measurements in Result.Cost.
//
// The workshop calls ReportCost once the learner's solution has passed, so graders need not call it.
func (t *T) ReportCost(scenario func(w *Workload)) {
	defer dataflow.Observe(nil)() // nothing is explained, so Go functions can take their fast paths
	var runs []*Workload
	for _, run := range []cost.Run{cost.Base, cost.MoreData, cost.MoreTasks, oneTask} {
		if run == oneTask && !runs[0].hasCache {
			break
		}
		w := t.measure(scenario, run, nil)
		reportOnly := func(n cost.Note) {
			t.cost, w.err = cost.Summarize(), nil
			t.cost.Notes = append(t.cost.Notes, n)
		}
		if errors.Is(w.err, errTooExpensive) {
			reportOnly(w.tooExpensiveNote())
		} else if c := w.mismatch; c != nil {
			reportOnly(cost.Note{Code: c.Code, Text: fmt.Sprintf("%s Expected %s, but got %s.", c.Finding, c.Want, c.Got)})
		}
		if t.NoError(workloadRuns, w.err); t.cost != nil {
			return
		}
		if w.cluster == nil {
			t.cost = &w.report
			return
		}
		runs = append(runs, w)
	}
	t.cost = combine(runs[0], runs[1], runs[2])
	t.cost.Flows = runs[0].report.Flows
	if c := cmp.Or(runs[1].sharing.Found, runs[2].sharing.Found); c != nil {
		t.cost.Notes = append(t.cost.Notes, sharingNote(c))
	}
	t.cost.Notes = append(t.cost.Notes, runs[len(runs)-1].report.Notes...)
}

// RecordCost runs a scenario once and records a journal, so that the expensive events can be inspected. Afterward,
// Result.Cost holds the journal IDs of those events. The run argument chooses the size of the workload: "base",
// "more-data" or "more-tasks", as in the Run field of a cost.Note.
func (t *T) RecordCost(scenario func(w *Workload), run string) {
	t.cost = &t.recordRun(scenario, cost.Run(run)).report
	t.NoError(workloadRuns, nil)
}

func (t *T) recordRun(scenario func(w *Workload), run cost.Run) *Workload {
	t.journal, t.fold = journal.NewRecorder(0, nil), nil
	return t.measure(scenario, run, t.journal)
}

func combine(base, moreData, moreTasks *Workload) *cost.Report {
	s := scale
	s.Items = base.sizeUnit
	return cost.Combine(s, &base.report, &moreData.report, &moreTasks.report)
}

// tooExpensiveNote returns the cost note for a run that was aborted at maxWork. The note names the most expensive
// statement.
func (w *Workload) tooExpensiveNote() cost.Note {
	n := cost.Note{Code: cost.TooExpensive, Text: fmt.Sprintf("This design is too expensive to measure with %d %s on "+
		"%d tasks. The run was stopped after %d rows, hops and kilobytes.", w.Size, w.sizeUnit, w.Tasks, maxWork)}
	var maxLineWork float64
	var advice string
	var operations []cost.Operation
	for _, m := range w.meters {
		operations = append(operations, cost.Summarize(m).Operations...)
	}
	for _, op := range operations {
		for _, l := range op.Lines {
			work := (l.Hops + l.RowsRead + l.RowsWritten + (l.BytesRead+l.BytesWritten)/1000) * float64(op.Count)
			if work > maxLineWork && l.At != "" {
				maxLineWork, n.At = work, l.At
				advice = fmt.Sprintf(" This line cost the most. On average, for each operation of %s: %s.", op.Name, l.Counts)
			}
		}
	}
	n.Text += advice
	return n
}

// Limit sets upper bounds for an operation's average costs, as measured by Workload.Probe. Fields that are 0 are not
// checked.
type Limit struct {
	// Operation is the name that was passed to Workload.Probe.
	Operation string
	// Advice is shown to a learner who exceeds this limit. If it is empty, general advice is shown.
	Advice string

	Hops, BytesSent, Tasks                         int
	RowsRead, BytesRead, RowsWritten, BytesWritten int
	LongestEvent, SerialHops, RowsRetained, Seeks  int
	// Requests is the number of appends, selects and queries in a Workload.Call.
	Requests int
}

func (l Limit) counts() cost.Counts {
	return cost.Counts{
		Hops: float64(l.Hops), BytesSent: float64(l.BytesSent), Tasks: float64(l.Tasks),
		RowsRead: float64(l.RowsRead), BytesRead: float64(l.BytesRead),
		RowsWritten: float64(l.RowsWritten), BytesWritten: float64(l.BytesWritten), LongestEvent: float64(l.LongestEvent),
		SerialHops: float64(l.SerialHops), RowsRetained: float64(l.RowsRetained), Seeks: float64(l.Seeks),
		Requests: float64(l.Requests),
	}
}

// limited has the counters of a Limit. Only the first exceeded limit is reported, so causes come before effects. For
// example, rows come before bytes, because reading too many rows also reads too many bytes.
var limited = []cost.Counter{
	cost.Requests, cost.RowsWritten, cost.BytesWritten, cost.RowsRead, cost.Seeks, cost.BytesRead, cost.Hops, cost.Tasks,
	cost.BytesSent, cost.LongestEvent, cost.SerialHops, cost.RowsRetained,
}

func budgetCode(counter string) string { return "over-budget-" + strings.ReplaceAll(counter, "_", "-") }

// BudgetCodes returns the finding codes that Budget can report.
func BudgetCodes() []string {
	codes := []string{budgetCode("balance"), cost.TooExpensive, cost.WrongResult, cost.SharedState}
	for _, c := range limited {
		codes = append(codes, budgetCode(c.Name))
	}
	return codes
}

// Budget checks that a scenario's costs stay within the given limits. It measures two runs: one with 800 data items,
// and one with 64 tasks. It does nothing if an earlier check has failed.
//
// busiestShare is the largest fraction of the work that one task may do during Workload.Spread, or 0 for no limit.
//
// A failed check reports only the first exceeded limit. The finding code names that limit, as in
// "over-budget-rows-read" or "over-budget-balance". If the run had to be aborted, the finding code is "too-expensive".
// Budget also refuses a wrong result (see Workload.Equal), and Go memory that several tasks modify without a lock
// ("shared-state").
func (t *T) Budget(scenario func(w *Workload), busiestShare float64, limits ...Limit) {
	if statusOf(t.checks) != Passed || t.memory.isBrief() {
		return
	}
	t.budgeted = true
	const check = "the design stays within the budget"
	// failBudget records a failed budget check and stops the grader. Using t.Check for this would clutter the message
	// with topology errors from earlier runs.
	failBudget := func(n cost.Note, event int64) {
		c := Check{Name: check, Status: NotYet, Code: n.Code, Event: event}
		c.Finding, c.At = placed(n.Text, n.At)
		t.suspectSchema(&c)
		t.checks = append(t.checks, c)
		t.stop("")
	}
	measure := func(run cost.Run) *Workload {
		w := t.measure(scenario, run, nil)
		switch {
		case t.ctx.Err() != nil:
			t.stop("the budget could not be checked within the time limit")
		case errors.Is(w.err, errTooExpensive):
			failBudget(w.tooExpensiveNote(), 0)
		case w.mismatch != nil:
			t.checks = append(t.checks, *w.mismatch)
			if t.journal.TellsSteps() {
				j := journal.NewRecorder(0, nil)
				j.Steps = true
				t.evidence = t.measure(scenario, run, j).t.evidence
			}
			t.stop("")
		case w.err != nil:
			t.NoError(workloadRuns, w.err)
		case w.sharing.Found != nil && !w.sharing.Found.Synchronized:
			n := sharingNote(w.sharing.Found)
			t.checks = append(t.checks, Check{
				Name: "tasks share no mutable Go state", Status: NotYet, Code: n.Code, Finding: n.Text, At: n.At,
			})
			t.stop("")
		}
		return w
	}
	moreData, moreTasks := measure(cost.MoreData), measure(cost.MoreTasks)
	fail := func(what string, note func(r *cost.Report) cost.Note) {
		t.cost = combine(measure(cost.Base), moreData, moreTasks)
		n := note(t.cost)
		n.Code, n.Text = budgetCode(what), "The results are correct. "+n.Text
		failBudget(n, n.Event(&t.recordRun(scenario, n.Run).report))
	}
	for _, l := range limits {
		i := slices.IndexFunc(moreData.report.Operations, func(o cost.Operation) bool { return o.Name == l.Operation })
		if i < 0 && l.Operation == IdleTick && moreData.caller != nil {
			continue
		} else if i < 0 {
			t.stop(fmt.Sprintf("the grader failed: Budget: the workload has no probe %q", l.Operation))
		}
		for _, c := range limited {
			for _, w := range []*Workload{moreData, moreTasks} {
				if limit := c.Of(l.counts()); limit > 0 && c.Of(w.report.Operations[i].Counts) > limit {
					fail(c.Name, func(r *cost.Report) cost.Note {
						n := r.Note(&r.Operations[i], "", c, w.run, "The budget is "+c.Amount(limit)+".")
						if l.Advice != "" {
							n = n.WithIdea(l.Advice)
						}
						return n
					})
				}
			}
		}
	}
	if busiestShare > 0 && moreTasks.report.BusiestTaskShare > busiestShare {
		fail("balance", func(r *cost.Report) cost.Note {
			return r.HotTaskNote(fmt.Sprintf("The budget is %.0f%%.", 100*busiestShare))
		})
	}
	t.NoError(check, nil)
}
