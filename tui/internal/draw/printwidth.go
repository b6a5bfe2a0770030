package draw

import (
	"io"

	"github.com/charmbracelet/x/term"
)

// PrintWidth returns the width of the terminal that w writes to, or else ProseWidth.
func PrintWidth(w io.Writer) int {
	if f, ok := w.(term.File); ok {
		if width, _, err := term.GetSize(f.Fd()); err == nil {
			return width
		}
	}
	return ProseWidth
}
