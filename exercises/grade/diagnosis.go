package grade

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// observeCode records what an explanation needs besides the journal, until stop is called.
func (t *T) observeCode() (stop func()) {
	if !t.journal.TellsSteps() {
		return dataflow.Observe(nil)
	}
	t.code = &history.Code{Recorded: t.journal.Len, Lines: t.options.Lines}
	env := runenv.Get()
	env.PathReturned = t.code.PathReturned
	runenv.Set(env) // the caller restores its own settings
	return dataflow.Observe(t.code)
}

// diagnose explains the first failed check. It adds a warning about an empty read only if that may have led to the
// wrong value.
func diagnose(ctx context.Context, grader func(t *T), o Options, graded outcome) (outcome, history.Explanation) {
	reads := observeReads(ctx, grader, o, &graded)
	graded, why := graded.withHistory(o)
	failed := graded.failure()
	if failed.isDueToSlip(why) { // which also explains the empty reads
		return graded, why
	}
	for _, w := range reads.reasons(why) {
		if !why.Excludes(w.At) && !why.IsCutShort() {
			at := cmp.Or(w.At, failed.At)
			if why.IsOnWrongTask() { // the read may be only the victim
				at = cmp.Or(failed.At, w.At)
			}
			if w.At != at {
				w.Text = w.String()
			} else {
				w.Text = asSentence(w.Text)
			}
			return graded.withFinding(at, graded.evidence.shorten(w.Text)+"\n"+failed.Finding), why
		}
	}
	return graded, why
}

// asSentence capitalizes a warning that starts with a determiner. Any other first word may be an identifier.
func asSentence(text string) string {
	switch word, _, _ := strings.Cut(text, " "); word {
	case "a", "the", "this":
		return strings.ToUpper(text[:1]) + text[1:]
	}
	return text
}

// settle passes a copy of the result so far to Options.Settled.
func (o outcome) settle(options Options) {
	if options.Settled != nil {
		o.Checks = slices.Clone(o.Checks)
		options.Settled(o.Result)
	}
}

// addTrace adds a trace to the first failed check, once its finding is complete.
func (o outcome) addTrace(why history.Explanation, sources map[string][]byte) {
	c := &o.Checks[slices.Index(o.Checks, o.failure())]
	trace := Trace(why.Trace(history.TraceOptions{Caret: c.At, Finding: c.Finding})).WithCode(sources)
	if c.Calls != nil && !trace.HasCaret() { // the client may be at fault, so writing last is no evidence
		c.Suspects = nil
		for i := range trace {
			trace[i].Deciding, trace[i].Reason = false, ""
		}
	}
	if len(trace) > 0 {
		c.Trace = &trace
		o.dropRepeatedAdvice(trace)
	}
}

// withoutUnrelatedSlips removes the slips that are not on the chain from a finding and its position.
func withoutUnrelatedSlips(finding, at string, why history.Explanation) (string, string) {
	for _, w := range runenv.ProbableMistakes() {
		if !why.Excludes(w.At) {
			continue
		}
		finding = strings.Replace(finding, w.String()+"\n", "", 1)
		if rest, ok := strings.CutPrefix(finding, asSentence(w.Text)+"\n"); ok && at == w.At {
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
	if at := history.Declaration(t.options.Sources, entries[i].Object); at != "" {
		trace := Trace{
			{At: c.At, Text: "has the highest cost", Depth: 1}, {At: at, Text: "the schema of " + entries[i].Object, Depth: 1},
		}.WithCode(t.options.Sources)
		c.At, c.Trace, c.Suspects = "", &trace, &[]Suspect{{trace[0].At, trace[0].Text}, {at, trace[1].Text}}
	}
}

func (c *Check) setSuspects(all []history.Suspect) {
	var out []Suspect
	for _, s := range all {
		out = append(out, Suspect{s.At, s.Text})
	}
	if len(out) > 0 {
		c.Suspects = &out
	}
}
