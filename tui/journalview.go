package tui

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// journalView lists the entries. The position of the stepper is its selection.
type journalView struct {
	draw.Scroll
	filter string
	// output says that what the program printed is shown instead; out is how far that is scrolled.
	output bool
	out    draw.Scroll

	listed []int  // the entries that the filter lets through, as positions
	of     string // the filter that listed is of
	from   story  // and its journal
}

// list returns the positions, from 1, of the entries that the filter lets through.
func (v *journalView) list(s story) []int {
	if v.listed != nil && v.of == v.filter && len(v.from) == len(s) && (len(s) == 0 || v.from[0] == s[0]) {
		return v.listed
	}
	v.of, v.from, v.listed = v.filter, s, make([]int, 0, len(s))
	v.Followed = [2]int{} // the entry stands on another row
	want := strings.ToLower(v.filter)
	for i, e := range s {
		if want == "" || strings.Contains(strings.ToLower(listText(s, e)), want) {
			v.listed = append(v.listed, i+1)
		}
	}
	return v.listed
}

func listText(s story, e *journal.Entry) string {
	text := e.Kind.String() + " " + s.describe(e)
	if hasTask(e) {
		text = "task " + strconv.Itoa(e.Task) + " " + text
	}
	return text
}

// step is the position d listed entries away from n.
func (v *journalView) step(s story, n, d int) int {
	list := v.list(s)
	if len(list) == 0 {
		return n
	}
	i, found := slices.BinarySearch(list, n)
	if !found && d > 0 {
		i-- // n is between two that are listed
	}
	return list[max(0, min(i+d, len(list)-1))]
}

// Render draws the list.
func (v *journalView) Render(w, h int, t *travel, p printed) []string {
	if v.output {
		return v.renderOutput(w, h, p)
	}
	head := "entries · o for output"
	switch {
	case t.covered:
		head = "entries so far"
	case v.filter != "":
		head = "entries matching “" + v.filter + "” · esc to clear"
	}
	list := v.list(t.story)
	body := max(1, h-1)
	at, _ := slices.BinarySearch(list, t.n)
	v.Follow(t.n, min(at, len(list)-1), len(list), body)
	lines := []string{draw.Muted.Render(draw.Truncate(head, w))}
	switch {
	case t.empty():
		return append(lines, "", "No run recorded.")
	case t.covered && v.filter == "" && len(list) == 0:
		return append(lines, "", "No entries yet.")
	case len(list) == 0:
		return append(lines, "", "No matching entries.")
	}
	digits := len(strconv.Itoa(len(t.whole)))
	v.Overflow = 0
	for _, n := range list[v.Top:min(v.Top+body, len(list))] {
		row := v.Clip(journalRow(t, n, digits, w), w)
		if n == t.n {
			row = draw.WithStyle(draw.CurrentLine, draw.Fit(row, w))
		}
		lines = append(lines, row)
	}
	return lines
}

func journalRow(t *travel, n, digits, w int) string {
	e := t.story[n-1]
	name, kindWidth, task := "task ", 10, ""
	if w < 60 {
		name, kindWidth = "t", 7
	}
	if hasTask(e) {
		task = name + strconv.Itoa(e.Task)
	}
	taskWidth := len(name) + max(2, len(strconv.Itoa(t.highest)))
	row := draw.AlignRight(strconv.Itoa(n), digits) + " " + draw.Pad(task, taskWidth) + " " + draw.Pad(e.Kind.String(), kindWidth) + " "
	switch {
	case n == t.n:
		return draw.Current.Render(draw.HereGlyph+" "+row) + t.telling().describe(e)
	case n > t.n:
		return draw.Muted.Render("  " + row + t.story.describe(e)) // it has not happened yet
	}
	return "  " + row + t.telling().describe(e)
}

// scrolled is how far the list that is shown is scrolled.
func (v *journalView) scrolled() *draw.Scroll {
	if v.output {
		return &v.out
	}
	return &v.Scroll
}

// printed is what a program printed, and what there is to say when that is nothing.
type printed struct {
	who, text, none string
	// end says that the last lines are shown first: they are the news.
	end bool
}

func (v *journalView) renderOutput(w, h int, p printed) []string {
	lines := []string{draw.Muted.Render(draw.Truncate("output of "+p.who+" · o for entries", w))}
	if strings.TrimSpace(p.text) == "" {
		return append(append(lines, ""), draw.Wrap(p.none, w)...)
	}
	var out []string
	for _, l := range draw.SplitLines(draw.Sanitize(p.text)) {
		out = append(out, draw.Wrap(l, w)...)
	}
	body := max(1, h-1)
	if now := [2]int{len(out), body}; p.end && now != v.out.Followed {
		v.out.Followed, v.out.Top = now, len(out)-body
	}
	return append(lines, v.out.Visible(out, w, body)...)
}

// printed is what the program printed up to here, as the journal tells.
func (t *travel) printed() string {
	var b strings.Builder
	for _, e := range t.story[:t.n] {
		if e.Kind == journal.Print {
			b.WriteString(e.Text)
		}
	}
	return b.String()
}
