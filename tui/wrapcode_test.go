package tui

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// Code that is wider than its place goes on in the next line, as one would write it.
func TestFoldCode(t *testing.T) {
	for _, c := range []struct {
		name, text string
		w          int
		isGo       bool
		want       string
	}{
		{"fits", "LocalSelect(\"$$lists\")", 40, true, "LocalSelect(\"$$lists\")"},
		{"value", `{#uuid "019b…": {"name": "At home", "open": 2}}`, 41, false,
			"{#uuid \"019b…\": {\"name\": \"At home\",\n    \"open\": 2}}"},
		{"tabs", "s.Source(\n\tLocalSelect(\"$$profiles\", Key(\"*username\", \"lists\"), All),", 40, true,
			"s.Source(\n    LocalSelect(\"$$profiles\",\n        Key(\"*username\", \"lists\"), All),"},
		{"comment", "Path(MapVals, ...)     // keys of all that are there, in order", 30, true,
			"Path(MapVals, ...)\n    // keys of all that are\n    // there, in order"},
		{"command", `ramaworkshop deploy --action launch --source 09-your-own/polls \` + "\n  --tasks 4", 40, false,
			"ramaworkshop deploy --action launch \\\n  --source 09-your-own/polls \\\n  --tasks 4"},
		{"quoted", `ramaworkshop select TodoAppModule '$$profiles' 'Key("alice", "location")'`, 50, false,
			"ramaworkshop select TodoAppModule '$$profiles' \\\n  'Key(\"alice\", \"location\")'"},
		{"picture", "depot ───────────────▶ topology ───────────────▶ PState", 20, false,
			"depot ───────────────▶ topology ───────────────▶ PState"},
		{"one word", "a" + strings.Repeat("b", 50), 20, true, "a" + strings.Repeat("b", 50)},
	} {
		if got := foldCode(c.text, c.w, c.isGo); got != c.want {
			t.Errorf("%s:\n%s\nwant\n%s", c.name, got, c.want)
		}
	}
}

// Nothing of the code in any task is cut beside the other panes, and no word of it is lost.
func TestTasksFitTheirPane(t *testing.T) {
	words := func(s string) string {
		s = strings.NewReplacer("\\\n", " ", "//", " ").Replace(s)
		return strings.Join(strings.Fields(s), " ")
	}
	h := newHarness(t, 120, 36)
	for _, e := range h.shop.f.Catalog.Exercises {
		h.open(e.ID)
		w := h.focused().w - 2
		for _, p := range takeApart(e.Task) {
			if !p.fenced {
				continue
			}
			folded := foldCode(p.text, w-2, p.lang == "go")
			if words(folded) != words(p.text) {
				t.Errorf("%s: %s\nbecame\n%s", e.ID, p.text, folded)
			}
			for _, l := range strings.Split(folded, "\n") {
				if width(l) > w-2 && !strokes.MatchString(p.text) {
					t.Errorf("%s: %q is cut in %d cells", e.ID, l, w-2)
				}
			}
		}
	}
}

// A path breaks behind a slash, a word with a hyphen not at all; styles change nothing about that.
func TestWrapKeepsWords(t *testing.T) {
	const path = "~/ramaworkshop/06-todo-app/create-user/main.go"
	for _, c := range []struct {
		text string
		w    int
		want string
	}{
		{path, 34, "~/ramaworkshop/06-todo-app/|create-user/main.go"},
		{"deploy --source 09-your-own/polls", 26, "deploy --source|09-your-own/polls"},
		{"a well-known name", 7, "a|well-kn|own|name"},
	} {
		for _, s := range []string{c.text, look.code.Render(c.text)} {
			if got := ansi.Strip(strings.Join(wrap(s, c.w), "|")); got != c.want {
				t.Errorf("%q in %d cells: %s, want %s", s, c.w, got, c.want)
			}
		}
		m := markdown{}
		if got := ansi.Strip(strings.Join(m.Render("`"+c.text+"`", max(10, c.w)), "|")); c.w > 10 && got != c.want {
			t.Errorf("as Markdown: %s, want %s", got, c.want)
		}
	}
}

// Only what is too wide is scrolled sideways; the text around it stays.
func TestTextStaysInPlace(t *testing.T) {
	s := scroll{left: 4}
	got := s.text([]string{"some text", "", "a picture ", "that is too wide for it", "", "more text"}, 10, 6)
	want := []string{"some text", "", "cture ", " is too w›", "", "more text"}
	for i := range want {
		if ansi.Strip(got[i]) != want[i] {
			t.Errorf("line %d: %q, want %q", i, ansi.Strip(got[i]), want[i])
		}
	}
	if s.past != 9 {
		t.Errorf("%d cells are behind the edge, want 9", s.past)
	}
	s.top = 3
	if got := s.text([]string{"some text", "", "a picture ", "that is too wide for it", "", "more text"}, 10, 2); len(got) != 2 ||
		ansi.Strip(got[0]) != " is too w›" && ansi.Strip(got[1]) != "" {
		t.Errorf("scrolled down: %q", got)
	}
}
