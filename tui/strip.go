package tui

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// strip is the two lines under the panes: where in the journal this is, and what happened there.
func (b *workbench) strip(w int) []string {
	if b.quiz.prediction != nil {
		return b.quiz.strip(w)
	}
	if b.ui.filter != nil && b.ui.over == nil {
		return []string{"", draw.Fit(" "+b.ui.filter.Render(cmp.Or(b.ui.filter.label, "find: "), w-2), w)}
	}
	if b.Kind == runview.Cluster {
		return b.conn.strip(w)
	}
	if (b.reading() || b.Travel.IsEmpty()) && b.focus == pane.Cluster && b.conn.view.Reachable() {
		say := "Press o to browse the modules' depots and PStates."
		return []string{"", draw.Fit(" "+draw.Muted.Render(say), w)}
	}
	if b.Travel.IsEmpty() {
		return []string{"", ""} // the panes say why
	}
	if b.reading() {
		return []string{"", draw.Fit(" "+draw.Muted.Render(b.recordedText()), w)}
	}
	e := b.Travel.Current()
	first := draw.Title.Render(b.Travel.Status())
	summary := b.Partitions.Totals() != "" && b.sees(pane.Partitions) && !b.prompt.isFocused() &&
		(b.focus == pane.Partitions || !b.stepping())
	if summary {
		first = draw.Title.Render("Summary: " + b.Partitions.Totals())
	}
	if b.Kind == runview.Main {
		first = draw.Muted.Render("Main · ") + first
	} else if b.Kind == runview.Workload {
		first = draw.Muted.Render("Workload · ") + first
	}
	if b.Playing != 0 {
		first += draw.Muted.Render(" · playing, " + b.ui.pace().String())
	}
	if summary {
		how := cmp.Or(b.Travel.Truncated, "Press ← to step back through the run, or 0 to go to its start.")
		return []string{draw.Fit(" "+first, w), draw.Fit(" "+draw.Muted.Render(how), w)}
	}
	if e == nil {
		return []string{draw.Fit(" "+first, w), draw.Fit(" Press → to step to the first entry.", w)}
	}
	at := draw.Muted.Render(e.At)
	if s := b.Source.TextOf(e); s != "" {
		at = draw.Muted.Render(e.At+"  ") + draw.Code.Render(s)
	} else if b.Source.IsElsewhere(e.At) {
		at = draw.Muted.Render("outside " + b.Source.First().Name) // what the grader does itself
	}
	said := b.Travel.Describer().Describe(e)
	if e.Kind == journal.Hop {
		said += draw.Muted.Render(", " + b.Travel.Describer().Carrying(e))
	}
	if left := b.Travel.Truncated; left != "" && b.Travel.AtEnd() {
		if room := w - 2 - draw.Width(left) - 2; draw.Width(said) <= room {
			said = draw.Justify(said, draw.Notice.Render(left), w-2)
		} else {
			said = draw.Notice.Render(left)
		}
	}
	room := w - draw.Width(first) - 6
	if draw.Width(at) <= room {
		return []string{draw.Justify(" "+first, at+" ", w), draw.Fit(" "+said, w)}
	}
	return []string{draw.Justify(" "+first, draw.Truncate(at, room)+" ", w), draw.Fit(" "+said, w)}
}

// reading reports whether only the task, the verdict or the cluster is seen, so that the position in the journal
// is of no interest.
func (b *workbench) reading() bool {
	alone := len(b.layout().panes) == 1
	return alone && (b.Travel.AtInitial() || b.Travel.AtCheck()) && !slices.Contains(pane.OfRun, b.focus)
}

// steps reports whether the position in a run is of interest, and its end no secret.
func (b *workbench) steps() bool {
	t := b.Travel
	return b.noJournal() == "" && !t.Covered && !b.reading()
}

// recordedText says what there is to step through.
func (b *workbench) recordedText() string {
	of := b.describe().Of
	if b.Kind == runview.Live {
		of = "your inputs"
	}
	return "Recorded a run of " + of + ". Press tab to see it."
}
