package workshop

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// The finale is not graded. It has these statuses, or else NotStarted or Skipped.
const (
	Started grade.Status = "started"
	Done    grade.Status = "done"
)

// Finale returns the status of the finale.
func (rs LessonRecords) Finale() grade.Status {
	return cmp.Or(rs[lessons.Finale().ID].Status, NotStarted)
}

// recallFinale stores the status of a finale that v0.12.0 has recorded only in the local cluster's history of faults.
// If that fails, the finale is offered again.
func (f *Folder) recallFinale() {
	c, err := local.At(f.Dir)
	if err != nil {
		return
	}
	faults, _ := c.Faults()
	for _, fault := range slices.Backward(faults) {
		if fault.Outcome == "" {
			continue
		}
		status := Done
		if fault.Restarted.IsZero() {
			status = Started
		}
		_ = f.UpdateLessonRecord(lessons.Finale().ID, func(r *LessonRecord) { r.Status = cmp.Or(r.Status, status) })
		return
	}
}
