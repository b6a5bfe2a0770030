package valueview

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// mostPlaces is how many differences are said.
const mostPlaces = 8

// DescribeComparison is the counterpart of Compare for screen readers. It returns both values, followed by a sentence
// for each of the first few differences between nested values.
func DescribeComparison(want, got string, ids ...string) []string {
	c := newComparison(want, got, ids)
	want, got = c.texts(draw.ProseWidth * maxValueRows)
	lines := []string{"Want " + want, "Got  " + got}
	// Brackets are hard to follow by ear, even in a short value.
	isNested := brief.SameKind(c.want, c.got) && nested(c.want) && nested(c.got) && !c.hasSimilarKeys(SentenceWidth)
	if !isNested && !c.hasParts(draw.ProseWidth) {
		return lines
	}
	n := 0
	for change := range brief.Changes(c.want, c.got) {
		n++
		if n <= mostPlaces {
			lines = append(lines, c.describe(change))
		}
	}
	if n > mostPlaces {
		lines = append(lines, "And "+plural.Count(n-mostPlaces, "more difference")+".")
	}
	return lines
}

// describe returns a sentence about one difference.
func (c comparison) describe(change brief.Change) string {
	path := pathOf(change, c.got, c.Printer, SentenceWidth)
	last := len(path) - 1
	want, got := c.Pair(change.Old, change.New, SentenceWidth)
	switch {
	case change.InSet && change.Removed:
		return inside(path[:last]) + path[last] + " is missing."
	case change.InSet:
		return inside(path[:last]) + path[last] + " is unexpected."
	case change.Removed:
		return inside(path) + "missing, want " + want + "."
	case change.Added:
		return inside(path) + "unexpected, got " + got + "."
	}
	return inside(path) + "want " + want + ", got " + got + "."
}

// SentenceWidth is the maximum width of a value that is quoted in a sentence.
const SentenceWidth = 60

// pathOf names the keys that lead to a change within the new value v, each in w cells.
func pathOf(c brief.Change, v any, p brief.Printer, w int) (path []string) {
	for _, key := range c.Path {
		name := p.Value(key, w)
		switch v.(type) {
		case *value.List:
			name = "element " + name
		case *value.Record:
			name = brief.Text(value.Text(key), w)
		}
		path = append(path, name)
		v, _ = brief.At(v, key)
	}
	return path
}

func inside(path []string) string {
	if len(path) == 0 {
		return ""
	}
	return "At " + strings.Join(path, ", ") + ": "
}
