package exercises

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// checkUnclosed returns the problems with the comments and code blocks of a text.
func checkUnclosed(text string) string {
	var p proofreader
	comments := lessons.Comments(text)
	p.checkComments(courseText{"a.md", text}, comments)
	p.checkFences(courseText{"a.md", blankRanges(text, comments)})
	return strings.Join(p.problems, "\n")
}

func TestUnclosed(t *testing.T) {
	const block, quoting = "```go\nx := 1\n```\n\n", "```text\n```go\n```sh\n```\n\n"
	const step = "1. Run it:\n\n   ```sh\n   go run .\n   ```\n\n"
	const quotingStep = "1. Type:\n\n   ```text\n   ```go\n   ```\n\n"
	const quotingItem = "- ````md\n  ```go\n  x\n  ```\n  ````\n"
	const fenceAt1, commentAt1 = "a.md:1: unclosed code block", "a.md:1: unclosed comment"
	for text, want := range map[string]string{
		block:                                   "",
		block + step + step:                     "",
		block + quotingStep:                     "",
		block + quotingItem:                     "",
		quoting:                                 "",
		"```\n```":                              "",
		"```go\n\n\n```\n":                      "",
		"````md\n```go\n````\n":                 "",
		"````md\nText.\n\n" + block + "````\n":  "",
		"~~~\n```\n ~~~\n":                      "",
		" ~~~go\nx\n~~~\n":                      "",
		"```text\n1. Step\n\n   ```go\n```":     "",
		"- ```go\n  x\n  ```\n":                 "",
		"-\t```go\n\tx\n\n\t```\n":              "",
		"> ```go\n> x\n>\n> ```\n":              "",
		"```text\n```go\n````go\n```\n":         "",
		"```\n```go\n~~~go\n```sh\n```\n":       "",
		"```go\n// ```go starts a block\n```\n": "",
		"Write ` ```go ` or `~~~`.\n":           "",
		"- Write ```` ``` ````.\n":              "",
		"Text.\n\n    ```go\n":                  "",
		"<!--\n```go\n-->\n":                    "",

		"```go\nx\n":                               fenceAt1 + ": add ``` ",
		"```":                                      fenceAt1,
		"```go\nx\n\n" + block + block:             fenceAt1,
		"```go\nx\n\n```go\ny\n\n" + block:         fenceAt1,
		"```go\nx\n" + block:                       fenceAt1,
		"```text\nout\n\n" + block:                 fenceAt1 + ": add ``` after its last line, or use longer fences",
		block + "```go\nx\n\n" + block:             "a.md:5: unclosed code block",
		quoting + "Text.\n\n```go\nx\n":            "a.md:8: unclosed code block",
		"```go\nx\n\n" + step:                      fenceAt1,
		quotingStep + "```go\nx\n":                 "a.md:7: unclosed code block",
		"````\n```\n":                              fenceAt1 + ": add ```` ",
		"Text.\n\n~~~go\nx\n":                      "a.md:3: unclosed code block: add ~~~ ",
		"1. Run:\n\n   ```sh\n   go\n\n   Text.\n": "a.md:3: unclosed code block",
		"- ```go\n  x\n- ```\n  y\n  ```\n":        fenceAt1,
		"> ```go\n> x\n\nText.\n":                  fenceAt1,

		"<!-- A note\n\nin two parts. -->\n<!-- sample: a -->\n" + block: "",
		"<!-- Not ready:\n\n<!-- sample: a\n" + block + "-->\n":          "",
		"<!-- Not ready:\n\nText.\n<!-- -->\n":                           "",
		"<!-- <!-- sample: a -->\n":                                      "",
		"<!-- A note:\nuse `<!-- sample: a` here. -->\n":                 "",
		"````text\n<!-- one\n\n<!-- sample: a -->\n" + block + "````\n":  "",
		"A comment starts with `<!--`, or \\<!--.\n\n<!-- note -->\n":    "",
		"- Write `<!--`.\n- Then:\n\n  ```html\n  <!--\n  ```\n":         "",
		"Text.\n\n    <!-- indented code\n":                              "",

		"<!-- A note\n\n## Next\n\n<!-- question: a -->\n": commentAt1 + ": it hides all text up to the end of the " +
			"comment at a.md:5",
		"Text.\n\n<!-- Not ready:\n\n<!-- exercises: a -->": "a.md:3: unclosed comment",
		"<!-- A note\n<!-- sample: a -->\n" + block:         commentAt1,
		"One <!-- note\n\nTwo <!-- other\nnote -->\n":       commentAt1,
		"<!-- sample: a\n" + block:                          commentAt1 + ": add --> ",
		"<!-- a -->\n\n- Item <!-- note ->\n":               "a.md:3: unclosed comment: add --> ",
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			got := checkUnclosed(strings.ReplaceAll(text, "\n", newline))
			if !strings.HasPrefix(got, want) || (got == "") != (want == "") || strings.Contains(got, "\n") {
				t.Errorf("%q with %q has the problems %q; want one that starts with %q", text, newline, got, want)
			}
		}
	}
}
