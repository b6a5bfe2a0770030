package lessons

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/yuin/goldmark/ast"
)

// ErrorChoice is the text of a choice that stands for any failure of the sample's last input.
const ErrorChoice = "an error"

var (
	// literalValue matches a value as the prompt prints it, such as nil, -2.5, "a", [1 2] or #{"a"}.
	literalValue = regexp.MustCompile(`^(nil|true|false|-?\d+(\.\d+)?|"[^"]*"|\[.*\]|#?\{.*\})$`)
	// programText matches code that is part of a program, such as HashBy("k"), ops.Inc, AllAfter or *name. It rejects
	// printed text, such as "sent 2".
	programText = regexp.MustCompile(`^(\*|\$\$|[\w.]+\(|(\w+\.)?[A-Z]\w*$)`)
	// valueToken splits a value so that spacing and commas do not matter, except in strings.
	valueToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[\pL\pN_.-]+|[^\s,]`)
)

// isValue reports whether a choice states an output, as opposed to describing something or quoting a program.
func (c Choice) isValue() bool {
	paragraph, words := c.Text.Blocks[0], c.Text.Words()
	isCode := paragraph.ChildCount() == 1 && paragraph.FirstChild().Kind() == ast.KindCodeSpan
	return words == ErrorChoice || literalValue.MatchString(words) || isCode && !programText.MatchString(words)
}

// CheckKey compares the choices with the output of the question's sample. failed is set if that output is an error.
func (q *Question) CheckKey(output string, failed bool) error {
	tokens := valueToken.FindAllString(output, -1)
	for i, c := range q.Choices {
		words := c.Text.Words()
		matches := slices.Equal(valueToken.FindAllString(words, -1), tokens) || failed && words == ErrorChoice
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
