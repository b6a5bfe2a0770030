package stepper

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// variables holds the values to display next to the source code. They come from the current event and from the events
// that led to it.
type variables struct {
	vals  map[string]any
	lines map[int][]string // maps a line number to the distinct variables on that line
}

// maxTracedHops limits the number of hops that Travel.variables follows backward from the current event.
const maxTracedHops = 16

// variables returns the variables of the current event.
func (t *Travel) variables(s *SourceFile) variables {
	h := variables{map[string]any{}, map[int][]string{}}
	e := t.Current()
	if s == nil || e == nil {
		return h
	}
	event, before := e.Event, e.ID+1
	if e.Kind == journal.Event || e.Kind == journal.Run {
		event = e.ID
	}
	for n := 0; event > 0 && n <= maxTracedHops; n++ {
		// Take values only from the current event, because a hop may have dropped earlier variables. From earlier
		// events, collect only the variable names on each source line.
		inCurrentEvent := n == 0
		for id := before - 1; id > event; id-- {
			if b := t.Visible.ByID(id); b != nil && b.Event == event {
				h.addEntry(b, s, inCurrentEvent)
			}
		}
		begin := t.Visible.ByID(event)
		if begin == nil {
			break
		}
		hop := t.Visible.ByID(begin.Cause)
		if hop == nil || hop.Kind != journal.Hop || hop.ID >= event {
			break
		}
		if inCurrentEvent {
			h.setValues(hop.Names, hop.Vals)
		}
		event, before = hop.Event, hop.ID+1
	}
	return h
}

// addEntry records the names of the variables in the statement that produced e. If inCurrentEvent is set, it also
// records the values that the statement assigned. Pass the entries newest first.
func (h *variables) addEntry(e *journal.Entry, s *SourceFile, inCurrentEvent bool) {
	if e.Kind == journal.Bind && inCurrentEvent {
		h.setValues(e.Names, e.Vals)
	}
	line := s.LineOf(e)
	if line == 0 {
		return
	}
	h.use(line, s.namesOnLine(line))
	// Add the variables that the statement binds or tests. namesOnLine misses those on its later lines.
	if e.Kind == journal.Bind || e.Kind == journal.Branch || e.Kind == journal.Stop {
		h.use(line, e.Names)
	}
}

// namesOnLine returns the names, such as "*user", that appear in quotes on a source line.
func (s *SourceFile) namesOnLine(line int) []string {
	var names []string
	for _, m := range nameInCode.FindAllStringSubmatch(s.raw[line-1], -1) {
		names = append(names, m[1])
	}
	return names
}

// use() records that the named variables appear on a source line.
func (h *variables) use(line int, names []string) {
	for _, n := range names {
		if strings.HasPrefix(n, "*") && !slices.Contains(h.lines[line], n) {
			h.lines[line] = append(h.lines[line], n)
		}
	}
}

// setValues records vals[i] as the value of the variable names[i], unless that variable already has a value. Journal
// entries are visited newest first, so each variable keeps its most recent value.
func (h *variables) setValues(names []string, vals []any) {
	for i, n := range names {
		if _, later := h.vals[n]; !later && i < len(vals) {
			h.vals[n] = vals[i]
		}
	}
}

// maxValueWidth is the maximum width of a value shown next to its line.
const maxValueWidth = 30

// beside formats the values of a source line's variables, for display next to that line. It omits variables that do not
// fit in w cells.
func (h *variables) beside(line, w int, keys *valueview.KeyColors) string {
	s := ""
	for _, n := range h.lines[line] {
		v, ok := h.vals[n]
		if !ok {
			continue
		}
		next := n + " = " + keys.FormatNamed(n, v, maxValueWidth)
		if s != "" {
			next = ", " + next
		}
		if draw.Width(s+next) > w {
			if s != "" {
				s = draw.Truncate(s+", …", w)
			}
			break
		}
		s += next
	}
	if s == "" {
		return ""
	}
	return draw.WithStyle(draw.Muted, s)
}
