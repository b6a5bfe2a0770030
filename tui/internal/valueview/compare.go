package valueview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// maxValueRows is about the number of rows to which a huge value is shortened, around its first difference.
const maxValueRows = 6

// Compare draws an expected and an actual value, both given as text, in w cells. Long or nested collections become a
// table of their differences. Otherwise short values share a line, and long values wrap, with a marker under the first
// difference. For each of ids, the string "<id>" stands for a UUID, and is drawn as id.
func Compare(want, got string, w int, ids ...string) (lines []string) {
	if want == "" && got == "" {
		return nil
	}
	c := newComparison(want, got, ids)
	want, got = c.texts(w * maxValueRows)
	switch half := (w - SideGap) / 2; {
	case c.hasParts(w):
		t := table{Printer: c.Printer, width: w}
		t.elements(c.want, c.got, 0)
		lines = t.lines()
	case draw.Width("want "+want) <= half && draw.Width("got "+got) <= half:
		lines = []string{draw.Pad(draw.Muted.Render("want ")+draw.Success.Render(want), half) +
			draw.Muted.Render("   got ") + draw.Warning.Render(got)}
	default:
		lines = stacked(want, got, w)
	}
	for i, line := range lines {
		lines[i] = draw.Truncate(line, w) // a tiny pane has no room even for the labels
	}
	return lines
}

// A comparison holds two values, or two strings with other text if isText is set.
type comparison struct {
	brief.Printer
	want, got any
	isText    bool
}

func newComparison(want, got string, ids []string) comparison {
	// A name takes the place of a UUID again, so that it is measured without its quotes, and is never escaped.
	names, uuids := map[string]string{}, map[string]string{}
	for i, name := range slices.Backward(ids) { // the first of equal names determines the order of keys
		id := fmt.Sprintf("ffffffff-0000-0000-0000-%012x", i)
		names[id], uuids[name] = name, id
	}
	a, okA := brief.ParseCompared(want, uuids)
	b, okB := brief.ParseCompared(got, uuids)
	if !okA || !okB || value.Equal(a, b) {
		return comparison{want: UnquoteIDs(want, ids), got: UnquoteIDs(got, ids), isText: true}
	}
	printer := brief.Printer{Names: func(id string) string { return cmp.Or(names[id], id) }}
	return comparison{Printer: printer, want: a, got: b}
}

// texts prints both sides, each in w cells.
func (c comparison) texts(w int) (want, got string) {
	if c.isText {
		return brief.TextPair(c.want.(string), c.got.(string), w)
	}
	return c.Pair(c.want, c.got, w)
}

// hasParts reports whether the values are clearer element by element than as two lines of w cells.
func (c comparison) hasParts(w int) bool {
	if !brief.SameKind(c.want, c.got) || brief.IsEmpty(c.want) || brief.IsEmpty(c.got) {
		return false
	}
	room := w - len("want ")
	if nested(c.want) && nested(c.got) {
		room = min(room, MinSideBySide/2) // a difference is hard to find among brackets
	}
	_, wantFits := c.Whole(c.want, room)
	_, gotFits := c.Whole(c.got, room)
	return (!wantFits || !gotFits) && !c.hasSimilarKeys(w*maxValueRows)
}

// hasSimilarKeys reports whether a missing key or set element looks like an unexpected one in w cells. Separate rows
// would not show how they differ.
func (c comparison) hasSimilarKeys(w int) bool {
	var keys []any
	for change := range brief.Changes(c.want, c.got) {
		if len(keys) == maxDifferences {
			break
		} else if !change.Added && !change.Removed {
			continue
		}
		key := change.Path[len(change.Path)-1]
		for _, other := range keys {
			if !value.Equal(key, other) && brief.LookAlike(c.Value(key, w), c.Value(other, w)) {
				return true
			}
		}
		keys = append(keys, key)
	}
	return false
}

// nested reports whether a value has a collection in it.
func nested(v any) bool {
	for e := range brief.Elements(v) {
		if !brief.IsLeaf(e.Value) {
			return true
		}
	}
	return false
}

// stacked draws two texts below each other in w cells, and marks their first difference.
func stacked(want, got string, w int) []string {
	const marker = "^ first difference"
	room := max(1, w-len("want "))
	var sides [2][]string
	for side, text := range []string{want, got} {
		for _, line := range breakLines(text, room) {
			sides[side] = append(sides[side], SideStyle(side).Render(line))
		}
	}
	if same := brief.CommonPrefix(want, got); same > 0 && want != got {
		rows, row := breakLines(got, room), 0
		for ; row < len(rows)-1 && same >= len(rows[row]); row++ {
			same -= len(rows[row])
		}
		line := draw.Spaces(min(room-1, draw.Width(rows[row][:same]))) + marker
		if len(line) > room {
			line = strings.TrimSuffix(line, marker[1:])
		}
		sides[gotSide] = slices.Insert(sides[gotSide], row+1, draw.Muted.Render(line))
	}
	return append(draw.Indent(sides[wantSide], draw.Muted.Render("want ")),
		draw.Indent(sides[gotSide], draw.Muted.Render("got  "))...)
}

// breakLines wraps a printed value. Unlike draw.Wrap, it keeps every space, because a space may be the difference.
func breakLines(text string, w int) (rows []string) {
	for brief.Prefix(text, w) != text {
		_, rest := brief.Break(text, w-1)
		rows, text = append(rows, strings.TrimSuffix(text, rest)), rest
	}
	return append(rows, text)
}

// UnquoteIDs replaces the string "<id>" with id, for each of ids.
func UnquoteIDs(text string, ids []string) string {
	for _, id := range ids {
		text = strings.ReplaceAll(text, `"<`+id+`>"`, id)
	}
	return text
}

// IsClearAsText reports whether two formatted values need no help from Compare in w cells.
func IsClearAsText(want, got string, w int) bool {
	c := newComparison(want, got, nil)
	if c.isText {
		return want == got || !brief.LookAlike(Flatten(want), Flatten(got))
	}
	shownWant, shownGot := c.texts(w - len("want "))
	return shownWant == want && shownGot == got && !c.hasParts(w)
}

// Flatten sanitizes text and replaces its newlines with spaces.
func Flatten(s string) string { return strings.ReplaceAll(draw.Sanitize(s), "\n", " ") }
