package valueview

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// mostPlaces is how many differences are said.
const mostPlaces = 8

// DescribeComparison is the counterpart of Compare for screen readers. It returns both values, followed by a sentence
// for each of the first few differences between nested values.
func DescribeComparison(want, got string, ids ...string) []string {
	lines := describeComparison(want, got)
	for i, line := range lines {
		lines[i] = UnquoteIDs(line, ids)
	}
	return lines
}

func describeComparison(want, got string) []string {
	out := []string{"Want " + Flatten(want), "Got  " + Flatten(got)}
	a, b, ok := AsTrees(want, got, draw.ProseWidth)
	if !ok || !SameKind(a, b) {
		return out
	}
	places := differences(a, b, nil)
	for i, s := range places {
		if i == mostPlaces {
			return append(out, "And "+plural.Count(len(places)-i, "more difference")+".")
		}
		out = append(out, s)
	}
	return out
}

// differences says of each place where two values of a kind differ what is wanted there, and
// what came. path is where the values are themselves.
func differences(want, got any, path []string) []string {
	var out []string
	for _, p := range pairs(want, got) {
		w, g := p.of[wantSide], p.of[gotSide]
		switch {
		case p.same:
		case g == nil && w.bare:
			out = append(out, inside(path)+w.label+" is missing.")
		case g == nil:
			out = append(out, inside(named(path, w, want))+"missing, want "+draw.Truncate(Format(w.v), SentenceWidth)+".")
		case w == nil && g.bare:
			out = append(out, inside(path)+g.label+" is unexpected.")
		case w == nil:
			out = append(out, inside(named(path, g, got))+"unexpected, got "+draw.Truncate(Format(g.v), SentenceWidth)+".")
		case SameKind(w.v, g.v) && (keyed(w.v) || nested(w.v) && nested(g.v)):
			out = append(out, differences(w.v, g.v, named(path, g, got))...)
		default:
			a, b := formatFull(w.v), formatFull(g.v)
			from := startOf(differ(a, b), SentenceWidth)
			out = append(out, inside(named(path, g, got))+"want "+slide(a, from, SentenceWidth)+", got "+
				slide(b, from, SentenceWidth)+".")
		}
	}
	return out
}

// SentenceWidth is the maximum width of a value that is quoted in a sentence.
const SentenceWidth = 60

// named is the path of an element of a collection.
func named(path []string, e *element, of any) []string {
	name := e.label
	if _, ok := of.(*value.List); ok {
		name = "element " + name
	}
	return append(path[:len(path):len(path)], name)
}

func inside(path []string) string {
	if len(path) == 0 {
		return ""
	}
	return "At " + strings.Join(path, ", ") + ": "
}
