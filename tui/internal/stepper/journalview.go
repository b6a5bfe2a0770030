package stepper

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// JournalView is the pane that lists the entries, or the program's output. The current entry is its selection.
type JournalView struct {
	// Focused is set while the keys of the pane apply.
	Focused bool
	draw.Scroll
	// Filter restricts the list to entries that contain this text, ignoring case.
	Filter string
	// ShowOutput shows the program's output instead of the entries.
	ShowOutput bool
	// OutputScroll is the scroll position of the output.
	OutputScroll draw.Scroll

	listed []int   // the entries that the filter lets through, as positions
	of     string  // the filter that listed is of
	from   Entries // and its journal
}

// Positions returns the positions of the entries that match Filter.
func (v *JournalView) Positions(s Entries) []int {
	if v.listed != nil && v.of == v.Filter && len(v.from) == len(s) && (len(s) == 0 || v.from[0] == s[0]) {
		return v.listed
	}
	v.of, v.from, v.listed = v.Filter, s, make([]int, 0, len(s))
	v.Followed = [2]int{} // the entry stands on another row
	// A description shows a string with escape sequences, which a pasted copy of the string lacks.
	typed := strings.TrimSuffix(v.Filter, "\n")
	quoted := strconv.Quote(typed)
	want, escaped := strings.ToLower(typed), strings.ToLower(quoted[1:len(quoted)-1])
	matches := func(text string) bool { return strings.Contains(text, want) || strings.Contains(text, escaped) }
	for i, e := range s {
		if want == "" || matches(strings.ToLower(listText(s, e))) {
			v.listed = append(v.listed, i+1)
		}
	}
	return v.listed
}

func listText(s Entries, e *journal.Entry) string {
	text := e.Kind.String() + " " + s.Describe(e)
	if HasTask(e) {
		text = "task " + strconv.Itoa(e.Task) + " " + text
	} else if e.Kind == journal.Replica {
		text = "worker " + strconv.Itoa(e.Partition) + " " + text
	}
	return text
}

// Step returns the position that is d matching entries away from position n.
func (v *JournalView) Step(s Entries, n, d int) int {
	list := v.Positions(s)
	if len(list) == 0 {
		return n
	}
	i, found := slices.BinarySearch(list, n)
	if !found && d > 0 {
		i-- // n is between two that are listed
	}
	return list[max(0, min(i+d, len(list)-1))]
}

func (v *JournalView) hint(text string) string {
	return (&draw.Selection{Focused: v.Focused}).Hint(text)
}

// Render draws the pane in w by h cells.
func (v *JournalView) Render(w, h int, t *Travel, p Output) []string {
	if v.ShowOutput {
		return v.renderOutput(w, h, p)
	}
	head := "entries" + v.hint(" · o for output")
	switch {
	case t.Covered:
		head = "entries so far"
	case v.Filter != "":
		head = "entries matching “" + brief.Reveal(brief.Text(v.Filter, w), nil) + "”" + v.hint(" · esc to clear")
	}
	list := v.Positions(t.Visible)
	body := max(1, h-1)
	at, _ := slices.BinarySearch(list, t.Pos)
	v.Follow(t.Pos, min(at, len(list)-1), len(list), body)
	lines := []string{draw.Muted.Render(draw.Truncate(head, w))}
	switch {
	case t.IsEmpty():
		return append(lines, "", "No run recorded.")
	case t.Covered && v.Filter == "" && len(list) == 0:
		return append(lines, "", "No entries yet.")
	case len(list) == 0:
		return append(lines, "", "No matching entries.")
	}
	digits := len(strconv.Itoa(len(t.All)))
	v.Overflow = 0
	for _, n := range list[v.Top:min(v.Top+body, len(list))] {
		row := v.Clip(journalRow(t, n, digits, w), w)
		if n == t.Pos {
			row = draw.WithStyle(draw.CurrentLine, draw.Fit(row, w))
		}
		lines = append(lines, row)
	}
	return lines
}

func journalRow(t *Travel, n, digits, w int) string {
	e := t.Visible[n-1]
	name, kindWidth, task := "task ", 10, ""
	if w < 60 {
		name, kindWidth = "t", 7
	}
	if HasTask(e) {
		task = name + strconv.Itoa(e.Task)
	} else if e.Kind == journal.Replica {
		task = "w" + strconv.Itoa(e.Partition)
	}
	taskWidth := len(name) + max(2, len(strconv.Itoa(t.highest)))
	row := draw.AlignRight(strconv.Itoa(n), digits) + " " + draw.Pad(task, taskWidth) + " " +
		draw.Pad(e.Kind.String(), kindWidth) + " "
	switch {
	case n == t.Pos:
		return draw.Current.Render(draw.HereGlyph+" "+row) + t.Describer().Describe(e)
	case n > t.Pos:
		return draw.Muted.Render("  " + row + t.Keys.Abbreviate(t.Visible.Describe(e))) // it has not happened yet
	}
	return "  " + row + t.Describer().Describe(e)
}

// ActiveScroll returns the scroll position of the list that is shown: the entries or the output.
func (v *JournalView) ActiveScroll() *draw.Scroll {
	if v.ShowOutput {
		return &v.OutputScroll
	}
	return &v.Scroll
}

// Output is a program's output, as JournalView shows it.
type Output struct {
	// Program names what ran, Text is what it printed, and Placeholder is shown if Text is blank.
	Program, Text, Placeholder string
	// Tail scrolls to the last line whenever the output changes.
	Tail bool
}

func (v *JournalView) renderOutput(w, h int, p Output) []string {
	lines := []string{draw.Muted.Render(draw.Truncate("output of "+p.Program+v.hint(" · o for entries"), w))}
	if strings.TrimSpace(p.Text) == "" {
		return append(append(lines, ""), draw.Wrap(p.Placeholder, w)...)
	}
	var out []string
	for _, l := range draw.SplitLines(draw.Sanitize(p.Text)) {
		out = append(out, draw.Wrap(l, w)...)
	}
	body := max(1, h-1)
	if now := [2]int{len(out), body}; p.Tail && now != v.OutputScroll.Followed {
		v.OutputScroll.Followed, v.OutputScroll.Top = now, len(out)-body
	}
	return append(lines, v.OutputScroll.Visible(out, w, body)...)
}

// Output returns what the program has printed up to the position.
func (t *Travel) Output() string {
	var b strings.Builder
	for _, e := range t.Visible[:t.Pos] {
		if e.Kind == journal.Print {
			b.WriteString(e.Text)
		}
	}
	return b.String()
}
