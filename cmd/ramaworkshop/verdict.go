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
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// historyWidth is the width of a history below a check. Its lines are longer than prose, as they contain code.
const historyWidth = 114

// verdictText is a verdict for people. It is laid out for w, with the failed checks first.
// file is the name to show, and path is where to read the source, or "".
func verdictText(w io.Writer, file, path string, v *exercises.Verdict, plainly bool) string {
	var b strings.Builder
	word := map[grade.Status]string{
		grade.Passed: "passed", grade.NotYet: "not yet", grade.CouldNotJudge: "could not be graded",
	}[v.Status]
	fmt.Fprintf(&b, "%s %s: %s (%d ms)\n", tui.StatusGlyph(v.Status), v.ID, word, v.DurationMS)
	if v.Reason != "" {
		fmt.Fprintf(&b, "  Grading did not finish:\n      %s\n", wrapped(v.Reason))
	}
	for _, note := range v.Omitted {
		fmt.Fprintf(&b, "  %s\n", note)
	}
	previous := "" // one mistake can fail several checks in a row, and is explained once
	var passed string
	for _, c := range v.Checks {
		if c.Status == grade.Passed {
			passed += "  ✓ " + c.Name + "\n"
			continue
		}
		fmt.Fprintf(&b, "  ✗ %s\n", c.Name)
		why := c.Finding + c.At
		if c.Finding != "" && why == previous {
			c.Finding, c.At, c.Lesson = "Same cause as above.", "", ""
		}
		previous = why
		for _, l := range tui.CheckLines(w, c, at(file, c.At), sourceAt(path, c.At), plainly, v.Labels) {
			fmt.Fprintln(&b, l)
		}
		for _, l := range tui.HistoryLines(c.History, historyWidth) {
			fmt.Fprintf(&b, "      %s\n", l)
		}
		if c.Lesson != "" {
			fmt.Fprintf(&b, "      Lesson: ramaworkshop lesson %s\n", c.Lesson)
		}
	}
	b.WriteString(passed)
	for _, d := range v.Differences {
		fmt.Fprintf(&b, "  %s\n", wrapped("Warning: "+value.Escape(d)))
	}
	if note := v.Outlook(); note != "" {
		fmt.Fprintf(&b, "  %s\n", note)
	}
	for _, f := range v.Failing {
		fmt.Fprintf(&b, "  %s\n", wrapped("Warning: "+value.Escape(f.Text)+"\n"+f.Advice))
		fmt.Fprintf(&b, "        %s\n", value.Escape(f.Command))
	}
	if v.Output != "" && v.Status != grade.Passed {
		fmt.Fprintf(&b, "  Program output:\n      %s\n", indent(printedText(v.Output)))
	}
	return b.String()
}

// withoutHistories returns a copy of v in which a pointer to --history replaces each history.
func withoutHistories(v *exercises.Verdict) *exercises.Verdict {
	brief := *v
	brief.Checks = slices.Clone(v.Checks)
	for i, c := range v.Checks {
		if c.History != "" {
			brief.Checks[i].History = "History: ramaworkshop check " + v.ID + " --history"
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

// sourceAt returns the text of the file that a position names, which is file or beside it. It returns "" if it cannot.
func sourceAt(file, position string) string {
	name, line, _ := dataflow.Pos(position).Split()
	if file == "" || line == 0 {
		return ""
	}
	path := at(file, filepath.Base(name))
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe cannot be read again
		return ""
	}
	text, _ := textfile.ReadFile(path) // an unreadable file has no positions
	return string(text)
}

// excerpt returns two lines that show a position in file, or in a file beside it. It returns "" if it cannot.
func excerpt(file, position, indent string) string {
	rows := tui.Excerpt(sourceAt(file, position), position)
	if rows == nil {
		return ""
	}
	return indent + rows[0] + "\n" + indent + rows[1] + "\n"
}

func indent(s string) string { return strings.ReplaceAll(s, "\n", "\n      ") }

// wrapped breaks sentences between words and indents them.
func wrapped(s string) string { return indent(ansi.Wordwrap(s, 74, "")) }
