package prompt

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestSubmittedInputDoesNotChange(t *testing.T) {
	for _, late := range []tea.Msg{
		tea.KeyPressMsg{Code: '2', Text: "2"},
		tea.KeyPressMsg{Code: tea.KeyBackspace},
		tea.KeyPressMsg{Code: 'c', Mod: tea.ModCtrl},
		tea.PasteMsg{Content: "2"},
	} {
		m := NewEditor(EditorOptions{IsPrompt: true, Width: 40, Height: 10})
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
	if c, ok := strings.CutPrefix(name, "alt+"); ok {
		return tea.KeyPressMsg{Code: rune(c[0]), Mod: tea.ModAlt}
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
		if got := marked(m); got != want {
			t.Errorf("got %.40q, want %.40q", got, want)
		}
	}
}

// TestCursorIsOnItsCharacter checks the rows at each position of a text, and across the edges of the window.
func TestCursorIsOnItsCharacter(t *testing.T) {
	const part = "func f(界 int) {\n\treturn a-very-long-word-that-does-not-fit + b\x1b\n\n}"
	m := NewEditor(EditorOptions{})
	m.Load(strings.Repeat(part, 3*window/len(part)), 0)
	for m.buf.move(2*window - len(part)); m.buf.at < 2*window+len(part); m.buf.move(m.buf.right()) {
		rows, cursor := m.Rows(20, 10)
		want := strings.TrimSpace(ansi.Strip(visible(m.Value()[m.buf.at:m.buf.right()])))
		got := ansi.Strip(draw.DropLeft(rows[cursor.Y], cursor.X))
		if utf8.RuneStart(m.Value()[m.buf.at]) && !strings.HasPrefix(got, want) || cursor.X >= 20 || len(rows) > 4 {
			t.Fatalf("at %d, the cursor %v is on %q, want %q:\n%s", m.buf.at, cursor.Position, got, want, strings.Join(rows, "\n"))
		}
	}
}

// marked presses keys, and returns the text with | at the cursor.
func marked(m *Editor, keys ...string) string {
	for _, k := range keys {
		m.Update(key(k))
	}
	return string(m.buf.before()) + "|" + string(m.buf.after())
}

func TestWholeCharacters(t *testing.T) {
	for c, afterBackspace := range map[string]string{
		"👍🏽": "", "🇳🇴": "", "👨\u200d👩\u200d👧": "", "❤\ufe0f": "", "1\ufe0f\u20e3": "", "e\u0301": "", "ℹ\ufe0f": "",
		"\xff": "", "ที่": "ที", "कि": "क",
	} {
		run := strings.Repeat(c, 101)
		for want, keys := range map[string][]string{
			run + "|" + c:              {run, c, "left"},
			c + "|" + run:              {run, c, "ctrl+a", "ctrl+f"},
			"|" + run:                  {run, c, "ctrl+a", "ctrl+d"},
			run + afterBackspace + "|": {run, c, "ctrl+h"},
			c + "a|":                   {"a", c, "ctrl+t"},
			c + "|" + c + "\n" + c:     {c, c, "\n", c, "up"},
		} {
			if got := marked(NewEditor(EditorOptions{Width: 40}), keys...); got != want {
				t.Errorf("%q: got %q, want %q", keys, got, want)
			}
		}
		field := NewField(c + c)
		field.Update(tea.KeyPressMsg{Code: tea.KeyBackspace})
		if field.String() != c+afterBackspace {
			t.Errorf("backspace in a field with %q leaves %q", c+c, field)
		}
	}
}

// TestEditsKeepCharactersAndRows compares the cached rows with those of a new buffer after random keys.
func TestEditsKeepCharactersAndRows(t *testing.T) {
	characters := []string{"a", " ", "\n", "\t", "界", "👍🏽", "🇳🇴", "❤\ufe0f", "e\u0301", "1\ufe0f\u20e3"}
	keys := slices.Concat(characters, []string{"aaaaaa", "aa aaa aaaaaaaaaaaa a"},
		strings.Fields("left up ctrl+n ctrl+f ctrl+h ctrl+d ctrl+t ctrl+w ctrl+y ctrl+e alt+b alt+f alt+d"))
	whole := regexp.MustCompile("^(" + strings.Join(characters, "|") + `|\|)*$`)
	rapid.Check(t, func(t *rapid.T) {
		m := NewEditor(EditorOptions{Width: 12, Height: 6})
		for _, k := range rapid.SliceOfN(rapid.SampledFrom(keys), 40, 60).Draw(t, "keys") {
			text := marked(m, k)
			var fresh buffer
			fresh.set(m.Value(), m.buf.at)
			got, _ := m.buf.rows(10, 2)
			want, _ := fresh.rows(10, window)
			splits := slices.ContainsFunc(got, func(r row) bool { return !whole.MatchString(r.shown) })
			if splits || !whole.MatchString(text) || !slices.Equal(got, want[:len(got)]) {
				t.Fatalf("after %q, %q has the rows %v, want %v", k, text, got, want)
			}
		}
	})
}

func TestEditsOfRecalledInputsAreKept(t *testing.T) {
	for keys, want := range map[string]string{
		"up X ctrl+n up": "a2X|", "up X up Y ctrl+n": "a2X|", "up X up Y ctrl+n ctrl+n up up": "bY|",
		"a up ctrl+u X up ctrl+n": "X|", "a up X ctrl+n": "a|", "up X ctrl+n ctrl+c up": "a2|",
	} {
		typed := []string{"a1", "b", "a2"}
		if got := marked(NewEditor(EditorOptions{Typed: typed}), strings.Fields(keys)...); got != want || typed[2] != "a2" {
			t.Errorf("%s: got %q, want %q; the history is %q", keys, got, want, typed)
		}
	}
	m := NewEditor(EditorOptions{Typed: []string{"a"}})
	marked(m, "up", "X")
	m.remember("b")
	if got := marked(m, "ctrl+n") + marked(m, "up"); got != "b|aX|" {
		t.Errorf("after a new entry, got %q", got)
	}
}

func TestInputPastTheLimitIsSubmittedWhole(t *testing.T) {
	m := NewEditor(EditorOptions{IsPrompt: true})
	marked(m, "f(", strings.Repeat("x", syntax.MaxText), "ctrl+j")
	if !m.done || m.buf.len() != syntax.MaxText+2 {
		t.Errorf("submitted: %t, with %d bytes", m.done, m.buf.len())
	}
}

func TestTypedIndentationDoesNotAccumulate(t *testing.T) {
	m := NewEditor(EditorOptions{IsPrompt: true})
	want := "L{" + strings.Repeat("\n  1,", 20)
	for _, r := range want {
		if r == '\n' {
			m.Update(key("ctrl+j"))
		} else {
			m.Update(tea.KeyPressMsg{Code: r, Text: string(r)})
		}
	}
	if got := m.Value(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// typeLine passes n keys of one line to a function.
func typeLine(n int, update func(tea.Msg)) {
	const part = `{"name": [1, 2]}, `
	for i := range n {
		c := part[i%len(part):][:1]
		update(tea.KeyPressMsg{Code: rune(c[0]), Text: c})
	}
}

func TestKeyDoesNotCopyTheText(t *testing.T) {
	const size, keys = 1 << 20, 200
	for _, at := range []int{0, size / 2, size} {
		p := New(t.Context(), Options{})
		p.SetFocused(true)
		p.SetText(strings.Repeat("x", size))
		p.editor.buf.move(at)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		typeLine(keys, func(k tea.Msg) { p.Update(k); p.Render(80, 10) })
		runtime.ReadMemStats(&after)
		if each := (after.TotalAlloc - before.TotalAlloc) / keys; each > size/10 {
			t.Errorf("a key at offset %d allocates %d bytes", at, each)
		}
	}
}

// BenchmarkTypeLine types a line key by key, into an empty editor and in front of as much other text.
func BenchmarkTypeLine(b *testing.B) {
	for _, size := range []int{64 << 10, 1 << 20} {
		for _, following := range []int{0, size} {
			b.Run(fmt.Sprintf("keys=%d/following=%d", size, following), func(b *testing.B) {
				for b.Loop() {
					m := NewEditor(EditorOptions{Width: 100, Height: 30})
					m.Load(strings.Repeat("x", following), 0)
					typeLine(size, func(k tea.Msg) { m.Update(k); m.View() })
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*size), "ns/key")
			})
		}
	}
}

// sendLines types text as an editor does that uses no paste brackets.
func sendLines(m *Editor, text string) {
	for _, r := range text {
		key := tea.KeyPressMsg{Code: r, Text: string(r)}
		switch r {
		case '\n':
			key = tea.KeyPressMsg{Code: tea.KeyEnter}
		case '\t':
			key = tea.KeyPressMsg{Code: tea.KeyTab}
		}
		m.Update(key)
		m.View()
	}
}

func TestSentLinesArriveUnchanged(t *testing.T) {
	for _, text := range []string{
		"func f() {\n    if true {\n        a()\n        b()\n    }\n}",
		"s := `{\na\n\tb\tc\n    }\n`",
		"f(\n  `a\nb`,\n)",
	} {
		m := NewEditor(EditorOptions{IsPrompt: true, Width: 40, Height: 10})
		sendLines(m, text+"\n")
		if !m.Done() || m.Value() != text {
			t.Errorf("%q arrives as %q; submitted: %v", text, m.Value(), m.Done())
		}
	}
}

func TestEditOfAnEarlierLineCompletesTheInput(t *testing.T) {
	m := NewEditor(EditorOptions{IsPrompt: true, Width: 40, Height: 10})
	sendLines(m, "((1 +\n2)\n")
	m.Update(tea.KeyPressMsg{Code: tea.KeyPgUp})
	m.Update(tea.KeyPressMsg{Code: tea.KeyDelete})
	if !m.isWhole() {
		t.Errorf("%q is not whole", m.Value())
	}
}

// BenchmarkSendLines types one input of many lines.
func BenchmarkSendLines(b *testing.B) {
	for _, lines := range []int{1000, 16000} {
		b.Run(fmt.Sprint("lines=", lines), func(b *testing.B) {
			for b.Loop() {
				m := NewEditor(EditorOptions{IsPrompt: true, Width: 100, Height: 30})
				sendLines(m, "L{\n"+strings.Repeat("\t12345,\n", lines))
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*lines), "ns/line")
		})
	}
}
