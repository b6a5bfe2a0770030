package lessons_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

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
