package tui

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// PrintValue writes a value as a command prints it: in one line where it fits, else as a tree. all leaves nothing of a
// long one out.
func PrintValue(w io.Writer, v any, all bool) error {
	out, cells := printer(w), printWidth(w)
	if line := Format(v); draw.Width(line) <= cells || IsLeaf(v) {
		_, err := fmt.Fprintln(out, line)
		return err
	}
	t := Tree{Width: cells, All: all}
	t.Build(v)
	for _, l := range t.Rows {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return nil
}
