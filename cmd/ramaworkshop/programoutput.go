package main

import (
	"fmt"
	"slices"
	"strings"
)

// printedText abbreviates the output of a learner's program. The output is printed after the verdict, and must not
// scroll the verdict off the screen.
func printedText(output string) string {
	const first, last, maxLineBytes = 12, 8, 400
	lines := strings.Split(strings.TrimRight(output, "\n"), "\n")
	if left := len(lines) - first - last; left > 1 {
		lines = slices.Concat(lines[:first], []string{fmt.Sprintf("(%d more lines)", left)}, lines[len(lines)-last:])
	}
	for i, l := range lines {
		if len(l) > maxLineBytes {
			lines[i] = strings.ToValidUTF8(l[:maxLineBytes], "") + "…"
		}
	}
	return strings.Join(lines, "\n")
}
