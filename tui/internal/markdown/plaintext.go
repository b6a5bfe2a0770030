package markdown

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// PlainText returns the words of some Markdown on one line. It removes markup and box-drawing characters.
func PlainText(fragments ...lessons.Fragment) string {
	var b strings.Builder
	for _, f := range fragments {
		b.WriteString(draw.BoxDrawing.ReplaceAllLiteralString(f.Words(), " ") + " ")
	}
	return draw.Words(b.String())
}
