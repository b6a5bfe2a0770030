package exercises

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// An original is the answer that a diff changes. Errors refer to it by its title.
type original struct{ title, file, text string }

var rightAnswerHeader = regexp.MustCompile(`^--- (right/[^\s/]+\.go)\s`)

// applyDiff returns the answer that a diff in the folder dir describes. The diff changes the solution, unless its first
// line names a file in right/.
func applyDiff(fsys fs.FS, dir, solution, diff string) (string, error) {
	header := rightAnswerHeader.FindStringSubmatch(diff)
	if header == nil {
		return original{"the solution", "solution.go", solution}.changed(diff)
	}
	file := header[1]
	text, err := fs.ReadFile(fsys, path.Join(dir, "..", file))
	if err != nil {
		return "", fmt.Errorf("cannot read %s, which the diff changes: %w", file, err)
	}
	return original{file, file, string(trimTag(text))}.changed(diff)
}

// changed returns the text with a unified diff applied. Hunks are located by content, not by line number, so each hunk
// must match exactly one place.
//
// The build tag, which the caller has stripped, is restored temporarily in case a hunk quotes it.
func (o original) changed(diff string) (string, error) {
	text := buildTag + "\n\n" + o.text
	old := strings.Split(text, "\n")
	var out []string
	at := 0
	_, diff, hasHunks := strings.Cut("\n"+strings.TrimSuffix(diff, "\n"), "\n@@")
	if !hasHunks {
		return "", fmt.Errorf(`the diff has no hunks: add the output of "diff -u %s answer.go"`, o.file)
	}
	for n, c := range strings.Split(diff, "\n@@") {
		from, to, err := splitHunk(c)
		if err != nil {
			return "", fmt.Errorf("hunk %d: %w", n+1, err)
		}
		if _, lines, _ := strings.Cut(c, "\n"); strings.TrimSpace(lines) == "" {
			return "", fmt.Errorf("hunk %d is empty: the file may be incomplete", n+1)
		}
		if len(from) == 0 {
			return "", fmt.Errorf("hunk %d contains no line from %s: add a context line, prefixed with a space", n+1, o.title)
		}
		lines := old
		// If there is no exact match, try again without trailing white space, which editors often add or remove.
		if indexLines(old, from) < 0 {
			if f, t, err := splitHunk(trimLineEnds(strings.TrimRight(c, " \t\n"))); err == nil && len(f) > 0 {
				lines, from, to = strings.Split(trimLineEnds(text), "\n"), f, t
			}
		}
		i := indexLines(lines, from)
		switch {
		case i < 0:
			return "", fmt.Errorf("hunk %d does not apply: its lines, starting with %q, are not in %s; "+
				"edit the hunk to match %s, or regenerate the diff", n+1, from[0], o.title, o.file)
		case indexLines(lines[i+1:], from) >= 0:
			return "", fmt.Errorf("hunk %d is ambiguous: its lines, starting with %q, occur more than once in %s; "+
				"add context lines, prefixed with a space", n+1, from[0], o.title)
		case i < at:
			return "", fmt.Errorf("hunk %d is out of order: it starts before the end of the previous hunk", n+1)
		}
		out = append(append(out, old[at:i]...), to...)
		at = i + len(from)
	}
	return string(trimTag([]byte(strings.Join(append(out, old[at:]...), "\n")))), nil
}

// trimLineEnds removes the white space at the end of each line.
func trimLineEnds(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRightFunc(line, unicode.IsSpace)
	}
	return strings.Join(lines, "\n")
}

// indexLines returns the index at which sub first occurs within lines, or -1.
func indexLines(lines, sub []string) int {
	for i := range len(lines) - len(sub) + 1 {
		if slices.Equal(lines[i:i+len(sub)], sub) {
			return i
		}
	}
	return -1
}

// splitHunk returns the old and new lines of a hunk of a unified diff. It skips the hunk's header line.
func splitHunk(hunk string) (from, to []string, err error) {
	_, hunk, _ = strings.Cut(hunk, "\n")
	for line := range strings.SplitSeq(hunk, "\n") {
		sign, text := " ", ""
		// In a diff, an unchanged line starts with a space. Treat an empty line as unchanged too, because an editor may
		// have trimmed the space.
		if strings.TrimSpace(line) != "" || strings.HasPrefix(line, " ") {
			sign, text = line[:1], line[1:]
		}
		switch sign {
		case "-":
			from = append(from, text)
		case "+":
			to = append(to, text)
		case " ":
			from, to = append(from, text), append(to, text)
		case "\\": // "\ No newline at end of file"
		default:
			return nil, nil, fmt.Errorf(`line %q does not start with "-", "+" or a space`, line)
		}
	}
	return from, to, nil
}
