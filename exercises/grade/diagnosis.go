package grade

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Advice is a remedy for a finding. A wrong state can have several causes, so a remedy is shown only if it fits the
// statements that produced that state. It is omitted after a probable slip, such as a variable without its *.
type Advice struct {
	// Code is that of the finding, and Text the sentences to add to it.
	Code, Text string
	// Unless names a statement or a navigator, such as "Filter". The advice is omitted if a suspected line has it already.
	Unless string
	// Guess omits the advice if there are suspected lines, or if the run has shown a cause. Use it for "Check that ...".
	Guess bool
	// InMemory marks a finding about state in a Go variable, which "state-in-memory" must not replace.
	InMemory bool
}

// Advise registers the remedies for some findings, before or after they occur.
func (t *T) Advise(advice ...Advice) {
	if answer.advice == nil {
		answer.advice = map[string]Advice{}
	}
	for _, a := range advice {
		answer.advice[a.Code] = a
	}
}

func (c Check) isDueToSlip(why history.Explanation) bool {
	return c.slipAt != "" && !why.Excludes(c.slipAt)
}

// addAdvice completes the findings. why explains the first of them.
func (o outcome) addAdvice(why history.Explanation) {
	first := o.failure()
	for i, c := range o.Checks {
		a := answer.advice[c.Code]
		superseded := first.isDueToSlip(why) || a.Guess && (first.hasCause || len(why.Suspects) > 0)
		followed := a.Unless != "" && why.Uses(a.Unless)
		switch {
		case a.Text == "" || c.Status != NotYet || why.IsCutShort():
		case c.Code == first.Code && (superseded || followed):
		case !strings.HasSuffix(c.Finding, "."): // after an error or a list of records
			o.Checks[i].Finding += "\n" + a.Text
		default:
			o.Checks[i].Finding += " " + a.Text
		}
		o.Checks[i].hasCause, o.Checks[i].slipAt = false, "" // so that a Check equals its copy from JSON
	}
}

// observeCode records what an explanation needs besides the journal, until stop is called.
func (t *T) observeCode() (stop func()) {
	if !t.journal.TellsSteps() {
		return dataflow.Observe(nil)
	}
	t.code = &history.Code{Recorded: t.journal.Len, Where: t.options.Where, NameOf: t.options.NameOf}
	return dataflow.Observe(t.code)
}

// diagnose explains the first failed check. It adds a warning about an empty read only if that may have led to the
// wrong value.
func diagnose(ctx context.Context, grader func(t *T), o Options, graded outcome) (outcome, history.Explanation) {
	warnings := emptyReads(ctx, grader, o, &graded)
	graded, why := graded.withHistory(o.Sources)
	failed := graded.failure()
	if failed.isDueToSlip(why) { // which also explains the empty reads
		return graded, why
	}
	for _, w := range warnings {
		if !why.Excludes(w.At) && !why.IsCutShort() {
			if why.IsOnWrongTask() { // the read, the write or one of their partitioners can be wrong
				return graded.withFinding(failed.At, w.String()+"\n"+failed.Finding), why
			}
			at := cmp.Or(w.At, failed.At)
			if len(why.Suspects) > 0 && strings.Contains(w.Text, why.Suspects[0].At) { // the read is only the victim
				at, w.Text = why.Suspects[0].At, w.String()
			}
			graded.Checks[slices.Index(graded.Checks, failed)].setSuspects(why.Top(at))
			return graded.withFinding(at, w.Text+"\n"+failed.Finding), why
		}
	}
	return graded, why
}

// isOnlySymptom reports whether the statement at a position wrote the wrong value without failing, and other lines can
// be the cause. A grader sees only the wrong state, so it often points at such a write.
func isOnlySymptom(x *history.Index, why history.Explanation, at string) bool {
	i := slices.IndexFunc(why.Suspects, func(s history.Suspect) bool { return s.At == at })
	isSlip := slices.ContainsFunc(runenv.ProbableMistakes(), func(w dataflow.Mistake) bool { return w.At == at })
	return i >= 0 && len(why.Suspects) > 1 && !isSlip && x.Entry(why.Suspects[i].Entry).Kind == journal.Write
}

// withoutUnrelatedSlips removes the slips that are not on the chain from a finding and its position.
func withoutUnrelatedSlips(finding, at string, why history.Explanation) (string, string) {
	for _, w := range runenv.ProbableMistakes() {
		if !why.Excludes(w.At) {
			continue
		}
		finding = strings.Replace(finding, w.String()+"\n", "", 1)
		if rest, ok := strings.CutPrefix(finding, w.Text+"\n"); ok && at == w.At {
			finding, at = rest, ""
		}
	}
	return finding, at
}

// suspectSchema adds the declaration of a PState to a statement that has read or written too many of its bytes.
func (t *T) suspectSchema(c *Check) {
	if c.At == "" || c.Code != budgetCode(cost.BytesRead.Name) && c.Code != budgetCode(cost.BytesWritten.Name) {
		return
	}
	entries := t.recorded()
	i := slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.At == c.At && e.Object != "" })
	if i < 0 {
		return
	}
	if d := history.Declaration(t.options.Sources, entries[i].Object); d.At != "" {
		c.setSuspects([]history.Suspect{
			{At: c.At, Text: "this line has the highest cost"}, {At: d.At, Text: "the schema of " + entries[i].Object},
		})
		c.At = ""
	}
}

// singledOut returns the position that gets a caret, or "".
func singledOut(suspects []history.Suspect) string {
	if len(suspects) > 0 && suspects[0].Certain {
		return suspects[0].At
	}
	return ""
}

// maxSuspectText keeps a suspect, with its position, on two rows of 60 columns.
const maxSuspectText = 100

func (c *Check) setSuspects(all []history.Suspect) {
	var out []Suspect
	for _, s := range all {
		out = append(out, Suspect{s.At, value.Cut(s.Text, maxSuspectText)})
	}
	if len(out) > 0 {
		c.Suspects, c.Lesson = &out, history.LessonOf(all)
	}
}
