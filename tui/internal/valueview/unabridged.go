package valueview

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Unabridged draws a name followed by a complete value. It uses one line if that fits in w cells, and otherwise one
// line per element.
func Unabridged(name string, v any, w int) []string {
	t := unabridgedTree{w: max(20, w)}
	t.draw(name, "  ", v)
	return t.rows
}

type unabridgedTree struct {
	w    int
	rows []string
}

// draw appends the rows for v. The first row starts with name, and the following rows start with indent.
func (t *unabridgedTree) draw(name, indent string, v any) {
	if text := Format(v); draw.Width(name+text) <= t.w {
		t.rows = append(t.rows, name+text)
		return
	}
	if IsLeaf(v) {
		t.addWrapped(name, indent, value.String(v))
		return
	}
	if r, ok := v.(*value.Record); ok {
		name += draw.Sanitize(r.TypeName())
	}
	if strings.TrimSpace(name) != "" {
		t.addWrapped(name, indent, "")
	}
	if draw.Width(indent) > t.w/2 {
		indent = "  " // reset a deep indentation, to leave space for the value
	}
	for e := range elements(v) {
		if e.bare {
			t.draw(indent, indent+"  ", e.key)
			continue
		}
		t.draw(indent+draw.Muted.Render(e.label+": "), indent+"  ", e.v)
	}
}

// addWrapped wraps text that does not fit on one row.
func (t *unabridgedTree) addWrapped(name, indent, text string) {
	lines := draw.Wrap(name+draw.Sanitize(text), t.w-draw.Width(indent))
	t.rows = append(t.rows, lines[0])
	for _, l := range lines[1:] {
		t.rows = append(t.rows, indent+l)
	}
}
