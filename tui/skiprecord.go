package tui

import (
	"context"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// skipReason returns a message that explains why the user cannot skip a record now. It returns "" if skipping is
// possible.
func (m *model) skipReason() string {
	b := m.bench
	_, fails := b.Travel.FailingRecord()
	switch {
	case b.Travel.IsEmpty():
		return noJournal(m)
	case b.main != 0:
		return "Wait for Main to finish."
	case !fails:
		return "No record is failing at this entry. Failing records are listed in the Partitions pane."
	case b.Again != nil:
		return ""
	case b.exercise != nil && b.Kind != runview.Main:
		return "Records cannot be skipped in the graded run. " + m.inMain("skip the record")
	}
	return "Skipping a record requires a rerun, and this program cannot be rerun."
}

// skipRecord reruns the program. In the rerun, the topology skips the failing record instead of retrying it.
func (m *model) skipRecord() tea.Cmd {
	b := m.bench
	f, _ := b.Travel.FailingRecord()
	skip := append(slices.Clone(b.Skipped), f.Work)
	again := b.Again
	return m.startRun(func(ctx context.Context, _ string) (Ran, error) { return again(ctx, skip) }, skip)
}

// tellSkip moves to the journal entry for the most recently skipped record, and shows the outcome.
func (m *model) tellSkip() {
	b := m.bench
	w := b.Skipped[len(b.Skipped)-1]
	name := fmt.Sprintf("%s #%d of partition %d", w.Depot, w.Offset, w.Partition)
	if n := b.Travel.SkipPosition(w); n > 0 {
		b.GoTo(n)
		b.turnTo(partitionsPane)
		m.notice = "Reran the program: " + name + " was skipped. Press → to continue."
		return
	}
	b.Skipped = b.Skipped[:len(b.Skipped)-1]
	m.notice = "Reran the program: " + name + " did not fail, so nothing was skipped."
}
