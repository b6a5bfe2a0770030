package prompt

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// TestFieldEditsLikeTheEditor also checks that the cursor stays within the row.
func TestFieldEditsLikeTheEditor(t *testing.T) {
	keys := slices.Concat([]string{"a", "  ", "\t", "界界界界界界", "👩\u200d💻", "\u00a0", "\x1b[2J", "\xff", "aa aaa aaaaaaaaaaaa a"},
		strings.Fields("left ctrl+a ctrl+e ctrl+f ctrl+h ctrl+k ctrl+t ctrl+u ctrl+w ctrl+y alt+b alt+f alt+d"))
	rapid.Check(t, func(t *rapid.T) {
		m, f, w := NewEditor(EditorOptions{}), NewField(""), rapid.IntRange(20, 40).Draw(t, "width")
		for _, k := range rapid.SliceOfN(rapid.SampledFrom(keys), 20, 30).Draw(t, "keys") {
			m.Update(key(k))
			f.Update(key(k))
			if f.String() != m.Value() || f.buf.at != m.buf.at {
				t.Fatalf("the field has %q at %d, and the editor %q", f, f.buf.at, marked(m))
			}
			row, cursor := f.Render("> ", w), "▏"
			if c := f.String()[f.buf.at:f.buf.right()]; c != "" {
				cursor = draw.WithStyle(inverted, inRow([]byte(c)))
			}
			if draw.Width(row) > w || !strings.Contains(row, cursor) || strings.Contains(row, "\x1b[2J") {
				t.Fatalf("%q is drawn as %q", marked(m), row)
			}
		}
	})
}

func TestField(t *testing.T) {
	for _, c := range []struct {
		field      *Field
		keys, want string
	}{
		{NewField("eggs"), "Z", "eggsZ▏"},
		{NewField("eggs"), "left Z", "eggZs"},
		{NewField("a\nb"), "ctrl+a \t ctrl+e \r\n\u00a0", `\ta\nb\n\u00a0▏`},
		{Suggest("max"), "ctrl+g Z Z", "ZZ▏"},
		{Suggest("max"), "left Z", "maZx"},
		{Suggest("max"), "ctrl+e Z", "maxZ▏"},
		{Suggest("max"), "ctrl+h", "▏"},
	} {
		for k := range strings.SplitSeq(c.keys, " ") {
			c.field.Update(key(k))
		}
		if got := ansi.Strip(c.field.Render("", 40)); got != c.want {
			t.Errorf("after %q, the field shows %q, want %q", c.keys, got, c.want)
		}
	}
}
