package linediff

import (
	"slices"
	"strings"
	"unicode"
)

// maxMergeLines limits the input of Diff, whose cost is quadratic.
const maxMergeLines = 2000

// Merge applies the changes between base and theirs to ours. Indentation is no change. It returns ours and false if
// the sides change the same or adjacent lines differently, or if a text is too long. Lines that one side adds next to
// those that the other deletes are kept. Next to lines that it moves, they conflict, because either may guard the
// other. A line that is both moved and edited counts as deleted.
func Merge(base, ours, theirs string) (string, bool) {
	b, o, t := strings.Split(base, "\n"), strings.Split(ours, "\n"), strings.Split(theirs, "\n")
	if max(len(b), len(o), len(t)) > maxMergeLines {
		return ours, false
	}
	inOurs, inTheirs := kept(b, o), kept(b, t)
	oursInserted, theirsInserted := insertedCode(o, inOurs), insertedCode(t, inTheirs)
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
			added, ok := around(slices.Concat(o[fromO:j], t[fromT:k]), b[fromB:i])
			oursDeleted := fromO == j && !slices.ContainsFunc(b[fromB:i], oursInserted)
			theirsDeleted := fromT == k && !slices.ContainsFunc(b[fromB:i], theirsInserted)
			if !ok || !oursDeleted && !theirsDeleted {
				return ours, false
			}
			out = append(out, added...)
		}
		if j < len(o) {
			out = append(out, o[j])
		}
		fromB, fromO, fromT = i+1, j+1, k+1
	}
	return strings.Join(out, "\n"), true
}

// insertedCode returns a function that reports whether a side has inserted a line, apart from its comment. Punctuation,
// such as a closing parenthesis, does not count. fromBase has the indexes of the side's other lines.
func insertedCode(side []string, fromBase []int) func(line string) bool {
	codeOf := func(line string) string {
		code, _, _ := strings.Cut(line, "//")
		return strings.TrimSpace(code)
	}
	inserted := map[string]bool{}
	for i, line := range side {
		if code := codeOf(line); !slices.Contains(fromBase, i) && strings.ContainsFunc(code, unicode.IsLetter) {
			inserted[code] = true
		}
	}
	return func(line string) bool { return inserted[codeOf(line)] }
}

// around returns the lines before and after an occurrence of inner, and whether there is one.
func around(lines, inner []string) ([]string, bool) {
	all, wanted := trimmed(lines), trimmed(inner)
	for from, to := 0, len(inner); to <= len(lines); from, to = from+1, to+1 {
		if slices.Equal(all[from:to], wanted) {
			return slices.Concat(lines[:from], lines[to:]), true
		}
	}
	return nil, false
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
