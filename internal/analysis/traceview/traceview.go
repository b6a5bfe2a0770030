// Package traceview lays out the steps that package history has selected.
package traceview

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

// Trace is a list of the statements that ran, in order.
type Trace []history.Step

// maxCode limits the Code of a step.
const maxCode = 90

// HasCaret reports whether a line is marked.
func (t Trace) HasCaret() bool {
	return slices.ContainsFunc(t, func(s history.Step) bool { return s.Marked })
}

// WithCode sets the Code of each statement from the text of the files, and returns t.
func (t Trace) WithCode(files map[string][]byte) Trace {
	for i, s := range t {
		file, line, column := splitPosition(s.At)
		lines := strings.SplitN(string(files[file]), "\n", line+1)
		if s.Depth > 0 && 0 < line && line <= len(lines) && column <= len(lines[line-1]) {
			code := strings.TrimRight(lines[line-1][max(0, column-1):], " \t\r,{")
			t[i].Code = value.Cut(strings.Join(strings.Fields(strings.ToValidUTF8(code, "")), " "), maxCode)
		}
	}
	return t
}

func splitPosition(at string) (file string, line, column int) {
	file, rest, _ := strings.Cut(at, ":")
	_, _ = fmt.Sscanf(rest, "%d:%d", &line, &column) // 0 for what is missing
	return file, line, column
}

// Rows lays the trace out in columns for the line number, the code and the result. It cuts code, and wraps results.
// If the lines are in several files, a row names the file wherever it changes.
func (t Trace) Rows(width int) []string {
	wide, narrow := t.layOut(width, width/3), t.layOut(width, min(width/3, cells("LocalTransform(…")))
	if len(narrow) < len(wide) {
		return narrow
	}
	return wide
}

func (t Trace) layOut(width, maxCodeWidth int) (rows []string) {
	numberWidth, codeWidth, files := 0, 0, map[string]bool{}
	for _, s := range t {
		if file, line, _ := splitPosition(s.At); s.At != "" {
			numberWidth, files[file] = max(numberWidth, len(strconv.Itoa(line))), true
		}
		codeWidth = max(codeWidth, min(cells(s.Code)+2*max(0, s.Depth-1), maxCodeWidth))
	}
	lastFile := ""
	for _, s := range t {
		file, line, _ := splitPosition(s.At)
		mark, number := " ", ""
		if s.Marked {
			mark = "▸"
		}
		if s.At != "" {
			number = strconv.Itoa(line)
		}
		if s.At != "" && file != lastFile && len(files) > 1 {
			rows, lastFile = append(rows, value.Escape(file)+":"), file
		}
		start := fmt.Sprintf("%s %*s ", mark, numberWidth, number)
		hanging := cells(start) + 4
		if s.Depth > 0 {
			code := strings.Repeat("  ", s.Depth-1) + value.Escape(s.Code)
			if cells(code) > codeWidth {
				code = prefix(code, codeWidth-1) + "…"
			}
			start += " " + code + strings.Repeat(" ", max(0, codeWidth-cells(code))+1)
		}
		row, rest := breakText(value.Escape(s.Text), width-cells(start))
		rows = append(rows, strings.TrimRight(start+row, " "))
		if s.Depth > 0 && cells(start)+cells(rest) <= width { // a longer rest gets more room than its column
			hanging = cells(start)
		}
		for rest != "" {
			row, rest = breakText(rest, width-hanging)
			rows = append(rows, strings.Repeat(" ", hanging)+row)
		}
	}
	return rows
}

// breakText splits a text before the first word that does not fit in a width.
func breakText(text string, width int) (row, rest string) {
	row = prefix(text, max(2, width))
	if i := strings.LastIndexByte(text[:min(len(text), len(row)+1)], ' '); len(row) < len(text) && i > 0 {
		row = text[:i]
	}
	return row, strings.TrimLeft(text[len(row):], " ")
}

// prefix returns the start of a text that fits in a width.
func prefix(text string, width int) string {
	for i, r := range text {
		if width -= cells(string(r)); width < 0 {
			return text[:i]
		}
	}
	return text
}

// cells returns the width of a text on a terminal. It errs on the wide side for East Asian scripts and emoji.
func cells(text string) (n int) {
	for _, r := range text {
		n++
		if r >= 0x2600 || 0x1100 <= r && r < 0x1160 {
			n++
		}
	}
	return n
}
