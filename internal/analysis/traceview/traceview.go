// Package traceview lays out the steps that package history has selected. The deciding statement comes first, and the
// other steps follow in the order in which they ran.
package traceview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Trace is a list of the statements that ran, in order.
type Trace []Step

// HasCaret reports whether a line is marked.
func (t Trace) HasCaret() bool {
	return slices.ContainsFunc(t, func(s Step) bool { return s.Marked })
}

// Rows lays the trace out for a terminal of some width, starting with the deciding statement. If the lines are in
// several files, a row names the file wherever it changes. The rows of advice precede the other steps.
func (t Trace) Rows(width int, advice ...string) []string {
	plain := func(text ...string) string { return text[0] }
	lines := func(code string) []string { return strings.Split(code, "\n") }
	return Styled(t, width, Style{Code: lines, Muted: plain, Accent: plain}, advice...)
}

// Shows reports whether a trace points out the statement at a position, which then needs no excerpt.
func Shows(t []Step, at string) bool {
	return slices.ContainsFunc(t, func(s Step) bool { return s.Marked || s.Deciding && s.At == at })
}

// title introduces the steps other than the deciding statement.
func (t Trace) title() string { return cmp.Or(t[0].Reason, "Trace") + ":" }

// split returns the deciding statement with the lines of its Go functions, and the trace with a reference in their
// place. If the trace has several records or attempts, owner names that of the statement.
func (t Trace) split() (lead Trace, owner string, rest Trace) {
	from := slices.IndexFunc(t, func(s Step) bool { return s.Deciding && s.Depth > 0 })
	if from < 0 {
		return nil, "", t
	}
	to := from + 1
	for to < len(t) && t[to].Depth > t[from].Depth {
		to++
	}
	lead = slices.Clone(t[from:to])
	lead[0].Text = outcome(lead[0])
	if len(lead) == len(t) {
		return lead, "", nil
	}
	headings := 0
	for i, s := range t {
		if s.Depth > 0 {
			continue
		}
		headings++
		if i < from {
			owner = "context: " + s.Text
		}
	}
	if headings == 1 {
		owner = ""
	}
	reference := Step{At: t[from].At, Depth: t[from].Depth, Text: "(shown before the trace)"}
	return lead, owner, slices.Concat(t[:from], Trace{reference}, t[to:])
}

// outcome returns the text of a step. It describes a dead end by the navigator and the first value that it received.
func outcome(s Step) string {
	d := s.DeadEnd
	if d.Text == "" {
		return s.Text
	}
	words := d.Navigator + " found nothing"
	if d.Received > 1 {
		words = fmt.Sprintf("%s %s %d values; the first is %s", d.Navigator, d.Verb(), d.Received, d.First)
	} else if d.First != "" {
		words = d.Navigator + " " + d.Verb() + " " + d.First
	}
	return strings.Replace(s.Text, d.Text, words, 1)
}

// Spoken returns the content of Rows for screen readers, without columns, wrapping or underlining.
func Spoken(t []Step, advice ...string) (lines []string) {
	say := func(steps Trace) {
		for _, s := range steps {
			source := strings.Split(cmp.Or(s.Source, s.Code), "\n")
			for i := range source {
				source[i] = strings.TrimSpace(source[i])
			}
			s.Code = strings.Join(source, " ")
			lines = append(lines, s.String())
		}
	}
	lead, owner, rest := Trace(t).split()
	say(lead)
	if lead != nil && lead[0].DeadEnd.Length > 0 {
		lines = slices.Insert(lines, 1, whereItEnded(lead[0].DeadEnd))
	}
	if owner != "" {
		lines = append(lines, value.Escape(owner))
	}
	if lead != nil && lead[0].Reason != "" {
		lines = slices.Insert(lines, 0, lead[0].Reason+":")
	}
	lines = append(lines, advice...)
	if len(rest) > 0 {
		lines = append(lines, value.Escape(rest.title()))
	}
	say(rest)
	return lines
}

func whereItEnded(d DeadEnd) string {
	return fmt.Sprintf("The path ended at navigator %d of %d.", d.Index+1, d.Length)
}
