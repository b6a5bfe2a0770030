package tui

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// wantSummary expects the finding, want, got and every result of the trace on a terminal with 60 columns.
func wantSummary(t *testing.T, source []byte, v *exercises.Verdict) {
	t.Helper()
	const columns = 60
	a := attemptOf(source, v)
	c := a.Failed()[0]
	wanted := []string{c.At}
	if c.Want != "" {
		wanted = append(wanted, "want", "got")
	}
	if c.Trace != nil {
		for _, s := range *c.Trace {
			if d := s.DeadEnd; s.Deciding && d.Text != "" {
				before, after, _ := strings.Cut(s.Text, d.Text)
				wanted = append(wanted, before, d.Navigator, d.First, after)
				continue
			}
			wanted = append(wanted, s.Text)
		}
	}
	flat := func(s string) string { return strings.ToLower(strings.Join(strings.Fields(s), "")) }
	pane := new(verdictview.View).Render(columns, far, a, verdictview.Keys{})
	pane = pane[slices.IndexFunc(pane, func(l string) bool { return strings.Contains(l, draw.HereGlyph) }):]
	for mode, lines := range map[string][]string{
		"check": slices.Insert(verdictview.PrintedCheck(c.Check, c.At, string(source), columns, false, v.Labels), 0, "  ✗ "+c.Name),
		"plain": verdictview.SpokenCheck(c, a, columns),
		"pane":  pane,
	} {
		all := strings.Split(ansi.Hardwrap(ansi.Strip(strings.Join(lines, "\n")), columns, true), "\n")
		summary := strings.Join(all, "\n")
		for _, text := range wanted {
			if mode == "pane" && text == c.At && c.Trace != nil && c.Trace.HasCaret() {
				text = draw.HereGlyph + strings.Split(c.At, ":")[1] // the marked line gives the position
			} else if mode == "pane" && text == c.At && c.Trace != nil && traceview.Shows(*c.Trace, c.At) {
				text = strings.Split(c.At, ":")[1] + "│"
			}
			if !strings.Contains(flat(summary), flat(text)) {
				t.Errorf("%s lacks %q:\n%s", mode, text, summary)
			}
		}
		for _, word := range strings.Fields(c.Finding) {
			if word != `\` && !strings.Contains(flat(strings.Join(all, "")), flat(word)) {
				t.Errorf("%s has lost %q of %q", mode, word, c.Finding)
			}
		}
	}
}

func TestSummariesOfWrongAnswers(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	verdicts := answertest.Open(t)
	for _, e := range exercises.All().Exercises {
		if e.Commands != "" || !suite.Long() && e.ID != "polls" && e.ID != "four-edits" {
			continue
		}
		for _, w := range e.Wrong()[:suite.Size(2, len(e.Wrong()))] {
			t.Run(e.ID+"/"+w.Name, func(t *testing.T) {
				t.Parallel()
				v := verdicts.Of(t, e.ID, w)
				wantSummary(t, w.Text, v)
				for _, c := range v.Checks {
					if c.Status == grade.NotYet && c.Code != "compile" && lessons.Find(lessons.All(), c.Lesson) == nil {
						t.Errorf("%s links to the lesson %q", c.Name, c.Lesson)
					}
				}
			})
		}
	}
}

func TestSummaryOfLongParts(t *testing.T) {
	suite.OnlyMedium(t)
	for n := range 64 {
		part := func(bit int, text string) string { return strings.Repeat(text, 1+40*(n>>bit&1)) }
		did := part(0, "it stopped ")
		c := grade.Check{
			Name: "counts", Status: grade.NotYet, Finding: part(1, "The 数 is ") + "wrong. " + part(2, "Fix it. ") + `See "a. b"`,
			Want: "[" + part(3, `{"a": [1]} `) + "]", Got: "[" + part(4, `{"a": [2]} `) + "]",
			Trace: &grade.Trace{{Text: did}, {At: "main.go:1:3", Code: "x)", Text: did, Depth: 1, Marked: n >= 48}},
		}
		if n >= 32 {
			c.At = "main.go:1:3"
		}
		wantSummary(t, []byte("f(x)\n"), &exercises.Verdict{Result: grade.Result{Status: grade.NotYet, Checks: []grade.Check{c}}})
	}
}

func TestVerdictOpensHistoryAndLesson(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	d := start(t, 80, 40, func(o *Options) { o.Grader = g }).open("polls")
	d.save("polls", d.wrongAnswer("polls", "random-depot")).sees("lesson hops").misses("History of")
	d.press("v").sees("History of $$counts").press("esc").misses("History of")
	d.press("l").sees(lessons.Find(lessons.All(), "hops").Title)
}

func TestPrintedCheck(t *testing.T) {
	const id = "01234567-89ab-cdef-0123-456789abcdef"
	labels := grade.Labels{
		IDs:    []grade.NamedID{{ID: id, Name: "first"}, {ID: id, Name: "home", From: 2}, {ID: id, Name: "later", From: 9}},
		Failed: map[string]int{"renamed": 5},
	}
	for want, c := range map[string]grade.Check{
		"want nil got home": {Name: "renamed", Want: "nil", Got: id},
		"Twice. Faults injected: lose hop 1. want 1 got 2 Advice.": {
			Finding: "Twice. Advice.\nFaults injected: lose hop 1.", Faults: "lose hop 1", Want: "1", Got: "2",
		},
		"Twice. Faults injected: lose hop 1. want 1 got 2": {
			Finding: "Twice.\nFaults injected: lose hop 1.", Faults: "lose hop 1", Want: "1", Got: "2",
		},
		`want a b got a\nb`:             {Want: "a b", Got: "a\nb"},
		`want caf\u00e9 got cafe\u0301`: {Want: "caf\u00e9", Got: "cafe\u0301"},
	} {
		lines := verdictview.PrintedCheck(c, "", "", 80, false, labels)
		if got := strings.Join(strings.Fields(strings.Join(lines, " ")), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
