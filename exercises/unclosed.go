package exercises

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

const commentStart, commentEnd = "<!--", "-->"

// checkComments reports each comment that lacks its end.
func (p *proofreader) checkComments(t courseText, comments [][]int) {
	for _, at := range comments {
		if inner := innerComment(t.text[at[0]:at[1]]); inner > 0 {
			p.addProblem(t, at[0], "unclosed comment: it hides all text up to the end of the comment at %s; add --> "+
				"where it should end, or remove the second <!-- if both should be hidden", t.position(at[0]+inner))
		}
	}
	if at := strings.Index(lessons.MaskCode(blankRanges(t.text, comments)), commentStart); at >= 0 {
		p.addProblem(t, at, "unclosed comment: add --> where it should end, or put <!-- in backticks to show it")
	}
}

// innerComment returns the offset of a second comment to which the end of a comment belongs, or 0. It finds the
// <!-- sample: a --> on a comment's last line. It ignores a quoted `<!--`, and a comment that ends with --> or
// <!-- --> on a line of its own, which is how an author hides a whole sample.
func innerComment(comment string) int {
	inner := strings.LastIndex(comment, commentStart)
	startsOnLaterLine := strings.Contains(comment[:inner], "\n")
	if !startsOnLaterLine || !unicode.IsSpace(rune(comment[inner-1])) {
		return 0
	}
	body := strings.TrimSuffix(comment[inner+len(commentStart):], commentEnd)
	if lastLine := body[strings.LastIndex(body, "\n")+1:]; strings.TrimSpace(lastLine) == "" {
		return 0
	}
	return inner
}

// checkFences reports the first code block that lacks its closing fence, and so turns the following text into code.
// Later blocks may be broken only by that one.
func (p *proofreader) checkFences(t courseText) {
	lines := strings.Split(t.text+"\n", "\n") // every block is followed by a line
	for _, block := range fencedBlocks(lessons.Parse(t.text).Blocks) {
		start := min(block.Pos(), len(t.text))
		first := strings.Count(t.text[:start], "\n")
		after := first + 1 + block.Lines().Len()
		opening, closing := parseFence(lines[first]), parseFence(lines[after])
		message := "unclosed code block: add " + opening.marks + " after its last line"
		switch {
		case !closing.matches(opening) || closing.info != "" || !closing.startsLine:
			p.addProblem(t, start, "%s", message)
			return
		case containsNextBlock(opening, lines[first+1:after], closing):
			p.addProblem(t, start, "%s, or use longer fences if it quotes a fence", message)
			return
		}
	}
}

// fencedBlocks returns the fenced code blocks among some blocks, including those in lists and quotations.
func fencedBlocks(blocks []ast.Node) (found []ast.Node) {
	for _, block := range blocks {
		// Ignore the error, because the callback never fails.
		_ = ast.Walk(block, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
			if entering && n.Kind() == ast.KindFencedCodeBlock {
				found = append(found, n)
			}
			return ast.WalkContinue, nil
		})
	}
	return found
}

// containsNextBlock reports whether the closing fence of a block belongs to an opening fence among its lines. The first
// paragraph of a block of text or Markdown may quote such a fence, but Go code may not.
func containsNextBlock(opening fence, lines []string, closing fence) bool {
	mayQuote := slices.Contains([]string{"", "text", "md", "markdown"}, opening.info)
	for _, line := range lines {
		if strings.Trim(line, "> \t\r") == "" {
			mayQuote = false
		}
		inner := parseFence(line)
		opensBlock := inner.startsLine && inner.info != "" && inner.matches(opening)
		if opensBlock && inner.column == closing.column && !mayQuote {
			return true
		}
	}
	return false
}

// fence is the first run of three or more backticks or tildes in a line. It is the zero value if there is none.
type fence struct {
	marks, info string // such as "```" and "go"
	column      int
	startsLine  bool // only indentation and the > of quotations precede it
}

var fenceInLine = regexp.MustCompile("^(.*?)(```+|~~~+)(.*)")

func parseFence(line string) fence {
	m := fenceInLine.FindStringSubmatch(line)
	if m == nil {
		return fence{}
	}
	before, marks, info := m[1], m[2], strings.TrimSpace(m[3])
	return fence{marks: marks, info: info, column: len(before), startsLine: strings.Trim(before, "> \t") == ""}
}

// matches reports whether f has the same marks as an opening fence, and at least as many.
func (f fence) matches(opening fence) bool { return strings.HasPrefix(f.marks, opening.marks) }
