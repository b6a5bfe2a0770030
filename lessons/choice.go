package lessons

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"
)

// Choice is a possible answer, with the reason why it is right or wrong. Its Text is a paragraph, code blocks and
// tables, or a paragraph followed by those.
type Choice struct{ Text, Reason Fragment }

var checkBox = regexp.MustCompile(`^\[[ xX]\](?:[ \t]+|\n|$)`)

// boxOf returns the check box with which a list item starts, including the space after it, or "".
func boxOf(item Fragment) string {
	switch {
	case len(item.Blocks) == 0:
	case IsParagraph(item.Blocks[0]):
		return string(checkBox.Find(item.Blocks[0].Lines().Value(item.Source)))
	case item.Blocks[0].Kind() == extast.KindTable: // the box has become part of its first cell
		return string(checkBox.Find(item.Source[item.Blocks[0].Pos():]))
	}
	return ""
}

// afterBox returns the Markdown of an item's first paragraph, without the check box.
func afterBox(item Fragment) string {
	return strings.TrimSpace(string(item.Blocks[0].Lines().Value(item.Source))[len(boxOf(item)):])
}

// newChoice splits a list item into a choice and its reason. A code block or a table belongs to the choice unless an
// empty line precedes it. Even then, it does if the check box stands alone, or if its paragraph ends with a colon.
func newChoice(item Fragment, letter string) (Choice, error) {
	if boxOf(item) == "" {
		return Choice{}, fmt.Errorf("has no [ ] or [x] at the start of choice %s; add one", letter)
	}
	if !IsParagraph(item.Blocks[0]) || slices.ContainsFunc(Parse(afterBox(item)).Blocks, isCodeOrTable) {
		return Choice{}, fmt.Errorf("has a table or a code block beside the check box of choice %s; "+
			"start it on the next line", letter)
	}
	text, n := afterBox(item), 1
	for ; n < len(item.Blocks) && isCodeOrTable(item.Blocks[n]); n++ {
		isIntroduced := n == 1 && (text == "" || strings.HasSuffix(item.Of(item.Blocks[0]).Words(), ":"))
		if !isIntroduced && followsEmptyLine(item.Source, item.Blocks[n]) {
			break
		}
	}
	switch {
	case text == "" && n == 1:
		return Choice{}, fmt.Errorf("has no text in choice %s; write it after the check box", letter)
	case n == len(item.Blocks):
		return Choice{}, fmt.Errorf("has no reason for choice %s; add an indented paragraph below it, "+
			"after an empty line", letter)
	}
	return Choice{item.Of(item.Blocks[:n:n]...), item.Of(item.Blocks[n:]...)}, nil
}

func isCodeOrTable(n ast.Node) bool {
	return n.Kind() == ast.KindFencedCodeBlock || n.Kind() == ast.KindCodeBlock || n.Kind() == extast.KindTable
}

// followsEmptyLine replaces goldmark's HasBlankPreviousLines, which is never set for a table.
func followsEmptyLine(source []byte, block ast.Node) bool {
	before := source[:block.Pos()]
	return bytes.Count(before[len(bytes.TrimRight(before, " \t\n")):], []byte("\n")) > 1
}

// spelling returns a text that is the same for choices that are written alike. The choice must still have its box.
func (c Choice) spelling() string {
	return afterBox(c.Text) + "\n" + c.Text.Of(c.Text.Blocks[1:]...).Words()
}

// removeBox removes the check box from the document, and its paragraph from the choice if nothing else is in it.
func (c *Choice) removeBox() {
	if afterBox(c.Text) == "" {
		c.Text.Blocks = c.Text.Blocks[1:]
	} else {
		removeStart(c.Text.Blocks[0], len(boxOf(c.Text)))
	}
}

// removeStart removes the first n bytes of a paragraph.
func removeStart(paragraph ast.Node, n int) {
	end := paragraph.Pos() + n
	for first := paragraph.FirstChild(); first != nil && first.Pos() < end; first = paragraph.FirstChild() {
		if text, ok := first.(*ast.Text); ok && text.Segment.Stop > end {
			text.Segment.Start = end
			return
		}
		paragraph.RemoveChild(paragraph, first)
	}
}
