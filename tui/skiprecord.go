package tui

import (
	"context"
	"fmt"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// skipReason returns a message that explains why the user cannot skip a record now. It returns "" if skipping is
// possible.
func (b *workbench) skipReason() string {
	_, fails := b.Travel.FailingRecord()
	switch {
	case b.Travel.IsEmpty():
		return b.noJournal()
	case b.job != nil:
		return "Wait for Main to finish."
	case !fails:
		return "No record is failing at this entry. Failing records are listed in the Partitions pane."
	case b.Again != nil:
		return ""
	case b.describe().NeedsMain:
		return "Records cannot be skipped in the graded run. " + b.describe().InMain("skip the record")
	}
	return "Skipping a record requires a rerun, and this program cannot be rerun."
}

// skipRecord reruns the program. In the rerun, the topology skips the failing record instead of retrying it.
func (b *workbench) skipRecord() tea.Cmd {
	f, _ := b.Travel.FailingRecord()
	skip, again := b.SkipList(f.Work), b.Again
	run := func(ctx context.Context, _ string) (Ran, error) { return again(ctx, skip) }
	name := fmt.Sprintf("%s #%d of partition %d", f.Work.Depot, f.Work.Offset, f.Work.Partition)
	return b.runProgram(run, func(ran Ran, _ bool) {
		b.storeMain(ran)
		if !b.GoToSkipped(skip) {
			b.ui.notice = "Reran the program: " + name + " did not fail, so nothing was skipped."
			return
		}
		b.turnTo(pane.Partitions)
		b.ui.notice = "Reran the program: " + name + " was skipped. Press → to continue."
	})
}
