package linediff

import (
	"slices"
	"strings"
)

// maxMergeLines limits the input of Diff, whose cost is quadratic.
const maxMergeLines = 2000

// Merge applies the changes between base and theirs to ours. Indentation is no change. It returns ours and false if
// the sides change the same or adjacent lines differently, or if a text is too long.
func Merge(base, ours, theirs string) (string, bool) {
	b, o, t := strings.Split(base, "\n"), strings.Split(ours, "\n"), strings.Split(theirs, "\n")
	if max(len(b), len(o), len(t)) > maxMergeLines {
		return ours, false
	}
	inOurs, inTheirs := kept(b, o), kept(b, t)
	same := func(x, y []string) bool { return slices.Equal(trimmed(x), trimmed(y)) }
	var out []string
	var fromB, fromO, fromT int
	for i := range inOurs {
		j, k := inOurs[i], inTheirs[i]
		switch {
		case j < 0 || k < 0:
			continue
		case same(t[fromT:k], b[fromB:i]) || same(t[fromT:k], o[fromO:j]):
			out = append(out, o[fromO:j]...)
		case same(o[fromO:j], b[fromB:i]):
			out = append(out, t[fromT:k]...)
		default:
			return ours, false
		}
		if j < len(o) {
			out = append(out, o[j])
		}
		fromB, fromO, fromT = i+1, j+1, k+1
	}
	return strings.Join(out, "\n"), true
}

// kept returns the index in b of each line of a, or -1, followed by len(b).
func kept(a, b []string) (indexes []int) {
	next := 0
	for _, edit := range Diff(trimmed(a), trimmed(b)) {
		switch edit.Op {
		case '-':
			indexes = append(indexes, -1)
		case ' ':
			indexes = append(indexes, next)
			next++
		default:
			next++
		}
	}
	return append(indexes, next)
}

func trimmed(lines []string) (out []string) {
	for _, line := range lines {
		out = append(out, strings.TrimSpace(line))
	}
	return out
}
