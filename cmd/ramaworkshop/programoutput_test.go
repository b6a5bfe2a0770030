package main

import (
	"strings"
	"testing"
)

// TestPrintedText checks that only the start and the end of long output are shown, so that the verdict above the output
// stays visible.
func TestPrintedText(t *testing.T) {
	for output, want := range map[string]string{
		"one\ntwo\n\n":                 "one\ntwo",
		strings.Repeat("line\n", 21):   strings.TrimSpace(strings.Repeat("line\n", 21)),
		strings.Repeat("line\n", 5000): strings.Repeat("line\n", 12) + "(4980 more lines)" + strings.Repeat("\nline", 8),
		strings.Repeat("ä", 1<<20):     strings.Repeat("ä", 200) + "…",
		"x" + strings.Repeat("ä", 300): "x" + strings.Repeat("ä", 199) + "…",
	} {
		if got := printedText(output); got != want {
			t.Errorf("%.20q: got %q", output, got)
		}
	}
}
