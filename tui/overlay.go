package tui

import (
	"strconv"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// overlay is a text that lies over a screen until it is closed.
type overlay struct {
	draw.Scroll
	kind    scope.Set // Help, Hints, Solution, Notes, Names, Whole, Faults or Futures
	title   string
	text    func(w int) []string
	wide    bool               // it takes the whole width
	outline *valueview.Outline // what is shown instead of text
	// leadsTo returns what enter does on the selected row of the outline, or nil if it expands the row. It may be nil.
	leadsTo func() func() tea.Cmd
	both    *stepper.FaultRunsView

	hidesProgress bool // a percentage in the title would look like a score

	// Long lines scroll sideways. prose is how many lines at the top stay in place then, and lead how many cells of all
	// others; cut says that lines which are seen go on.
	prose, lead int
	cut         bool

	find  func(word string) // shows only what has a word in it; nil where nothing can be found
	found string            // that word
}

func (o *overlay) scope() scope.Set { return scope.Overlay | o.kind }

// lay puts an overlay over the screen.
func (u *window) lay(o *overlay) { u.over, u.filter = o, nil }

// room is the part of the screen that an overlay of n lines takes. It leaves the last line, with
// the keys, as it is.
func (o *overlay) room(w, h, n int) rect {
	r := rect{w: o.width(w), h: min(n+2, h-3)}
	r.x, r.y = (w-r.w)/2, max(1, (h-1-r.h)/2)
	return r
}

// overlayWidth is how wide what lies over a screen is: all of it, unless enough is left beside it
// for what is under it to be recognised.
func overlayWidth(w int) int {
	if w < draw.ProseWidth+20 {
		return w
	}
	return draw.ProseWidth + 4
}

func (o *overlay) width(w int) int {
	if o.wide {
		return w
	}
	return overlayWidth(w)
}

// by goes d lines further on, or rows.
func (o *overlay) by(d int) {
	switch {
	case o.outline != nil:
		o.outline.Move(d)
	case o.both != nil:
		o.both.Move(d)
	default:
		o.Scroll.By(d)
	}
}

// Render draws the overlay and says where it is.
func (o *overlay) Render(w, h int) ([]string, rect) {
	switch {
	case o.outline != nil:
		return o.renderOutline(w, h)
	case o.both != nil:
		return o.both.Render(w, h), rect{w: w, h: h - 1}
	}
	inner := o.width(w) - 4
	lines := o.text(inner)
	r := o.room(w, h, len(lines))
	title := o.title
	if len(lines) > r.h-2 {
		o.Scroll.Clamp(len(lines), r.h-2)
		if !o.hidesProgress {
			title += " · " + o.Progress(len(lines), r.h-2)
		}
	}
	return draw.Frame(title, o.seen(lines, inner, r.h-2), r.w, r.h), r
}

// renderOutline draws rows that fold. It takes the same room all the time, so that nothing jumps while one folds and
// looks for something.
func (o *overlay) renderOutline(w, h int) ([]string, rect) {
	r := o.room(w, h, h)
	lines := o.outline.Render(r.w-4, r.h-2)
	o.Below = o.outline.Below
	title := o.title
	if s := o.outline.Search; s != nil {
		title += " · “" + draw.OneLine(s.Word) + "”: " + s.Status()
	} else if total := len(o.outline.Rows); total > r.h-2 {
		title += " · row " + strconv.Itoa(o.outline.Cursor+1) + " of " + strconv.Itoa(total)
	}
	return draw.Frame(title, lines, r.w, r.h), r
}

// seen returns the lines that are seen.
func (o *overlay) seen(lines []string, w, h int) []string {
	o.Clamp(len(lines), h)
	widest := 0
	for _, l := range lines {
		widest = max(widest, draw.Width(l))
	}
	o.Left, o.cut = min(o.Left, max(0, widest-w)), false
	out := make([]string, 0, h)
	for i := o.Top; i < min(o.Top+h, len(lines)); i++ {
		l := lines[i]
		if i < o.prose {
			out = append(out, draw.Window(l, 0, w))
			continue
		}
		o.cut = o.cut || draw.Width(l)-o.Left > w
		out = append(out, draw.Left(l, o.lead)+draw.Window(draw.DropLeft(l, o.lead), o.Left, w-o.lead))
	}
	return out
}

// lay puts a drawn rectangle over a screen, and dims the rest of the screen.
func lay(screen, over []string, r rect) []string {
	out := make([]string, len(screen))
	for y, l := range screen {
		out[y] = draw.Muted.Render(ansi.Strip(l))
	}
	for i, l := range over {
		if y := r.y + i; y >= 0 && y < len(out) {
			under := out[y]
			out[y] = draw.Fit(draw.Left(under, r.x), r.x) + l + draw.DropLeft(under, r.x+r.w)
		}
	}
	return out
}

// notesOverlay tells what the learner should know about the folder.
func notesOverlay(notes []string) *overlay {
	return &overlay{kind: scope.Notes, title: "Before you continue", text: func(w int) []string {
		var out []string
		for i, n := range notes {
			if i > 0 {
				out = append(out, "")
			}
			out = append(out, draw.Wrap(draw.Sanitize(n), w)...)
		}
		return out
	}}
}
