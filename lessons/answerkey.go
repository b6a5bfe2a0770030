package lessons

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
)

var (
	// literalValue matches a value as the prompt prints it, such as nil, -2.5, "a", [1 2] or #{"a"}.
	literalValue = regexp.MustCompile(`^(nil|true|false|-?\d+(\.\d+)?|"[^"]*"|\[.*\]|#?\{.*\})$`)
	// programText matches code that is part of a program, such as HashBy("k"), ops.Inc, AllAfter or *name. It rejects
	// printed text, such as "sent 2".
	programText = regexp.MustCompile(`^(\*|\$\$|[\pL\pM\pN_.]+\(|([\pL\pM\pN_]+\.)?\p{Lu}[\pL\pM\pN_]*$)`)
	// valueToken splits a value so that spacing and commas do not matter, except in strings.
	valueToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[\pL\pM\pN_.-]+|[^\s,]`)
)

// words returns the text of a choice, without a final period.
func (c Choice) words() string { return strings.TrimSuffix(c.Text.Words(), ".") }

// IsError reports whether a choice is "an error", which stands for any failure of the sample's last input.
func (c Choice) IsError() bool { return strings.EqualFold(c.words(), "an error") }

// isValue reports whether a choice states an output, as opposed to describing something or quoting a program.
func (c Choice) isValue() bool {
	first, words := c.Text.Blocks[0].FirstChild(), c.words()
	isCode := first != nil && first.Kind() == ast.KindCodeSpan &&
		strings.TrimSuffix(c.Text.Of(first).Words(), ".") == words
	return c.IsError() || literalValue.MatchString(words) || isCode && !programText.MatchString(words)
}

// CheckKey compares the choices with the output of the question's sample. failed is set if that output is an error.
func (q *Question) CheckKey(output string, failed bool) error {
	tokens := valueToken.FindAllString(strings.TrimSuffix(output, "."), -1)
	output = cmp.Or(output, "no output")
	for i, c := range q.Choices {
		words := c.words()
		matches := slices.Equal(valueToken.FindAllString(words, -1), tokens) || failed && c.IsError()
		switch {
		case matches && i != q.Right:
			return fmt.Errorf("%s: question %q: its sample gives %s, which is choice %s, but choice %s is marked as right",
				q.At, q.ID, output, Letter(i), Letter(q.Right))
		case !matches && i == q.Right && c.isValue():
			return fmt.Errorf("%s: question %q: its sample gives %s, but the marked choice is %s; correct the key or the "+
				"sample, or add words to a choice that is not an output", q.At, q.ID, output, words)
		}
	}
	return nil
}
