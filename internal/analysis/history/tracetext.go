package history

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Trace is a list of the statements that ran, in order.
type Trace []Step

// Step is one line of a Trace.
type Step struct {
	// At is the position of the statement. It can be "" for a heading or a note.
	At string `json:"at"`
	// Code is the start of its source code, and Text says what it did.
	Code string `json:"code,omitempty"`
	Text string `json:"text"`
	// Depth is 0 for the heading of a record or a query, 1 for a statement, and 2 for a line of a Go function.
	Depth int `json:"depth"`
	// Marked is set for the line with the caret.
	Marked bool `json:"marked,omitempty"`
}

const inTrail, inFunction = 1, 2

// String describes the step on one line, for screen readers.
func (s Step) String() string {
	parts := slices.DeleteFunc([]string{lineOf(s.At), s.Code, s.Text}, func(part string) bool { return part == "" })
	if s.Marked {
		parts[0] += " (marked)"
	}
	return value.Escape(strings.Join(parts, "  "))
}

// HasCaret reports whether a line is marked.
func (t Trace) HasCaret() bool { return slices.ContainsFunc(t, func(s Step) bool { return s.Marked }) }

// WithCode sets the Code of each statement from the text of the files, and returns t.
func (t Trace) WithCode(files map[string][]byte) Trace {
	for i, s := range t {
		file, line, column := splitPosition(s.At)
		lines := strings.SplitN(string(files[file]), "\n", line+1)
		if s.Depth > 0 && 0 < line && line <= len(lines) && column <= len(lines[line-1]) {
			code := strings.TrimRight(lines[line-1][max(0, column-1):], " \t\r,{")
			t[i].Code = value.Cut(strings.Join(strings.Fields(strings.ToValidUTF8(code, "")), " "), maxValue)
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
		codeWidth = max(codeWidth, min(cells(s.Code)+2*max(0, s.Depth-inTrail), maxCodeWidth))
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
			code := strings.Repeat("  ", s.Depth-inTrail) + value.Escape(s.Code)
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

// result says what a statement did, without repeating its code.
func (c *chain) result(e *journal.Entry) string {
	var parts []string
	for _, call := range c.ownCalls(e) {
		// The statement's own text has a result that it has bound or written.
		isKnown := len(call.results) == 1 &&
			(hasAny(e.Vals, call.results) || e.Kind == journal.Write && hasAny([]any{e.New}, call.results))
		if text, isChange := c.describeCall(call); call.results != nil && (!isKnown || isChange && e.Kind != journal.Write) {
			parts = append(parts, text)
		}
	}
	parts = append(parts, c.effect(e), c.remarks[e].text)
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func (c *chain) effect(e *journal.Entry) string {
	keys, with := PlaceOf(e).Keys, ""
	place := c.place(e.Object, keys)
	if len(e.Names) > 0 {
		with = ", with " + c.variables(e)
	}
	switch stopped := e.Kind == journal.Stop; {
	case e.Kind == journal.Launch || e.Kind == journal.Event || e.Kind == journal.Read: // it has only a remark
		return ""
	case e.Kind == journal.Write && len(e.Path) == len(keys) && changesFields(e.Old, e.New):
		return place + ": " + c.changedFields(e.Old, e.New) + c.rollback(e)
	case e.Kind == journal.Write:
		return place + ": " + c.change(e, keys) + c.rollback(e)
	case e.Kind == journal.Unchanged:
		return "wrote nothing: " + c.shortDeadEnd(e.Steps)
	case e.Kind == journal.Select && len(e.Vals) == 0 && len(e.Steps) > 0:
		return c.shortDeadEnd(e.Steps)
	case e.Kind == journal.Select:
		return "selected " + c.format(value.NewList(e.Vals...)) + " from " + place
	case e.Kind == journal.Bind && e.Names == nil && c.code.at(e.At).verb != "":
		return c.code.at(e.At).verb + " " + c.list(e.Vals)
	case e.Kind == journal.Bind && e.Names == nil && (len(c.callsOf(e)) > 0 || e.Vals[0] == nil):
		return "" // it may be called for its effect
	case e.Kind == journal.Bind && e.Names == nil:
		return "dropped the result " + c.list(e.Vals)
	case e.Kind == journal.Bind && e.Object != "":
		return c.variables(e) + " from " + place
	case e.Kind == journal.Bind && c.code.at(e.At).computes:
		return c.variables(e)
	case e.Kind == journal.Hop:
		text := strings.TrimPrefix(strings.TrimPrefix(c.hop(e), e.Why), " ")
		return strings.Replace(strings.TrimPrefix(text, "("), ") → task", " → task", 1)
	case e.Kind == journal.Row:
		return cmp.Or(c.variables(e), "a row") + fmt.Sprintf(" → task %d", e.To)
	case e.Kind != journal.Branch && !stopped:
		return c.describe(e)
	case e.Why == journal.WhySelect && len(e.Steps) > 0 && stopped:
		return "stopped: " + c.shortDeadEnd(e.Steps)
	case e.Why == journal.WhySelect && len(e.Steps) > 0:
		return "found a value in " + place
	case e.Why == journal.WhyFilter && stopped:
		return "stopped: false" + with
	case e.Why == journal.WhyElse:
		return "false" + with
	case e.Why == journal.WhyIf || e.Why == journal.WhyCase || e.Why == journal.WhyFilter:
		return "true" + with
	}
	return c.Decision(e)
}

// shortDeadEnd is deadEnd with at most one navigator before the one that visited nothing.
func (x *Index) shortDeadEnd(steps []path.Step) string {
	i := slices.IndexFunc(steps, func(s path.Step) bool { return s.Visited == 0 })
	if i < 0 && len(steps) > 0 && steps[len(steps)-1].Nav == "None" {
		return "there was no value to remove"
	}
	if i < 0 && len(steps) > 0 && len(steps[len(steps)-1].First) > 0 {
		return "the value was already " + x.list(steps[len(steps)-1].First[:1])
	}
	return x.deadEnd(steps[max(0, i-1):])
}
