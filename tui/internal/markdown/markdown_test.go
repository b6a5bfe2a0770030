package markdown

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestMarkdown checks that code and diagrams keep their line breaks, lists have hanging indents, and no text is lost.
func TestMarkdown(t *testing.T) {
	text := "# Title\n\nSome *text* with `code` in it, long enough to be wrapped here.\n\n" +
		"- an item that is long enough to be wrapped\n- another\n\n2. second\n\n   more of it\n\n" +
		"The answer is\n42. No list, as it is\n\n```text\n ┌" + strings.Repeat("─", 60) + "┐\n```\n\nend"
	m := Renderer{Backticks: true}
	got := tuitest.PlainLines(m.Render(text, 30))
	want := `Title

Some text with ` + "`code`" + ` in it,
long enough to be wrapped
here.

• an item that is long
  enough to be wrapped
• another

2. second

   more of it

The answer is 42. No list, as
it is

   ┌` + strings.Repeat("─", 60) + `┐

end`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestProse checks that escapes and HTML-like text are shown literally, and a block quote keeps its left border.
func TestProse(t *testing.T) {
	text := "## A `*k1` of *some* **size**\n\n\\*no star\\* &lt;b&gt; and <b>tag</b>, 3 < 4, [the page](https://x.org/a)\n\n" +
		"> a quote that is long enough to be wrapped\n>\n> 3. third\n> 4. fourth\n\n" +
		"| here | there |\n|---|---|\n| `a \\| b` | long enough to be wrapped |\n\n    <i> code\n"
	m := Renderer{Backticks: true}
	got := tuitest.PlainLines(m.Render(text, 30))
	want := `A ` + "`*k1`" + ` of some size

*no star* <b> and <b>tag</b>,
3 < 4, the page
https://x.org/a

│ a quote that is long enough
│ to be wrapped
│
│ 3. third
│ 4. fourth

 here    │ there
─────────┼────────────────────
 ` + "`a | b`" + ` │ long enough to be
         │ wrapped

  <i> code`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestWrapKeepsWords checks that paths wrap after a slash, and hyphenated words are not split, regardless of styles.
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
		for _, s := range []string{c.text, draw.Code.Render(c.text)} {
			if got := ansi.Strip(strings.Join(draw.Wrap(s, c.w), "|")); got != c.want {
				t.Errorf("%q in %d cells: %s, want %s", s, c.w, got, c.want)
			}
		}
		m := Renderer{}
		if got := ansi.Strip(strings.Join(m.Render("`"+c.text+"`", max(10, c.w)), "|")); c.w > 10 && got != c.want {
			t.Errorf("as Markdown: %s, want %s", got, c.want)
		}
	}
}

func TestUnicodeSpacesAreShown(t *testing.T) {
	m := Renderer{Backticks: true}
	got := tuitest.PlainLines(m.Render("a\u00a0b&nbsp;c\u202fd&thinsp;e `f\u00a0g`\n\n```go\nh\u00a0i\n```", 40))
	if want := "a b c d e `f g`\n\n  h i"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A diagram that is as wide as the text fits in every kind of block.
func TestWidestDiagramsFit(t *testing.T) {
	rule := func(n int) string { return strings.Repeat("─", draw.ProseWidth-n) }
	for _, text := range []string{"    " + rule(0), "<p>" + rule(3), "> ```\n> " + rule(2) + "\n> ```", "~~~\n" + rule(0)} {
		if wide := OverwideLines(text); len(wide) > 0 {
			t.Errorf("%q is too wide", wide)
		}
		if len(OverwideLines(strings.Replace(text, "─", "──", 1))) != 1 {
			t.Errorf("%q still fits with one more column", text)
		}
	}
}
