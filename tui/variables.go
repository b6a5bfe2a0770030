package tui

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// held is what the variables of an event hold right now, and on which lines of the program it used them. An event that
// came from another task brought some of its variables along; the lines that it ran there belong to it, too.
type held struct {
	vals  map[string]any
	lines map[int][]string // by line: the variables, each once
}

// mostHops is over how many hops an event is followed back.
const mostHops = 16

// held finds out what is held where the stepper is.
func (t *travel) held(s *source) held {
	h := held{map[string]any{}, map[int][]string{}}
	e := t.here()
	if s == nil || e == nil {
		return h
	}
	event, before := e.Event, e.ID+1
	if e.Kind == journal.Event || e.Kind == journal.Run {
		event = e.ID
	}
	for n := 0; event > 0 && n <= mostHops; n++ {
		now := n == 0 // what variables held elsewhere they hold here only when they came along
		for id := before - 1; id > event; id-- {
			if b := t.story.entry(id); b != nil && b.Event == event {
				h.ran(b, s, now)
			}
		}
		begin := t.story.entry(event)
		if begin == nil {
			break
		}
		hop := t.story.entry(begin.Cause)
		if hop == nil || hop.Kind != journal.Hop || hop.ID >= event {
			break
		}
		if now {
			h.hold(hop.Names, hop.Vals)
		}
		event, before = hop.Event, hop.ID+1
	}
	return h
}

// ran takes an entry of the event, the latest first.
func (h *held) ran(e *journal.Entry, s *source, now bool) {
	if e.Kind == journal.Bind && now {
		h.hold(e.Names, e.Vals)
	}
	line := s.line(e)
	if line == 0 {
		return
	}
	h.use(line, s.named(line))
	if e.Kind == journal.Bind { // what is named on the lines below it
		h.use(line, e.Names)
	}
	for _, l := range s.filters(line) {
		h.use(l, s.named(l))
	}
}

// named are the names in quotes on a line.
func (s *source) named(line int) []string {
	var names []string
	for _, m := range nameInCode.FindAllStringSubmatch(s.raw[line-1], -1) {
		names = append(names, m[1])
	}
	return names
}

// filters are the lines of the Filters right behind the statement of a line: they decide whether the event goes on, and
// leave no entry.
func (s *source) filters(line int) []int {
	var out []int
	depth := func(l string) int { return len(l) - len(strings.TrimLeft(l, "\t ")) }
	in, filter := depth(s.raw[line-1]), false
	for i := line; i < len(s.raw); i++ {
		switch l := s.raw[i]; {
		case strings.TrimSpace(l) == "":
			continue
		case i == line && strings.HasPrefix(strings.TrimSpace(l), "Filter("): // also the first of a source's statements
			in, filter = depth(l), true
		case depth(l) < in:
			return out
		case depth(l) == in && strings.HasPrefix(strings.TrimSpace(l), "Filter("):
			filter = true
		case depth(l) == in && !strings.HasPrefix(strings.TrimSpace(l), ")"):
			return out
		}
		if filter {
			out = append(out, i+1)
		}
	}
	return out
}

// use notes which variables a line has.
func (h *held) use(line int, names []string) {
	for _, n := range names {
		if strings.HasPrefix(n, "*") && !slices.Contains(h.lines[line], n) {
			h.lines[line] = append(h.lines[line], n)
		}
	}
}

// hold keeps the latest value of each variable.
func (h *held) hold(names []string, vals []any) {
	for i, n := range names {
		if _, later := h.vals[n]; !later && i < len(vals) {
			h.vals[n] = vals[i]
		}
	}
}

// mostHeld is how many cells the value of a variable gets beside its line.
const mostHeld = 30

// beside tells in at most w cells what the variables of a line hold: whole variables, as many as fit.
func (h *held) beside(line, w int, keys *valueview.KeyColors) string {
	s := ""
	for _, n := range h.lines[line] {
		v, ok := h.vals[n]
		if !ok {
			continue
		}
		next := n + " = " + draw.Truncate(keys.FormatNamed(n, v), mostHeld)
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
