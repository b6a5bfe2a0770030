package lessons_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func TestTitleIsReadAsOnThePage(t *testing.T) {
	for in, want := range map[string]string{
		`The \*words depot`:            "The *words depot",
		"The *words depot":             "The *words depot",
		"Login&register":               "Login&register",
		`\&lt; &amp;lt; &eacute;`:      "&lt; &lt; é",
		"`*a` and **b** _c_":           "*a and b c",
		"Map<K> <https://example.org>": "Map<K> https://example.org",
		"A # #":                        "A",
		"a\x1b[2Jb\u009b\u202ec\a":     "a[2Jbc",
		"a&#27;b&#10;c&#9; d\re":       "ab c d e",
		"a\tb\xff":                     "a b\ufffd",
		"[a][r] [b]\n\n[r]: to":        "a [b]",
		"\x1b":                         "",
	} {
		d, err := lessons.ParseDocument("# " + in)
		page := lessons.Parse(d.Text)
		onPage := page.Of(page.Blocks[0]).AsTitle()
		if d.Title != want || onPage != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, and %q on the page, with the error %v; want %q", in, d.Title, onPage, err, want)
		}
	}
}

func TestParseDocument(t *testing.T) {
	const code = "# T\n\n`<!--` a `-->` \\<!-- b -->\n\n```html\n<!-- exercises: c -->\n```\n\n    <!-- d -->"
	for _, c := range []struct{ in, title, text, exercises string }{
		{"<!-- license -->\n\n# T  \n\na", "T", "# T\n\na", ""},
		{"#\u00a0Q &amp; A ##\r\na", "Q & A", "# Q &amp; A\na", ""},
		{"# C# <!-- draft -->", "C#", "# C#", ""},
		{"# T\n\na <!-- x --> b<!-- y --> c\n<!-- z -->\nd", "T", "# T\n\na b c\nd", ""},
		{"# T\n\n<!--\nanswer\n\n```go\nx\n```\n-->\n\na", "T", "# T\n\na", ""},
		{"# T\n\n<!--exercises:\u00a0a,\n  b --> \n\nc\n\n<!-- exercises: d -->", "T", "# T\n\nc", "a b d"},
		{code, "T", code, ""},
	} {
		d, err := lessons.ParseDocument(c.in)
		exercises := strings.Join(d.Directive("exercises"), " ")
		if err != nil || d.Title != c.title || d.Text != c.text || exercises != c.exercises {
			t.Errorf("%q: title %q, text %q, exercises %q, error %v", c.in, d.Title, d.Text, exercises, err)
		}
	}
}
