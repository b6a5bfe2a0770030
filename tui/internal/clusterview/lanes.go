package clusterview

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Lanes is the size of the pane that shows the tasks. The zero value means that they are not visible.
type Lanes struct {
	Width, Height int
	OnlyDepots    bool // as in the table
}

const (
	// maxRecords limits the records that a lane reads of each depot.
	maxRecords = 5
	// minEntries lets a short lane find the changes in the few entries of an exercise.
	minEntries = 8
)

// Partition is the part of a partition that a lane can show: the last records of a depot, or the first entries of a
// PState. The zero value with MoreAfter stands for a PState that the lane has no room for.
type Partition struct {
	browse.Page
	// Err is the reason why the partition cannot be read, or nil.
	Err error
}

// read reads what the pane can show of one of a module's tasks. Narrow values get a box, which divides its lines among
// all objects. A lane lists one PState after the other, so the reading ends with the first that does not fit.
// read calls answered after each request that succeeds.
func (l Lanes) read(ctx context.Context, r *browse.Reader, task, tasks int, answered func()) TaskSample {
	s := TaskSample{Partitions: map[string]Partition{}}
	objects := lists.Filter(r.Objects, func(o browse.Object) bool { return !o.Private })
	boxWidth, boxLines := stepper.BoxSize(tasks, len(objects), l.Width, l.Height)
	room, isFull := max(minEntries, l.Height/tasks), false
	printer := brief.Printer{Names: idnames.New().Show}
	isTooWide := func(e browse.Element) bool { return brief.Cells(printer.Value(e.Value, 3*boxWidth)) > boxWidth }
	for _, o := range objects {
		var p Partition
		switch {
		case task >= o.Partitions:
			continue
		case o.IsDepot:
			p.Page, p.Err = r.Head(ctx, o, task, maxRecords)
		case isFull || l.OnlyDepots:
			p.MoreAfter = true
		case boxLines > 0:
			p.Page, p.Err = r.Head(ctx, o, task, max(minEntries, 2*boxLines/len(objects)))
		default:
			p.Page, p.Err = r.Head(ctx, o, task, max(0, room))
		}
		if wasRead := o.IsDepot || !isFull && !l.OnlyDepots; wasRead && p.Err == nil {
			answered()
		}
		if boxLines > 0 && slices.ContainsFunc(p.Elements, isTooWide) {
			boxLines = 0
		}
		if !o.IsDepot {
			room, isFull = room-len(p.Elements), boxLines == 0 && p.MoreAfter
		}
		s.Partitions[o.Name] = p
	}
	return s
}
