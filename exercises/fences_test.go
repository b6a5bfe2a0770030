package exercises

import (
	"strings"
	"testing"
)

func TestUnclosedFences(t *testing.T) {
	for text, unclosed := range map[string]bool{
		"```go\nx\n```\n":                 false,
		"````md\n```go\n````\n":           false,
		"~~~\n```\n ~~~\n":                false,
		"```text\n1. Step\n   ```go\n```": false,
		"- ```go\n  x\n  ```\n":           false,
		"```go\nx\n":                      true,
		"````\n```\n":                     true,
		"```go\nx\n\n```go\ny\n```\n":     true,
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			var p proofreader
			p.checkFences(courseText{"a.md", strings.ReplaceAll(text, "\n", newline)})
			if (len(p.problems) > 0) != unclosed {
				t.Errorf("%q has the problems %q", text, p.problems)
			}
		}
	}
}
