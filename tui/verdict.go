package tui

import (
	"bytes"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// verdictView shows the checks of a verdict. One of them is selected.
type verdictView struct {
	draw.Scroll
	cursor int
	// compared are the comparisons that were drawn, as every frame needs them.
	compared map[comparison]compared
}

// comparison is what compare makes lines of.
type comparison struct {
	want, got string
	w         int
}

// compared is what came of it; cramped says that it would be trees if there were more room.
type compared struct {
	lines   []string
	cramped bool
}

// compare is the function, done once.
func (v *verdictView) compare(want, got string, w int, names []string) compared {
	key := comparison{want, got, w}
	c, ok := v.compared[key]
	if !ok {
		if len(v.compared) == 0 || len(v.compared) > 1000 {
			v.compared = map[comparison]compared{}
		}
		c.lines = valueview.Compare(want, got, w, names...)
		if w < valueview.MinSideBySide {
			_, _, c.cramped = valueview.AsTrees(want, got, valueview.MinSideBySide)
		}
		v.compared[key] = c
	}
	return c
}

// move selects another failed check. At the first or last one it scrolls, because a check can be taller than the pane.
func (v *verdictView) move(d int, a *attempt) {
	to := max(0, min(v.cursor+d, len(a.failed())-1))
	if to == v.cursor {
		v.By(d)
	}
	v.cursor = to
}

// selected is the selected check, nil when there is none.
func (v *verdictView) selected(a *attempt) *checks {
	if cs := a.checks(); v.cursor >= 0 && v.cursor < len(cs) {
		return &cs[v.cursor]
	}
	return nil
}

// Render draws the verdict. goOn says how to go on from a pass.
func (v *verdictView) Render(w, h int, a *attempt, goOn string) []string {
	lines, from, to := v.lines(w, a, goOn)
	if now := [2]int{v.cursor + 1, h}; now != v.Followed && to > from {
		v.Followed = now
		v.Reveal(to-1, h)
		v.Reveal(from, h)
		if v.cursor == 0 {
			v.Top = 0 // what is above the first check
		}
	}
	return v.Visible(lines, w, h)
}

// lines are all lines, and which of them are the selected check.
func (v *verdictView) lines(w int, a *attempt, goOn string) (lines []string, from, to int) {
	switch {
	case a == nil || a.status() == "" && !a.grading:
		return draw.Wrap("Not graded yet. Save the file, or press c.", w), 0, 0
	case a.status() == "":
		return []string{draw.Muted.Render(a.working())}, 0, 0
	}
	if lines = headline(a, w, goOn); len(lines) > 0 {
		lines = append(lines, "")
	}
	if a.verdict != nil {
		for _, note := range a.verdict.Omitted {
			lines = append(lines, draw.Wrap(draw.Muted.Render(draw.Sanitize(note)), w)...)
		}
	}
	hinted := false
	for i, c := range a.failed() {
		mark := "  "
		if i == v.cursor {
			from, mark = len(lines), draw.Current.Render(draw.HereGlyph)+" "
		}
		lines = append(lines, v.checkLines(c, mark, w, a, &hinted)...)
		if i == v.cursor {
			to = len(lines)
		}
	}
	if a.verdict != nil {
		if held, _ := a.held(); held > 0 {
			lines = append(lines, "  "+draw.Success.Render("✓ ")+plural.Count(held, "check")+" passed")
		}
	}
	return lines, from, to
}

// headline is what there is to say about the verdict as a whole. The outcome itself is at the head
// of the screen.
func headline(a *attempt, w int, goOn string) []string {
	var out []string
	if a.grading {
		out = append(out, draw.Wrap(draw.Muted.Render(patience(a)), w)...)
	}
	if say := outcome(a, goOn); say != "" {
		out = append(out, draw.Wrap(say, w)...)
	}
	if hint := a.costHint(); hint != "" {
		out = append(out, draw.Wrap(hint, w)...)
	}
	return out
}

// patience says that what is shown is an older verdict.
func patience(a *attempt) string {
	s := draw.BusyGlyph + " Grading your latest save. The previous verdict is shown below."
	if a.byItself {
		s = draw.BusyGlyph + " Checking the cluster again. The previous verdict is shown below."
	} else if a.done == nil && a.asked {
		s = draw.BusyGlyph + " Grading again. The previous verdict is shown below."
	}
	if a.seconds > 1 {
		s += " The time limit is " + exercises.DefaultTimeout.String() + "."
	}
	return s
}

// outcome says what a verdict means, where the checks do not.
func outcome(a *attempt, goOn string) string {
	switch {
	case errors.Is(a.unread, fs.ErrNotExist):
		return "The file is missing. Save it again, or press R to restore the start file."
	case a.unread != nil:
		return "Could not read the file: " + draw.Sanitize(a.unread.Error())
	case a.untouched:
		return "This is the verdict for the unmodified start file."
	case a.status() == grade.Passed:
		return goOn + " You can also keep experimenting: the exercise stays passed."
	case a.status() == grade.CouldNotJudge:
		say := "Your file could not be graded. This is not your fault and does not count against you.\n"
		if a.err != nil {
			return say + draw.Sanitize(a.err.Error())
		}
		return say + draw.Sanitize(a.verdict.Reason)
	case len(bytes.TrimSpace(a.done)) == 0:
		return "The file is empty. Press R to restore the start file."
	case a.broken():
		return "The file does not compile, so no checks were run. Start with the first error."
	}
	return ""
}

// checkLines draws a failed check: its status and name, what was wanted,
// what came, and what that means. hinted is whether it was said that zooming draws trees.
func (v *verdictView) checkLines(c checks, mark string, w int, a *attempt, hinted *bool) []string {
	sg := statusSign(c.Status)
	head := mark + sg.style.Render(sg.glyph+" "+draw.Fit(sg.word, len("not yet"))) + "  "
	name := draw.Sanitize(c.Name)
	if c.times > 1 {
		name += draw.Muted.Render(" ×" + strconv.Itoa(c.times))
	}
	lines := draw.Indent(draw.Wrap(name, w-draw.Width(head)), head)
	const lead = "    "
	text := checkText{Check: c.Check, width: w - len(lead), used: len(lines)}
	for _, id := range a.verdict.Labels.IDs {
		text.ids = append(text.ids, id.Name)
	}
	shown := v.compare(c.Want, c.Got, text.width, text.ids)
	text.comparison = shown.lines
	var keys []string
	if shown.cramped && !*hinted {
		*hinted = true
		keys = append(keys, draw.Muted.Render("Press ")+draw.Key.Render("z")+draw.Muted.Render(" to compare them as trees."))
	}
	if c.At != "" {
		text.position = positionLines(a.source, c.At, text.width)
	}
	body := append(slices.Clone(shown.lines), draw.Muted.Render("Same cause as above."))
	if !c.again {
		body, keys = text.lines(), append(keys, checkKeys(c, a)...)
	}
	for _, key := range keys {
		body = append(body, draw.Wrap(key, text.width)...)
	}
	return slices.Concat(lines, draw.Indent(body, lead), []string{""})
}

// HistoryLines wraps the history of a check to w cells. It returns nil for "".
func HistoryLines(history string, w int) []string {
	if history == "" {
		return nil
	}
	return stepper.WrapHistory(draw.Sanitize(history), w)
}

// checkKeys lists the keys that show more about a check.
func checkKeys(c checks, a *attempt) (out []string) {
	if e := a.story().ByID(a.event(c)); e != nil {
		out = append(out, draw.Muted.Render(wroteBy(e))+"  "+draw.Key.Render("enter")+draw.Muted.Render(" to jump"))
	}
	var more []string
	if c.History != "" {
		more = append(more, draw.Key.Render("v")+draw.Muted.Render(" history"))
	}
	if c.Lesson != "" {
		more = append(more, draw.Key.Render("l")+draw.Muted.Render(" lesson "+draw.OneLine(c.Lesson)))
	}
	if len(more) > 0 {
		out = append(out, strings.Join(more, "  "))
	}
	return out
}

// focusedCheck returns the selected check if the Verdict pane has the focus, and otherwise the zero value.
func (m *model) focusedCheck() grade.Check {
	if c := m.bench.verdict.selected(m.try()); c != nil && m.bench.focus == verdictPane {
		return c.Check
	}
	return grade.Check{}
}

func wroteBy(e *journal.Entry) string {
	verb := "entry " + strconv.Itoa(int(e.ID))
	if e.Kind == journal.Write {
		verb = "written by " + verb
	}
	return verb + " on task " + strconv.Itoa(e.Task)
}
