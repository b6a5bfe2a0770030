package tui

import (
	"fmt"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// move moves in the focused pane.
func (b *workbench) move(d int) {
	if b.inspectors.move(b.focus, d) {
		return
	}
	switch id := b.focus; id {
	case pane.Journal:
		if b.Journal.ShowOutput {
			b.Journal.OutputScroll.By(d)
			return
		}
		b.Playing = 0
		b.GoTo(b.Journal.Step(b.Travel.Visible, b.Travel.Pos, d))
	case pane.Partitions:
		b.Partitions.Selection.Move(d)
	case pane.PStates:
		b.PStates.Selection.Move(d)
	default:
		if move := b.find(id).Move; move != nil {
			move(d)
		} else {
			b.scrollOf(id).By(d)
		}
	}
}

// scrollOf is how far a pane is scrolled.
func (b *workbench) scrollOf(id pane.ID) *draw.Scroll {
	if v := b.inspectors.shown(id); v != nil {
		return &v.Scroll
	}
	switch id {
	case pane.Partitions:
		return &b.Partitions.Scroll
	case pane.PStates:
		return &b.PStates.Scroll
	case pane.Journal:
		return b.Journal.ActiveScroll()
	case pane.Source:
		return &b.Text.Scroll
	case pane.Cluster:
		return &b.conn.view.Scroll
	}
	return b.find(id).Scroll
}

// sideways scrolls the focused pane to the right.
func (b *workbench) sideways(d int) {
	s := b.scrollOf(b.focus)
	s.Left = max(0, s.Left+min(d, s.Overflow))
}

// otherObject shows another depot or PState, or the other list of the journal pane.
func (b *workbench) otherObject() {
	if v := b.inspectors.shown(b.focus); v != nil {
		v.Do(browse.Next)
		return
	}
	switch b.focus {
	case pane.Partitions:
		b.Partitions.Object++
	case pane.PStates:
		b.PStates.Object++
	case pane.Journal:
		b.Journal.ShowOutput = !b.Journal.ShowOutput
	case pane.Cluster:
		b.conn.showData()
	}
}

// otherReason says why there is nothing else to show in the focused pane.
func (b *workbench) otherReason() string {
	mod := b.Travel.Module("")
	switch {
	case b.focus == pane.Journal, b.focus == pane.Cluster:
	case mod == nil:
		return "No module is running at this entry."
	case b.focus == pane.Partitions && b.inspectors.shown(b.focus) != nil && len(mod.Depots) > 1:
	case b.focus == pane.Partitions && len(b.Partitions.VisibleDepots(mod, b.focused().w-2)) == len(mod.Depots):
		return "All depots are already shown."
	case b.focus == pane.PStates && len(stepper.PStateNames(mod)) < 2:
		return "There is no other PState."
	}
	return ""
}

// focused is the place of the focused pane.
func (b *workbench) focused() rect {
	for _, p := range b.layout().panes {
		if p.id == b.focus {
			return p.inner()
		}
	}
	return rect{}
}

func (b *workbench) page() int { return max(1, b.focused().h-1) }

func (b *workbench) copied() (what, text string) {
	if own := b.find(b.focus).Copy; own != nil {
		return own()
	}
	if v := b.inspectors.shown(b.focus); v != nil {
		row, selected := v.Selected()
		switch {
		case selected && row.In != value.KindString && row.In != value.KindBytes:
			if row.Problem != "" {
				return "the message", row.Problem
			}
			return copiedValue("the value", row.Value)
		case v.Page.Value != nil: // the rows, if any, are pieces of it
			return copiedValue("the value", v.Page.Value)
		}
	}
	e := b.Travel.Current()
	switch b.focus {
	case pane.Source:
		if s := b.Source.TextOf(e); s != "" {
			return "the statement", e.At + "  " + s
		}
	case pane.PStates:
		if m := b.Travel.Module(""); m != nil && e != nil {
			if names := stepper.PStateNames(m); len(names) > 0 {
				p := m.PStates[names[b.PStates.Object%len(names)]]
				return copiedValue("the contents of task "+strconv.Itoa(e.Task), p.Tasks[e.Task])
			}
		}
	case pane.Cluster:
		if happened := b.conn.view.History(); len(happened) > 0 {
			return "the latest event", happened[0].Text
		}
	default:
		if e != nil {
			return "a summary of the entry", fmt.Sprintf("%s: %s", b.Travel.Status(), b.Travel.Visible.Describe(e))
		}
	}
	return "", ""
}
