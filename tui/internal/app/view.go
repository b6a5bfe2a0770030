package app

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// View is the App pane. The zero value waits for its first snapshot.
type View struct {
	// Exercise is the ID of the open exercise.
	Exercise string
	// Scroll belongs to the selected side.
	Scroll draw.Scroll
	// Text is the field that takes the text of the chosen action, or nil.
	Text *prompt.Field

	snapshot *Snapshot
	state    live.State
	sides    [2]side
	side     int
	menu     []action // nil unless an action is being chosen or typed
	choice   int
	last     command  // of the latest action
	form     form     // of the chosen action, while Text is set
	targets  []target // of the last Render
}

// A target is a part of a line that can be clicked. Where targets overlap, the first one applies.
type target struct {
	x, y, w int
	click   func() *prompt.Request
}

type side struct {
	rows   []row
	cursor int
	// shared is the ID of the row to select when it arrives, or "".
	shared string
	// acted is the ID of the row of the user's latest action, or "". refusal returns why that was refused, or "".
	acted   string
	refusal func() string
}

// Update shows a snapshot. state is that of the simulation. For a cluster, it has at most the Names.
func (v *View) Update(s *Snapshot, state live.State) {
	replayed := state.Version != v.state.Version
	v.snapshot, v.state = s, state
	for i, old := range v.sides {
		rows, now := s.rows(i, state.Names), &v.sides[i]
		cursor := max(0, min(old.cursor, len(rows)-1))
		isSelected := func(r row) bool { return len(old.rows) > 0 && r.id == old.rows[old.cursor].id }
		// A wrong handler can store an ID twice, so the old position takes precedence.
		if moved := slices.IndexFunc(rows, isSelected); moved >= 0 && !isSelected(rows[cursor]) {
			cursor = moved
		}
		now.rows, now.cursor = rows, cursor
		if at := slices.IndexFunc(rows, func(r row) bool { return r.id == old.shared }); at >= 0 {
			now.cursor, now.shared = at, ""
		}
		if replayed { // the action may have been undone, or have another outcome
			now.acted = ""
		}
	}
	if s.program == nil {
		v.Cancel()
	}
}

// Snapshot returns what is shown, or nil.
func (v *View) Snapshot() *Snapshot { return v.snapshot }

// Move moves the selection by d rows, or by d actions in an open menu.
func (v *View) Move(d int) {
	if v.Choosing() {
		v.choice = (v.choice + d%len(v.menu) + len(v.menu)) % len(v.menu)
		return
	}
	s := &v.sides[v.side]
	s.cursor = max(0, min(s.cursor+d, len(s.rows)-1))
}

// User returns the selected side, which is 0 or 1.
func (v *View) User() int { return v.side }

// SwitchUser selects the other side.
func (v *View) SwitchUser() {
	v.side, v.Scroll = 1-v.side, draw.Scroll{}
	v.sides[v.side].shared = ""
}

// Choosing reports whether the menu of a row is open.
func (v *View) Choosing() bool { return v.menu != nil && v.Text == nil }

// Cancel closes the menu or the text field.
func (v *View) Cancel() { v.menu, v.Text, v.form = nil, nil, form{} }

// HasActions reports whether the selected row has any.
func (v *View) HasActions() bool {
	s := v.sides[v.side]
	return len(s.rows) > 0 && (s.rows[s.cursor].actions != nil || s.rows[s.cursor].enter != nil)
}

// HasBox reports whether the selected row is an item.
func (v *View) HasBox() bool {
	s := v.sides[v.side]
	return len(s.rows) > 0 && s.rows[s.cursor].hasBox
}

// Tick completes or reopens the selected item. No menu may be open.
func (v *View) Tick() *prompt.Request {
	v.Enter() // opens the menu at its first action
	return v.Enter()
}

// Click handles a click on a cell of the last Render, and returns the input for the prompt, or nil.
func (v *View) Click(x, y int) *prompt.Request {
	if len(v.form.answers) > 0 || v.Text != nil && !v.Text.IsEmpty() { // a stray click must not discard the text
		return nil
	}
	for _, t := range v.targets {
		if y == t.y && x >= t.x && x < t.x+t.w {
			return t.click()
		}
	}
	v.Cancel()
	return nil
}

// Enter advances from a row that has actions to its menu, to each text field, and to the append, and skips the steps
// that are not needed. It returns the input for the prompt, or nil before the last step. It may turn a page, which
// the next snapshot shows.
func (v *View) Enter() *prompt.Request {
	s := &v.sides[v.side]
	if v.menu == nil {
		r := s.rows[s.cursor]
		if r.enter != nil {
			return r.enter()
		}
		v.menu, v.choice = r.actions, 0
		s.acted, s.refusal = r.id, func() string { return "" }
		if len(v.menu) > 1 {
			return nil
		}
	}
	a := v.menu[v.choice]
	if v.snapshot.refusal(a) != "" {
		s.refusal = func() string { return v.snapshot.refusal(a) } // it disappears with its cause
		v.Cancel()
		return nil
	}
	if !v.advanceForm(a) {
		return nil
	}
	request := a.request(v.form, v.snapshot, v.state.Names)
	request.Observe = s.awaitRefusal()
	v.reveal(a)
	v.Cancel()
	v.last = a.command
	return request
}

// advanceForm takes the text of the open field, if there is one, and opens the next field.
func (v *View) advanceForm(a action) (complete bool) {
	f := &v.form
	if v.Text == nil {
		*f = newForm(a, cliargs.Fields(a.name, v.snapshot.sources))
	} else {
		answer, err := f.current().parse(v.Text.String())
		f.refused = err != nil
		if f.refused {
			return false
		}
		f.answers = append(f.answers, answer)
	}
	if len(f.answers) == len(f.questions) {
		return true
	}
	q := f.current()
	v.Text = prompt.Suggest(q.initial)
	if q.isStored {
		v.Text = prompt.NewField(q.initial)
	}
	return false
}

// reveal makes a later snapshot show the row that an action creates or moves.
func (v *View) reveal(a action) {
	s, list := v.snapshot, entry{lists, a.args[0]}
	switch a.command {
	case createList:
		s.pages.Delete(entry{profiles, users[v.side]})
	case shareList:
		v.sides[1-v.side].shared = fmt.Sprint(a.args[1])
	case addTodo:
		s.pages.Store(list, math.MaxInt)
	case moveTodo:
		if r := s.reads[list]; r != nil {
			to := a.args[2].(int)
			s.pages.Store(list, min(to, max(r.from, to-maxItems+1)))
		}
	}
}

// Render draws the pane in w by h cells. shown is the run in the other panes.
func (v *View) Render(w, h int, shown *runview.Run, focused bool) []string {
	v.targets = nil
	if v.snapshot == nil {
		return []string{"Waiting for " + Module + "…"}
	}
	current := v.last
	if v.menu != nil {
		current = v.menu[v.choice].command
	}
	var below []string
	for _, note := range v.notes(shown, current) {
		below = append(below, draw.Wrap(note, w)...)
	}
	if v.snapshot.program == nil {
		return v.Scroll.Visible(below, w, h)
	}
	below = draw.TruncateLines(below, max(1, h/2), w)
	if focused && v.Choosing() {
		below = append(below, v.menuLine(h-1))
	}
	h = max(2, h-len(below))
	return append(draw.Beside(v.column(0, 0, w/2, h, focused), v.column(1, w/2, w-w/2, h, focused)), below...)
}

// column draws a side in exactly w by h cells, starting at the column x of the pane.
func (v *View) column(n, x, w, h int, focused bool) []string {
	var lines []string
	var rowAt []int // for each line
	s, first, last := v.sides[n], 0, 0
	for i, r := range s.rows {
		margin, selected := draw.Spaces(2+2*r.depth), focused && n == v.side && i == s.cursor
		room := w - len(margin) - 1
		start := draw.Truncate(r.text, max(room/2, room-draw.Width(r.suffix)))
		text := []string{draw.Truncate(start+r.suffix, room)}
		if selected || r.wraps {
			text = draw.Wrap(r.text+r.suffix, room)
		}
		if r.id == s.acted && s.refusal() != "" {
			text = append(text, draw.Wrap(draw.Warning.Render("! "+s.refusal()), room)...)
		}
		if selected && v.Text != nil {
			text = append(text, v.formLines(room)...)
		}
		if selected {
			margin = draw.Current.Render(draw.HereGlyph) + margin[1:]
		}
		if i == s.cursor {
			first, last = len(lines), len(lines)+len(text)-1
		}
		lines = append(lines, draw.Indent(text, margin)...)
		rowAt = append(rowAt, slices.Repeat([]int{i}, len(text))...)
	}
	scroll := &draw.Scroll{}
	if n == v.side {
		scroll = &v.Scroll
	}
	scroll.FollowRange(last, first, last, len(lines), h-1)
	lines = scroll.AddIndicators(draw.Box(scroll.Visible(lines, w, h-1), w, h-1))
	scroll.Above, scroll.Below = false, false // each side has its own indicators
	for line := scroll.Top; line < min(len(rowAt), scroll.Top+h-1); line++ {
		i, y := rowAt[line], 1+line-scroll.Top
		r := s.rows[i]
		click := func(then func() *prompt.Request) func() *prompt.Request {
			return func() *prompt.Request {
				v.Cancel()
				v.side, v.Scroll = n, *scroll
				v.sides[n].cursor, v.sides[n].shared = i, ""
				return then()
			}
		}
		if r.hasBox && slices.Index(rowAt, i) == line {
			v.targets = append(v.targets, target{x + 2 + 2*r.depth, y, len("[ ]"), click(v.Tick)})
		}
		then := func() *prompt.Request { return nil }
		selected := focused && n == v.side && i == s.cursor
		if selected && v.HasActions() {
			then = v.Enter
		}
		v.targets = append(v.targets, target{x, y, w, click(then)})
	}
	head := draw.Title.Render(users[n]) + " " + draw.Border.Render(draw.Rule(w-len(users[n])-2))
	return append([]string{draw.Fit(head, w)}, lines...)
}

// formLines draws the answers so far, the text field, and the reason why its text was refused.
func (v *View) formLines(w int) (lines []string) {
	for i, answer := range v.form.answers {
		lines = append(lines, draw.Truncate(draw.Muted.Render(v.form.questions[i].label+": ")+show(answer), w))
	}
	q := v.form.current()
	lines = append(lines, v.Text.Render(draw.Truncate(q.label, w/2)+": ", w))
	if !v.form.refused {
		return lines
	}
	if _, err := q.parse(v.Text.String()); err != nil {
		lines = append(lines, draw.Wrap(draw.Warning.Render("! This "+err.Error()+"."), w)...)
	}
	return lines
}

// menuLine draws the menu, which is the line y of the pane.
func (v *View) menuLine(y int) string {
	line := ""
	for i, a := range v.menu {
		label := " " + a.label
		if i == v.choice {
			label = draw.Current.Render(draw.HereGlyph + a.label)
		}
		choose := func() *prompt.Request { v.choice = i; return v.Enter() }
		v.targets = append(v.targets, target{draw.Width(line), y, draw.Width(label), choose})
		line += label + " "
	}
	return line
}

// notes returns the messages about the whole module, and about the handlers of some commands.
func (v *View) notes(shown *runview.Run, about ...command) (notes []string) {
	warn := func(text string) {
		for line := range strings.Lines(value.EscapeLines(text)) {
			notes = append(notes, draw.Warning.Render(strings.TrimSuffix(line, "\n")))
		}
	}
	s := v.snapshot
	switch {
	case s.err == errStopped:
		return []string{`The cluster is stopped, and has kept its data. To start it, enter "cluster up" at the prompt.`}
	case s.program == nil:
		warn("The app cannot read " + Module + ":\n" + s.err.Error())
	case s.err != nil:
		warn(Module + ": " + s.err.Error() + ". The data may be outdated.")
	case v.state.ReplayStopped:
		warn("The replay was stopped, so the app still runs your previous code. Enter replay at the prompt.")
	case v.state.Stale:
		warn("The saved file could not be run, so the app still runs your previous code.")
	}
	for _, c := range about {
		warn(c.emptyNote(s.program, v.Exercise))
	}
	// Before its end, a live run has failures that a retry has since resolved.
	isCurrent := shown.Kind == runview.Live && shown.Travel.AtEnd() || shown.Kind == runview.Cluster
	if m := shown.Travel.Module(Module); isCurrent && m != nil && m.Name == Module {
		for _, f := range m.Failing[:min(1, len(m.Failing))] {
			warn("A record has failed: " + shown.Travel.Keys.Abbreviate(strings.TrimPrefix(f.At+": "+f.Text, ": ")))
		}
	}
	if text := s.activity(); text != "" {
		notes = append(notes, text)
	}
	return notes
}

// Lines returns the view for plain mode: one side after the other, and then the messages.
func (v *View) Lines(shown *runview.Run) (lines []string) {
	for i, s := range v.sides {
		if len(s.rows) > 0 {
			lines = append(lines, users[i]+" sees:")
		}
		for _, r := range s.rows {
			lines = append(lines, draw.Spaces(2+2*r.depth)+r.text+r.suffix+r.remark)
		}
	}
	return append(lines, v.notes(shown, commands...)...)
}
