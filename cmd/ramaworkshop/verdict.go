package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// historyWidth is the width of a history below a check. Its lines are longer than prose, as they contain code.
const historyWidth = 114

// verdictText is a verdict for people. compare makes lines of what was wanted and what came.
// file is the name to show, and path is where to read the source, or "".
func verdictText(file, path string, v *exercises.Verdict, compare func(want, got string) []string) string {
	var b strings.Builder
	word := map[grade.Status]string{
		grade.Passed: "passed", grade.NotYet: "not yet", grade.CouldNotJudge: "could not be graded",
	}[v.Status]
	fmt.Fprintf(&b, "%s %s: %s (%d ms)\n", tui.StatusGlyph(v.Status), v.ID, word, v.DurationMS)
	if v.Reason != "" {
		fmt.Fprintf(&b, "  This is not a problem with your code:\n      %s\n", wrapped(v.Reason))
	}
	for _, note := range v.Omitted {
		fmt.Fprintf(&b, "  %s\n", note)
	}
	said := map[string]bool{} // one mistake can fail many checks, and is explained once
	for _, c := range v.Checks {
		fmt.Fprintf(&b, "  %s %s\n", map[bool]string{true: "✓", false: "✗"}[c.Status == grade.Passed], c.Name)
		if c.Status == grade.Passed {
			continue
		}
		why := c.Finding + c.At
		switch {
		case c.Finding != "" && said[why]:
			fmt.Fprintln(&b, "      Same cause as above.")
		case c.Finding != "":
			fmt.Fprintf(&b, "      %s\n", wrapped(c.Finding))
		}
		if c.Want != "" || c.Got != "" {
			for _, l := range compare(c.Want, c.Got) {
				fmt.Fprintf(&b, "      %s\n", l)
			}
		}
		if c.At != "" && !said[why] {
			fmt.Fprintf(&b, "      at %s\n%s", at(file, c.At), excerpt(path, c.At, "      "))
		}
		for _, l := range c.LookAt() {
			fmt.Fprintf(&b, "      %s\n", indent(strings.ReplaceAll(ansi.Wordwrap(l, 72, ""), "\n", "\n  ")))
		}
		for _, l := range tui.HistoryLines(c.History, historyWidth) {
			fmt.Fprintf(&b, "      %s\n", l)
		}
		said[why] = true
	}
	if v.Output != "" && v.Status != grade.Passed {
		fmt.Fprintf(&b, "  Program output:\n      %s\n", indent(printedText(v.Output)))
	}
	return b.String()
}

// withoutHistories returns a copy of v in which a pointer to --history replaces each history that suspects summarize.
func withoutHistories(v *exercises.Verdict) *exercises.Verdict {
	brief := *v
	brief.Checks = slices.Clone(v.Checks)
	for i, c := range v.Checks {
		if c.History != "" && len(c.LookAt()) > 0 {
			brief.Checks[i].History = "Add --history for the records behind this value."
		}
	}
	return &brief
}

// at puts the directory of a program's file, or the program's directory, in front of a position, so that terminals make
// a link of it.
func at(file, place string) string {
	if place == "" {
		return ""
	}
	return filepath.Join(bundle.Dir(file), place)
}

// excerpt returns two lines that show a position in file, or in a file beside it. It returns "" if it cannot.
func excerpt(file, position, indent string) string {
	name, _, ok := strings.Cut(position, ":")
	if file == "" || !ok {
		return ""
	}
	path := at(file, filepath.Base(name))
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe cannot be read again
		return ""
	}
	text, _ := textfile.ReadFile(path) // an unreadable file has no positions
	rows := tui.Excerpt(string(text), position)
	if rows == nil {
		return ""
	}
	return indent + rows[0] + "\n" + indent + rows[1] + "\n"
}

// comparer is for values that are printed below a check.
func comparer(w io.Writer, plainly bool) func(want, got string) []string {
	return tui.Comparer(w, len("      "), plainly)
}

func indent(s string) string { return strings.ReplaceAll(s, "\n", "\n      ") }

// wrapped breaks sentences between words and indents them.
func wrapped(s string) string { return indent(ansi.Wordwrap(s, 74, "")) }
