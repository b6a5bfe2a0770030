package tui

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// PrintValue prints a value on one line if it fits, and otherwise as a tree. A long tree is abbreviated unless
// unabridged is true.
func PrintValue(w io.Writer, v any, unabridged bool) error {
	out, cells := printer(w), draw.PrintWidth(w)
	if line := valueview.Verbatim.Format(v); draw.Width(line) <= cells || brief.IsLeaf(v) {
		_, err := fmt.Fprintln(out, line)
		return err
	}
	t := valueview.Tree{Width: cells, All: unabridged, Keys: valueview.Verbatim}
	t.Build(v)
	for _, l := range t.Rows {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return nil
}
