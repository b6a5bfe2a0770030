package handout

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

//go:embed page.html
var pageTemplate string

// directionMarks act like invisible letters, and right-to-left prose needs them beside code. Unlike the other
// bidirectional controls, they cannot reverse a word. Blocks of code show them as escapes all the same.
const directionMarks = "\u200e\u200f\u061c"

// WriteHTML writes the handout as a web page that has no scripts and loads nothing. The page is ASCII, so that it
// survives a shell that re-encodes redirected output, as Windows PowerShell does.
func (h *Handout) WriteHTML(w io.Writer) error {
	c := newConverter(h)
	funcs := template.FuncMap{"body": c.body, "answers": c.takeAnswers}
	t := template.Must(template.New("page").Funcs(funcs).Parse(pageTemplate))
	var page, ascii strings.Builder
	if err := t.Execute(&page, h); err != nil {
		return err
	}
	text := page.String()
	ascii.Grow(len(text) + len(text)/8) // references to characters add a few percent
	for i, r := range text {
		switch {
		case r >= ' ' && r <= '~' || r == '\n' || r == '\t':
			ascii.WriteByte(byte(r))
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], string(r)):
			ascii.WriteString(value.Escape(text[i : i+1]))
		case value.IsControl(r) && !strings.ContainsRune(directionMarks, r):
			ascii.WriteString(value.Escape(string(r)))
		default:
			fmt.Fprintf(&ascii, "&#%d;", r)
		}
	}
	_, err := io.WriteString(w, ascii.String())
	return err
}
