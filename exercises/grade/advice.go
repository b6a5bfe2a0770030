package grade

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

// Advice is a remedy for a finding. A wrong state can have several causes, so a remedy is shown only if it fits the
// statements that produced that state. It is omitted after a probable slip, such as a variable without its *, and
// if the deciding statement already has all the calls that it recommends.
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
		default:
			o.Checks[i].Finding = a.addedTo(c.Finding)
		}
		o.Checks[i].hasCause, o.Checks[i].slipAt = false, "" // so that a Check equals its copy from JSON
	}
}

// addedTo inserts the advice into a finding, before the description of the faults.
func (a Advice) addedTo(finding string) string {
	text, _, _ := strings.Cut(finding, faultsLabel)
	separator := " "
	if !strings.HasSuffix(text, ".") { // after an error or a list of records
		separator = "\n"
	}
	return text + separator + a.Text + finding[len(text):]
}

var (
	// quotedCall matches a call of the DSL in a sentence, such as Term(ops.Plus, ...) or Out(Keys("*a")).
	quotedCall = regexp.MustCompile(`\b(?:ops\.|aggs\.)?[A-Z]\w*\((?:[^()]|\([^()]*\))*\)`)
	// quotesMistake matches advice that quotes the code to change, rather than the code to write.
	quotesMistake = regexp.MustCompile(`\b(?:Remove|Delete|Move|Replace) `)
)

// repeats reports whether a statement already has every call that the advice recommends.
func (a Advice) repeats(statement string) bool {
	withoutSpace := func(code string) string { return strings.Join(strings.Fields(code), "") }
	isMissing := func(call string) bool {
		start, _, _ := strings.Cut(call, "...")
		return !strings.Contains(withoutSpace(statement), withoutSpace(start))
	}
	calls := quotedCall.FindAllString(a.Text, -1)
	return len(calls) > 0 && !quotesMistake.MatchString(a.Text) && !slices.ContainsFunc(calls, isMissing)
}

// dropRepeatedAdvice removes advice that the deciding statement has followed. The trace is known only after the
// verdict, with its advice, has been settled.
func (o outcome) dropRepeatedAdvice(trace Trace) {
	c := o.failure()
	a := answer.advice[c.Code]
	if slices.ContainsFunc(trace, func(s history.Step) bool { return s.Deciding && a.repeats(s.Source) }) {
		o.withFinding(c.At, strings.NewReplacer(" "+a.Text, "", "\n"+a.Text, "").Replace(c.Finding))
	}
}
