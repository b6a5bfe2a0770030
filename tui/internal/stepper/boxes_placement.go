package stepper

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// drawPlacement draws which thread runs each task, with a box for each worker, in at most w by h cells. If the number
// of workers is unknown, one box holds all threads.
func drawPlacement(m *journal.Module, program *SourceFile, w, h int) []string {
	known := program.workers(m)
	layout := placement.Layout{Tasks: m.Tasks, Threads: m.Threads, Workers: max(1, known)}
	columns := min(layout.Workers, w/minBoxWidth)
	h = min(h, 2+(m.Threads+layout.Workers-1)/layout.Workers)
	if columns == 0 || m.Threads == 0 || h < 3 {
		return nil
	}
	width := min(maxBoxWidth, w/columns)
	var boxes [][]string
	for worker := range columns {
		var threads []string
		for thread := range m.Threads {
			if layout.WorkerOf(thread) == worker && len(threads) <= h {
				tasks := listTasks(slices.Collect(layout.TasksOf(thread)))
				threads = append(threads, "thread "+strconv.Itoa(thread)+draw.Muted.Render("  "+tasks))
			}
		}
		card := draw.NewCard(draw.Title.Render("threads"))
		if known > 0 {
			card.Label = draw.Title.Render("worker " + strconv.Itoa(worker))
		}
		if worker == columns-1 && columns < known {
			card.Note = draw.Muted.Render(strconv.Itoa(known-columns) + " more")
		}
		boxes = append(boxes, card.Render(draw.TruncateLines(threads, h-2, width-draw.CardMargin), width, h))
	}
	return draw.Beside(boxes...)
}

var (
	launchLiteral = regexp.MustCompile(`\bLaunch\{[^{}]*\}`)
	launchField   = regexp.MustCompile(`\b(Tasks|Threads|Workers):\s*(\d+)\s*[,}]`)
)

// workers returns the number of workers of a module, or 0 if it is unknown. A journal records it only for a replicated
// module. For other modules it is taken from the program, provided that the program has a single Launch literal, and
// that the literal's tasks and threads are those of the module.
func (s *SourceFile) workers(m *journal.Module) int {
	if groups := m.Groups(); len(groups) > 0 {
		return len(groups)
	}
	literals := launchLiteral.FindAllString(s.Text, 2)
	if len(literals) != 1 {
		return 0
	}
	fields := map[string]int{}
	for _, field := range launchField.FindAllStringSubmatch(literals[0], -1) {
		fields[field[1]], _ = strconv.Atoi(field[2]) // a number that is out of range fails the comparison below
	}
	if fields["Tasks"] != m.Tasks || fields["Threads"] != m.Threads || fields["Workers"] > m.Threads {
		return 0
	}
	return fields["Workers"]
}
