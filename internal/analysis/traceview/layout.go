package traceview

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Style colours the parts of a trace. Code returns one row for each line of its argument.
type Style struct {
	Code          func(source string) []string
	Muted, Accent func(text ...string) string
}

// maxCodeRows limits the code of a step other than the deciding statement.
const maxCodeRows = 3

// page collects the rows of a trace. Each has a mark, a line number and a bar, followed by up to room cells.
type page struct {
	Style
	rows         []string
	digits, room int
	// file is the file of the last row, or the only one.
	file string
}

// Styled is Rows with colours.
func Styled(t []Step, width int, style Style, advice ...string) []string {
	p, files := &page{Style: style}, map[string]bool{}
	for _, s := range t {
		if file, line, _ := dataflow.Pos(s.At).Split(); s.At != "" {
			p.digits, p.file, files[file] = max(p.digits, len(strconv.Itoa(line))), file, true
		}
	}
	if len(files) > 1 {
		p.file = ""
	}
	p.room = width - p.digits - brief.Cells("▸  │ ")
	lead, owner, rest := Trace(t).split()
	if lead != nil && lead[0].Reason != "" {
		p.caption(lead[0].Reason+":", width)
	}
	if lead != nil {
		p.deciding(lead[0], owner)
		p.steps(lead[1:], lead[0].Depth)
	}
	p.rows = append(p.rows, advice...)
	if len(rest) > 0 {
		p.rows = append(p.rows, "")
		p.caption(rest.title(), width)
	}
	p.steps(rest, 1)
	return p.rows
}

func (p *page) caption(text string, width int) {
	for _, row := range wrap(text, width) {
		p.rows = append(p.rows, p.Muted(row))
	}
}

// add adds the rows of a step. bar separates them from the line number.
func (p *page) add(s Step, bar string, rows []string) {
	mark, number := " ", ""
	if s.Marked {
		mark = p.Accent("▸")
	}
	if file, line, _ := dataflow.Pos(s.At).Split(); s.At != "" {
		number = strconv.Itoa(line)
		if file != p.file {
			p.rows, p.file = append(p.rows, value.Escape(file)+":"), file
		}
	}
	gutter := mark + p.Muted(fmt.Sprintf(" %*s", p.digits, number))
	if len(rows) == 0 {
		p.rows = append(p.rows, gutter)
	}
	for _, row := range rows {
		p.rows, gutter = append(p.rows, strings.TrimRight(gutter+bar+row, " ")), spaces(2+p.digits)
	}
}

// deciding adds a whole statement beside a bar, and below it what it did.
func (p *page) deciding(s Step, owner string) {
	const label = "the path ended here"
	source := value.EscapeLines(cmp.Or(s.Source, s.Code))
	deadEnd := deadEndIn(source, s.DeadEnd)
	code, underlines := fold(source, deadEnd, p.room)
	var rows []string
	for i, row := range p.Code(strings.Join(code, "\n")) {
		rows = append(rows, row)
		switch line := underlines[i]; {
		case line == "":
		case underlines[i+1] != "":
			rows = append(rows, p.Accent(line))
		case len(line+label) < p.room:
			rows = append(rows, p.Accent(line+" "+label))
		default:
			rows = append(rows, p.Accent(line))
			for _, part := range wrap(label, p.room) {
				rows = append(rows, spaces(min(strings.Index(line, "^"), p.room-len(label)))+p.Accent(part))
			}
		}
	}
	notes := wrap(s.Text, p.room)
	if s.DeadEnd.Length > 0 && deadEnd == (span{}) {
		notes = append(notes, wrap(whereItEnded(s.DeadEnd), p.room)...)
	}
	for _, row := range wrap(owner, p.room) {
		notes = append(notes, p.Muted(row))
	}
	if source == "" { // as in a compiled test
		rows, notes = notes, nil
	}
	frame := p.Accent
	if s.Reason != "" { // there is no evidence against the statement
		frame = p.Muted
	}
	p.add(s, frame(" │ "), rows)
	bar := frame(" ╰ ")
	for _, note := range notes {
		p.add(Step{}, bar, []string{note})
		bar = "   "
	}
}

// steps adds steps, indented from a depth on. A result is beside its code if both fit, and otherwise below it.
func (p *page) steps(t Trace, depth int) {
	const gap, below = 3, "  ╰ "
	indentOf := func(s Step) int { return min(2*max(0, s.Depth-depth), p.room/3) }
	column := 0
	for _, s := range t {
		if end := indentOf(s) + brief.Cells(cmp.Or(s.Source, s.Code)) + gap; end <= p.room*3/5 {
			column = max(column, end)
		}
	}
	for _, s := range t {
		indent, source := indentOf(s), value.EscapeLines(cmp.Or(s.Source, s.Code))
		room, bar := p.room-indent, spaces(3+indent)
		if s.Depth == 0 {
			room, bar = room+2, " "
		}
		if source == "" {
			p.add(s, bar, wrap(s.Text, room))
			continue
		}
		code, _ := fold(source, span{}, room)
		if last := maxCodeRows - 1; len(code) > maxCodeRows {
			code = append(code[:last], brief.Prefix(code[last], room-2)+" …")
		}
		rows, last, text := p.Code(strings.Join(code, "\n")), len(code)-1, value.Escape(s.Text)
		if free := room - brief.Cells(code[last]) - brief.Cells(text); free >= gap {
			rows[last] += spaces(min(free, max(gap, column-indent-brief.Cells(code[last])))) + text
		} else {
			lead := p.Muted(below)
			for _, row := range wrap(s.Text, room-brief.Cells(below)) {
				rows, lead = append(rows, lead+row), spaces(brief.Cells(below))
			}
		}
		p.add(s, bar, rows)
	}
}

// fold wraps code to a width. underlines has the carets for each row that contains a part of marked.
func fold(source string, marked span, width int) (rows []string, underlines map[int]string) {
	underlines = map[int]string{}
	end := -1 // of the current line in source
	for line := range strings.SplitSeq(source, "\n") {
		end += 1 + len(line)
		rest := strings.TrimLeft(line, " ")
		indent := min(len(line)-len(rest), width/3)
		for lead := indent; rest != ""; lead = max(indent, 4) {
			row, at := breakCode(rest, width-lead), end-len(rest)
			if from, to := max(0, marked.from-at), min(len(row), marked.to-at); from < to {
				underlines[len(rows)] = spaces(lead+brief.Cells(row[:from])) + strings.Repeat("^", brief.Cells(row[from:to]))
			}
			rows, rest = append(rows, spaces(lead)+row), strings.TrimLeft(rest[len(row):], " ")
		}
	}
	return rows, underlines
}

// breakCode returns the first row of a line of code. It prefers the least nested comma in the row's second half.
func breakCode(line string, width int) string {
	row, rest := brief.Break(line, width)
	if rest == "" {
		return row
	}
	end, least, depth, isQuoted := len(row), len(row), 0, false
	for i, c := range row {
		switch {
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '(' || c == '{':
			depth++
		case c == ')' || c == '}':
			depth--
		case c == ',' && depth <= least && i >= len(row)/2:
			end, least = i+1, depth
		}
	}
	return row[:end]
}
