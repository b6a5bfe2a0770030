package tui

import (
	"bytes"
	"cmp"
	"io"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Writer returns the replacement for w while the prompt is open. If w is a terminal, text then appears above the input.
func (p *Prompt) Writer(w io.Writer) io.Writer {
	if f, ok := w.(term.File); ok && term.IsTerminal(f.Fd()) {
		return promptWriter{f, p}
	}
	return w
}

// promptWriter is still a file, so that its users can find the terminal's width and colors.
type promptWriter struct {
	term.File
	p *Prompt
}

// Write implements io.Writer.
func (w promptWriter) Write(b []byte) (int, error) {
	w.p.print(b)
	return len(b), nil
}

// maxOpenLine is the number of bytes that are shown of a line until it ends.
const maxOpenLine = 1000

// print adds whole lines to the scrollback. An unterminated line is part of the view until it ends.
func (p *Prompt) print(b []byte) {
	p.printing.Lock()
	defer p.printing.Unlock()
	wasOpen := len(p.openLine) > 0
	if end := bytes.LastIndexByte(b, '\n'); end >= 0 {
		// Bubble Tea ignores an empty text.
		p.program.Println(cmp.Or(expandTabs(string(p.openLine)+string(b[:end])), " "))
		p.openLine, b = nil, b[end+1:]
	}
	p.openLine = append(p.openLine, b...)
	if wasOpen || len(b) > 0 {
		tail := expandTabs(strings.ToValidUTF8(string(p.openLine[max(0, len(p.openLine)-maxOpenLine):]), ""))
		p.program.Send(promptChange(func(m *promptModel) tea.Cmd {
			m.openLine = tail
			return nil
		}))
	}
}

// endLine ends an unterminated line of output.
func (p *Prompt) endLine() {
	p.printing.Lock()
	open := len(p.openLine) > 0
	p.printing.Unlock()
	if open {
		p.print([]byte("\n"))
	}
}

// expandTabs replaces tabs as a terminal would. Bubble Tea gives them no width when it counts the rows of a line.
func expandTabs(text string) string {
	const tabStop = 8
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "\t")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		column := draw.Width(before[strings.LastIndexByte(before, '\n')+1:])
		out.WriteString(strings.Repeat(" ", tabStop-column%tabStop))
		text = after
	}
}
