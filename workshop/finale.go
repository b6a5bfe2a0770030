package workshop

import (
	"cmp"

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

// recallFinale takes the status of the finale from the local cluster's history of faults, if the records have none.
// Folders of v0.12.0 have only that history.
func (f *Folder) recallFinale(records LessonRecords) {
	c, err := local.At(f.Dir)
	if err != nil || records.Finale() != NotStarted {
		return
	}
	faults, _ := c.Faults() // without them, the finale is offered again
	for _, fault := range faults {
		if fault.Outcome == "" {
			continue
		}
		status := Done
		if fault.Restarted.IsZero() {
			status = Started
		}
		records.Update(lessons.Finale().ID, func(r *LessonRecord) { r.Status = status })
	}
}
