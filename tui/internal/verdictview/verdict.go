package verdictview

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
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// View shows the checks of a verdict. One of them is selected.
type View struct {
	List
	Note string // on the to-do app, or ""
	// compared are the comparisons that were drawn, as every frame needs them.
	compared map[comparison][]string
}

// comparison is what compare makes lines of.
type comparison struct {
	want, got string
	w         int
}

// compare is the function, done once.
func (v *View) compare(want, got string, w int, names []string) []string {
	key := comparison{want, got, w}
	c, ok := v.compared[key]
	if !ok {
		if len(v.compared) == 0 || len(v.compared) > 1000 {
			v.compared = map[comparison][]string{}
		}
		c = valueview.Compare(want, got, w, names...)
		v.compared[key] = c
	}
	return c
}

// Move scrolls through the selected check, or selects another failed one.
func (v *View) Move(d int, a *Attempt) { v.Step(d, len(a.Failed())) }

// Selected is the selected check, nil when there is none.
func (v *View) Selected(a *Attempt) *Checks {
	if cs := a.Checks(); v.Cursor >= 0 && v.Cursor < len(cs) {
		return &cs[v.Cursor]
	}
	return nil
}

// Keys says which keys the pane may offer.
type Keys struct {
	Own bool // those of the selected check
	// Continuation says how to continue after a pass. It is "" while the keys of the screen do not apply.
	Continuation string
}

const checkIndent = "    "

// Render draws the verdict.
func (v *View) Render(w, h int, a *Attempt, keys Keys) []string {
	lines, from, to := v.lines(w, a, keys)
	lines = v.Show(lines, from, to, w, h)
	if isCut := v.below > 0 && len(lines) > 1; isCut && keys.Own { // the keys of a tall check stay in view
		for _, row := range checkKeys(*v.Selected(a), a) {
			lines[len(lines)-1] = draw.Truncate(checkIndent+row, w)
		}
	}
	return lines
}

// lines are all lines, and which of them are the selected check.
func (v *View) lines(w int, a *Attempt, keys Keys) (lines []string, from, to int) {
	switch {
	case a == nil || a.Status() == "" && !a.Grading:
		return draw.Wrap("Not graded yet. Save the file, or press c.", w), 0, 0
	case a.Status() == "":
		return []string{draw.Muted.Render(a.Working())}, 0, 0
	}
	if lines = headline(a, w, keys.Continuation); len(lines) > 0 {
		lines = append(lines, "")
	}
	if a.Result.Verdict != nil {
		for _, note := range a.Result.Verdict.Omitted {
			lines = append(lines, draw.Wrap(draw.Muted.Render(draw.Sanitize(note)), w)...)
		}
		for _, d := range a.Result.Verdict.Differences {
			lines = append(lines, draw.Wrap(draw.Warning.Render("Warning: ")+draw.Sanitize(d), w)...)
		}
	}
	for i, c := range a.Failed() {
		mark := "  "
		if i == v.Cursor {
			from, mark = len(lines), draw.Current.Render(draw.HereGlyph)+" "
		}
		lines = append(lines, v.checkLines(c, mark, w, a, keys.Own && i == v.Cursor)...)
		if i == v.Cursor {
			to = len(lines) - 1 // without the blank line
		}
	}
	if a.Result.Verdict != nil {
		if held, _ := a.Held(); held > 0 {
			lines = append(lines, "  "+draw.Success.Render("✓ ")+plural.Count(held, "check")+" passed")
		}
		if note := a.Result.Verdict.Outlook(); note != "" {
			lines = append(lines, draw.Indent(draw.Wrap(draw.Muted.Render(note), w-2), "  ")...)
		}
	}
	if n := len(lines); n > 0 && lines[n-1] == "" {
		lines = lines[:n-1]
	}
	if a.Result.Verdict != nil {
		lines = append(lines, failingLines(a.Result.Verdict.Failing, w)...)
	}
	if v.Note != "" {
		lines = slices.Concat(lines, []string{""}, draw.Wrap(draw.Sanitize(v.Note), w))
	}
	return lines, from, to
}

// failingLines draws the warnings about failing records, each after a blank line.
func failingLines(failing []exercises.Failing, w int) (lines []string) {
	for _, f := range failing {
		text := draw.Warning.Render("Warning: ") + draw.OneLine(f.Text)
		lines = slices.Concat(lines, []string{""}, draw.Wrap(text, w), draw.Wrap(f.Advice, w))
		for _, l := range draw.WrapCommand(draw.OneLine(f.Command), w-2) {
			lines = append(lines, "  "+draw.Code.Render(l))
		}
	}
	return lines
}

// headline is what there is to say about the verdict as a whole. The outcome itself is at the head
// of the screen.
func headline(a *Attempt, w int, goOn string) []string {
	var out []string
	if a.Grading {
		out = append(out, draw.Wrap(draw.Muted.Render(patience(a)), w)...)
	}
	if say := outcome(a, goOn); say != "" {
		out = append(out, draw.Wrap(say, w)...)
	}
	if hint := a.CostHint(); hint != "" && goOn != "" {
		out = append(out, draw.Wrap(hint, w)...)
	}
	return out
}

// patience says that what is shown is an older verdict.
func patience(a *Attempt) string {
	s := draw.BusyGlyph + " Grading your latest save. The previous verdict is shown below."
	if a.Cause == grading.ByCluster {
		s = draw.BusyGlyph + " Checking the cluster again. The previous verdict is shown below."
	} else if a.Cause == grading.ByCheck {
		s = draw.BusyGlyph + " Grading again. The previous verdict is shown below."
	}
	if a.Seconds > 1 {
		s += " The time limit is " + exercises.DefaultTimeout.String() + "."
	}
	return s
}

// outcome says what a verdict means, where the checks do not.
func outcome(a *Attempt, goOn string) string {
	switch {
	case errors.Is(a.Result.Unread, fs.ErrNotExist):
		return "The file is missing. Save it again, or press R to restore the start file."
	case a.Result.Unread != nil:
		return "Could not read the file: " + draw.Sanitize(a.Result.Unread.Error())
	case a.Untouched:
		return "This is the verdict for the unmodified start file."
	case a.Status() == grade.Passed:
		return strings.TrimSpace(goOn + " You can keep experimenting: the exercise stays passed.")
	case a.Status() == grade.CouldNotJudge:
		say := "Your file could not be graded. This does not count against you.\n"
		if a.Result.Err != nil {
			return say + draw.Sanitize(a.Result.Err.Error())
		}
		return say + draw.Sanitize(a.Result.Verdict.Reason)
	case len(bytes.TrimSpace(a.Result.Text)) == 0:
		return "The file is empty. Press R to restore the start file."
	case a.Broken():
		return "The file does not compile, so no checks were run. Start with the first error."
	}
	return ""
}

// checkLines draws a failed check: its status and name, what was wanted,
// what came, and what that means. offersKeys adds the keys that show more.
func (v *View) checkLines(c Checks, mark string, w int, a *Attempt, offersKeys bool) []string {
	sg := StatusSign(c.Status)
	head := mark + sg.Style.Render(sg.Glyph+" "+draw.Fit(sg.Word, len("not yet"))) + "  "
	name := draw.Sanitize(c.Name)
	if c.Times > 1 {
		name += draw.Muted.Render(" ×" + strconv.Itoa(c.Times))
	}
	lines := draw.Indent(draw.Wrap(name, w-draw.Width(head)), head)
	text := checkText{width: w - len(checkIndent)}
	text.Check, text.ids = withNames(c.Check, a.labels())
	text.comparison = v.compare(text.Want, text.Got, text.width, text.ids)
	if c.At != "" && (!text.tracesPosition() || a.Source.HasOthers()) {
		text.position = PositionLines(a.Source, c.At, text.width)
	}
	body := append(slices.Clone(text.comparison), draw.Muted.Render("Same cause as above."))
	if !c.Again {
		body = text.lines()
	}
	if offersKeys {
		for _, row := range checkKeys(c, a) {
			body = append(body, draw.Wrap(row, text.width)...)
		}
	}
	return slices.Concat(lines, draw.Indent(body, checkIndent), []string{""})
}

// HistoryLines wraps the history of a check to w cells. It returns nil for "".
func HistoryLines(history string, w int) []string {
	if history == "" {
		return nil
	}
	return stepper.WrapHistory(draw.Sanitize(history), w)
}

// checkKeys lists the keys that show more about a check.
func checkKeys(c Checks, a *Attempt) (out []string) {
	var more []string
	if a.Story().ByID(a.Event(c)) != nil {
		more = append(more, draw.Key.Render("enter")+draw.Muted.Render(" jump"))
	}
	if p := a.Prospect(c.Check); p.Reproduces {
		more = append(more, draw.Key.Render("8")+draw.Muted.Render(" try it"))
	} else if p.Loads && c.Calls != nil {
		more = append(more, draw.Key.Render("8")+draw.Muted.Render(" make the calls"))
	} else if p.Obstacle != "" {
		more = append(more, draw.Key.Render("8")+draw.Muted.Render(" graded run"))
	}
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

// Prospect returns what the prompt can do with a check.
func (a *Attempt) Prospect(c grade.Check) live.Prospect {
	if v := a.Result.Verdict; a.prospects == nil || a.prospectsOf != v {
		a.prospects, a.prospectsOf = map[string]live.Prospect{}, v
	}
	p, ok := a.prospects[c.Name]
	if !ok {
		p = live.ProspectOf(a.Result.Verdict, c, a.Result.Beside)
		a.prospects[c.Name] = p
	}
	return p
}

// WroteBy names the entry that a check is about.
func WroteBy(e *journal.Entry) string {
	verb := "entry " + strconv.Itoa(int(e.ID))
	if e.Kind == journal.Write {
		verb = "written by " + verb
	}
	return verb + " on task " + strconv.Itoa(e.Task)
}

// Finding is a check as text.
func Finding(c *Checks) string {
	if c == nil {
		return ""
	}
	s := c.Name
	if c.Status == grade.Passed {
		return s
	}
	for _, part := range [][2]string{{"want ", c.Want}, {"got ", c.Got}, {"", c.Finding}, {"", c.History}, {"", c.At}} {
		if part[1] != "" {
			s += "\n" + part[0] + part[1]
		}
	}
	if c.Calls != nil {
		s += "\n" + strings.Join(traceview.Spoken(*c.Calls), "\n")
	}
	return s
}
