package live

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// formatMistake formats an error, together with the input line that caused it.
func (p *process) formatMistake(m dataflow.Mistake) string {
	name, at, _ := strings.Cut(m.At, ":")
	if p.session == nil {
		return m.String()
	}
	text, typed := p.session.Typed(name)
	if !typed {
		return m.String()
	}
	var line, col int
	if _, err := fmt.Sscanf(at, "%d:%d", &line, &col); err != nil {
		return m.Text
	}
	if name == SampleFile && p.sample.Code != "" {
		text, line = p.sample.Code, line-strings.Count(p.sample.Before, "\n")
		switch last := 1 + strings.Count(text, "\n"); {
		case line < 1:
			m.Text = "before line 1 of the sample: " + m.Text
		case line > last:
			m.Text = fmt.Sprintf("after line %d of the sample: %s", last, m.Text)
		default:
			m.Text = fmt.Sprintf("line %d: %s", line, m.Text)
		}
	}
	lines := strings.Split(text, "\n")
	if line < 1 || line > len(lines) || col < 1 || col > len(lines[line-1])+1 {
		return m.Text
	}
	before := lines[line-1][:col-1]
	pad := strings.Map(func(c rune) rune {
		if c == '\t' {
			return c
		}
		return ' '
	}, before)
	if !utf8.ValidString(before) {
		pad = strings.Repeat(" ", len(before))
	}
	return fmt.Sprintf("  %s\n  %s^ %s", lines[line-1], pad, m.Text)
}
