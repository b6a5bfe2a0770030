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

// WriteHTML writes the handout as a web page that has no scripts and loads nothing. The page is ASCII, so that it
// survives a shell that re-encodes redirected output, as Windows PowerShell does.
func (h *Handout) WriteHTML(w io.Writer) error {
	c := newConverter(h)
	t := template.Must(template.New("page").Funcs(template.FuncMap{"body": c.body}).Parse(pageTemplate))
	var page, ascii strings.Builder
	if err := t.Execute(&page, h); err != nil {
		return err
	}
	for _, r := range value.EscapeLines(page.String()) {
		if r < utf8.RuneSelf {
			ascii.WriteRune(r)
		} else {
			fmt.Fprintf(&ascii, "&#%d;", r)
		}
	}
	_, err := io.WriteString(w, ascii.String())
	return err
}
