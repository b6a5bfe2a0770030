package prompt

import (
	"strings"
	"testing"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestSubmittedInputDoesNotChange(t *testing.T) {
	for _, late := range []tea.Msg{
		tea.KeyPressMsg{Code: '2', Text: "2"},
		tea.KeyPressMsg{Code: tea.KeyBackspace},
		tea.KeyPressMsg{Code: 'c', Mod: tea.ModCtrl},
		tea.PasteMsg{Content: "2"},
	} {
		m := NewEditor(EditorOptions{Whole: func(string) bool { return true }, Width: 40, Height: 10})
		m.Update(tea.KeyPressMsg{Code: '1', Text: "1"})
		m.Update(tea.KeyPressMsg{Code: tea.KeyEnter})
		m.Update(late)
		if got := m.Value(); got != "1" {
			t.Errorf("after %v, the input is %q, want %q", late, got, "1")
		}
	}
}

func key(name string) tea.Msg {
	if c, ok := strings.CutPrefix(name, "ctrl+"); ok {
		return tea.KeyPressMsg{Code: rune(c[0]), Mod: tea.ModCtrl}
	}
	if k, ok := map[string]tea.KeyPressMsg{
		"left": {Code: tea.KeyLeft}, "up": {Code: tea.KeyUp}, "shift+left": {Code: tea.KeyLeft, Mod: tea.ModShift},
	}[name]; ok {
		return k
	}
	return tea.PasteMsg{Content: name}
}

func TestEditing(t *testing.T) {
	long := strings.Repeat("a\tb \x1b\xff\u00a0界\n", 50_000)
	for want, keys := range map[string][]string{ // | marks the cursor
		"(" + long + "|)": {"()", "left", long},
		"a\nb\nc|":        {"a\r\nb\rc"},
		"a|\nc":           {"ab\nc", "up", "ctrl+d"},
		"|b":              {"a\nb", "up", "ctrl+a", "ctrl+k", "ctrl+k"},
		"ba\n|":           {"a\nb", "up", "ctrl+a", "ctrl+k", "ctrl+k", "ctrl+e", "ctrl+y"},
		"a b c|":          {"a b c", "ctrl+w", "ctrl+w", "ctrl+y"},
		"ax|b":            {"ab", "ctrl+g", "shift+left", "x"},
		"界a|":             {"a界", "ctrl+t"},
		"ab|":             {"ab", strings.Repeat("x", syntax.MaxText)},
	} {
		m := NewEditor(EditorOptions{Width: 40, Height: 10})
		for _, k := range keys {
			m.Update(key(k))
		}
		if got := m.buf.text[:m.buf.at] + "|" + m.buf.text[m.buf.at:]; got != want {
			t.Errorf("got %.40q, want %.40q", got, want)
		}
	}
}

// TestCursorIsOnItsCharacter checks the rows at each position of a text, and across the edges of the window.
func TestCursorIsOnItsCharacter(t *testing.T) {
	suite.OnlyMedium(t)
	const part = "func f(界 int) {\n\treturn a-very-long-word-that-does-not-fit + b\x1b\n\n}"
	m := NewEditor(EditorOptions{})
	m.Load(strings.Repeat(part, 3*window/len(part)), 0)
	for m.buf.at = 2*window - len(part); m.buf.at < 2*window+len(part); m.buf.at = m.buf.right() {
		rows, cursor := m.Rows(20, 10)
		want := strings.TrimSpace(visible(m.buf.text[m.buf.at:m.buf.right()]))
		got := ansi.Strip(draw.DropLeft(rows[cursor.Y], cursor.X))
		if utf8.RuneStart(m.buf.text[m.buf.at]) && !strings.HasPrefix(got, want) || cursor.X >= 20 || len(rows) > 4 {
			t.Fatalf("at %d, the cursor %v is on %q, want %q:\n%s", m.buf.at, cursor.Position, got, want, strings.Join(rows, "\n"))
		}
	}
}
