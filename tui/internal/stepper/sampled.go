package stepper

import (
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Sampled holds the facts about a real cluster that a journal cannot express. Its texts are already escaped.
type Sampled struct {
	Tasks []SampledTask
	// Private lists the PStates that clients cannot read.
	Private []string
	// DrawProblems draws the module's problems in at most w by h cells.
	DrawProblems func(w, h int) []string
}

// SampledTask describes one task of a real cluster.
type SampledTask struct {
	Node string
	// Silent is how long the task has not responded, or 0.
	Silent time.Duration
	// Unread is set if nothing is known about the task's current data.
	Unread bool
	// Failed is set if the latest read of a partition failed, so that its data is old or missing.
	Failed bool
	// Truncated lists the PStates that may have more entries than were read.
	Truncated []string
}

// NewSampledTravel returns a Travel that shows the state after the entries, and marks entries[changed:].
// It has no current entry, because the entries are not events of a run.
func NewSampledTravel(entries []*journal.Entry, changed int, s *Sampled) *Travel {
	t := NewTravel(entries)
	t.Live, t.MarkFrom, t.Sampled = true, changed, s
	return t
}

// BoxSize returns the room that each task's box would have for the objects of a cluster in w by h cells. It returns
// zeros if the tasks must be drawn as lanes.
func BoxSize(tasks, objects, w, h int) (width, lines int) {
	if g := newGrid(tasks, h, w, h); g.boxHeight-2 >= 2*objects {
		return g.boxWidth - draw.CardMargin, g.boxHeight - 2
	}
	return 0, 0
}

// label returns the text that follows a task's number. Like the other methods, it accepts a nil receiver.
func (s *Sampled) label(task int) string {
	if s == nil || s.Tasks[task].Node == "" {
		return ""
	}
	return draw.Muted.Render(" · " + s.Tasks[task].Node)
}

func (t SampledTask) warning() string {
	switch {
	case t.isSilent():
		return draw.Failure.Render("✗ silent for " + t.Silent.Truncate(time.Second).String())
	case t.Unread:
		return draw.Muted.Render("not sampled")
	case t.Failed:
		return draw.Failure.Render("✗ stale: a read failed")
	}
	return ""
}

func (t SampledTask) isSilent() bool { return t.Silent >= time.Second }

// note describes a task whose data is missing or stale, or returns "".
func (s *Sampled) note(task int) string {
	if s == nil {
		return ""
	}
	t := s.Tasks[task]
	if t.warning() != "" || len(t.Truncated) == 0 {
		return t.warning()
	}
	return draw.Muted.Render("partial: " + strings.Join(t.Truncated, " "))
}

// privateNote lists the PStates that cannot be sampled, or returns "".
func (s *Sampled) privateNote() string {
	if s == nil || len(s.Private) == 0 {
		return ""
	}
	return draw.Muted.Render("private: " + draw.OneLine(strings.Join(s.Private, " ")))
}
