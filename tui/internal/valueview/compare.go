package valueview

import (
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Compare draws an expected and an actual value, both given as text, in w cells. Nested values are drawn as two trees
// if there is room. Otherwise short values share a line, and long values get one line each, with a marker under the
// first difference. For each of ids, the string "<id>" stands for a UUID, and is drawn as id.
func Compare(want, got string, w int, ids ...string) []string {
	if want == "" && got == "" {
		return nil
	}
	if w >= MinSideBySide {
		if a, b, ok := AsTrees(want, got, w); ok {
			return SideBySide(a, b, w, ids...)
		}
	}
	lines := CompareInTwoLines(want, got, w, ids...)
	want, got = UnquoteIDs(Flatten(want), ids), UnquoteIDs(Flatten(got), ids)
	if half := (w - 3) / 2; draw.Width(want)+5 <= half && draw.Width(got)+4 <= half {
		return []string{draw.Fit(draw.Muted.Render("want ")+draw.Success.Render(want), half) + "   " +
			draw.Muted.Render("got ") + draw.Warning.Render(got)}
	}
	if at := differ(want, got); at > 0 {
		column := 5 + at - startOf(at, max(1, w-5))
		lines = append(lines, draw.Spaces(column)+draw.Muted.Render(differLabel(w-column)))
	}
	return lines
}

// CompareInTwoLines shows the part of each value around the first difference.
func CompareInTwoLines(want, got string, w int, ids ...string) []string {
	want, got = UnquoteIDs(Flatten(want), ids), UnquoteIDs(Flatten(got), ids)
	room := max(1, w-5)
	from := startOf(differ(want, got), room)
	return []string{
		draw.Muted.Render("want ") + draw.Success.Render(slide(want, from, room)),
		draw.Muted.Render("got  ") + draw.Warning.Render(slide(got, from, room)),
	}
}

// UnquoteIDs replaces the string "<id>" with id, for each of ids.
func UnquoteIDs(text string, ids []string) string {
	for _, id := range ids {
		text = strings.ReplaceAll(text, `"<`+id+`>"`, id)
	}
	return text
}

// AsTrees parses two formatted values, and reports whether they are clearer as trees than as two lines of w cells.
func AsTrees(want, got string, w int) (a, b any, ok bool) {
	a, err := value.Parse(want)
	b, err2 := value.Parse(got)
	if err != nil || err2 != nil || want == got || IsLeaf(a) || IsLeaf(b) {
		return nil, nil, false
	}
	long := max(draw.Width(want), draw.Width(got)) > w-5
	switch an, bn, like := nested(a), nested(b), SameKind(a, b); {
	case an && bn:
		ok = like || long
	case like && keyed(a):
		ok = an || bn || long
	case like:
		ok = !an && !bn && long
	}
	return a, b, ok
}

// Flatten sanitizes text and replaces its newlines with spaces.
func Flatten(s string) string { return strings.ReplaceAll(draw.Sanitize(s), "\n", " ") }

// startOf is from which cell on a text is shown in w cells, so that a cell of it is well seen.
func startOf(cell, w int) int {
	if cell >= w*3/4 {
		return cell - w/2
	}
	return 0
}

// differLabel says that the texts differ from here on, in w cells.
func differLabel(w int) string {
	if long := "^ first difference"; len(long) <= w {
		return long
	}
	return "^"
}

// differ is how many cells two texts have in common at their beginning.
func differ(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) {
		_, size := utf8.DecodeRuneInString(a[n:])
		if !strings.HasPrefix(b[n:], a[n:n+size]) {
			break
		}
		n += size
	}
	return draw.Width(a[:n])
}

// slide takes w cells of a text from a cell on, with a sign at each end where it goes on.
func slide(s string, from, w int) string {
	if from > 0 {
		if from >= draw.Width(s) {
			return "…"
		}
		s = "…" + draw.DropLeft(s, from+1)
	}
	return draw.Truncate(strings.TrimRight(s, " "), w)
}
