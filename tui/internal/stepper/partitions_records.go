package stepper

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// tail shows a depot partition's records in w cells, the latest first, with what became of them: of
// the latest that is seen even where its value is cut.
func tail(rs []journal.Record, e *journal.Entry, keys *valueview.KeyColors, w int) string {
	var out []string
	used := 0
	room := w - 2 // before the sign
	if len(rs) > 1 {
		room -= 2 // it is said that there are more
	}
	for i, r := range slices.Backward(rs) {
		offset := fmt.Sprintf("#%d ", r.Offset)
		held := keys.Printer().Record(r.Value, room-len(offset))
		text := offset + held
		switch {
		case e != nil && e.ID == r.Entry:
			text = draw.Added.Render("+ " + offset + held)
		case r.Skipped: // what did not go well stands in front, where it is not cut off
			text = offset + draw.Muted.Render(draw.SkipGlyph+" ") + held
		case r.Failed != "" && r.Attempts > 1:
			text = offset + draw.Failure.Render("✗"+strconv.Itoa(r.Attempts)+" ") + held
		case r.Failed != "":
			text = offset + draw.Failure.Render("✗ ") + held
		case r.Done:
			text = draw.Truncate(text, room) + draw.Success.Render(" ✓")
		}
		if used > 0 && used+draw.Width(text)+min(i, 1)*2 > w { // an older record is shown whole or not at all
			return strings.Join(out, "  ") + draw.Muted.Render(" …")
		}
		out = append(out, text)
		used += draw.Width(text) + 2
	}
	return strings.Join(out, "  ")
}

// DescribeSpread describes how evenly a depot's records are distributed over the tasks.
func DescribeSpread(d *journal.Depot, tasks int) string {
	counts := make([]int, tasks)
	total, on := 0, 0
	for task := range counts {
		if n := d.Count(task); n > 0 {
			counts[task] = n
			total += n
			on++
		}
	}
	if total == 0 {
		return d.Name + " is empty"
	}
	slices.Sort(counts)
	return fmt.Sprintf("%s: %s on %d of %s; max %d, median %d", d.Name, plural.Count(total, "record"), on,
		plural.Count(tasks, "task"), counts[tasks-1], counts[tasks/2])
}
