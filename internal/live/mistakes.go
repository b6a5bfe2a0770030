package live

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// formatMistake formats an error, together with the input line that caused it.
func (p *process) formatMistake(m dataflow.Mistake) string {
	name, line, col := dataflow.Pos(m.At).Split()
	if p.session == nil {
		return m.String()
	}
	text, typed := p.session.Typed(name)
	if !typed {
		return m.String()
	}
	if col == 0 {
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
	lines := strings.SplitAfter(text, "\n")
	if line < 1 || line > len(lines) || col < 1 || col > len(strings.TrimSuffix(lines[line-1], "\n"))+1 {
		return m.Text
	}
	e := syntax.Error{Input: text, At: len(strings.Join(lines[:line-1], "")) + col - 1, Message: m.Text}
	if text == p.expansion.code {
		e.Input, e.At = p.expansion.Text, p.expansion.typedOffset(e.At)
	}
	if text == p.current.text && p.current.rejected {
		if advice := syntax.Advice(text, text[e.At:], p.session.Declares); advice != "" {
			e.Message += "; " + advice
		}
	}
	return e.Error()
}
