package lessons

import (
	"errors"
	"html"
	"regexp"
	"strings"
	"sync"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	gmtext "github.com/yuin/goldmark/text"
)

// Document is a Markdown file of a course.
type Document struct {
	Title string
	// Text is the document's Markdown without HTML comments. It starts with the title as a heading.
	Text     string
	comments []string
	// samples are the sample markers, in order.
	samples []sampleMarker
	source  string
}

var (
	markdownParser = sync.OnceValue(goldmark.DefaultParser)
	htmlComment    = regexp.MustCompile(`(?s)<!--.*?-->`)
	titleLine      = regexp.MustCompile(`^#[\t\p{Zs}]+(.+?)(?:[\t\p{Zs}]+#+)?$`)
)

// ParseDocument separates a Markdown file's title, text and comments. If the file has no title, it still returns the
// text and the comments, together with an error.
func ParseDocument(text string) (Document, error) {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	d := Document{source: text}
	kept, from := "", 0
	for _, span := range Comments(text) {
		d.comments = append(d.comments, text[span[0]+len("<!--"):span[1]-len("-->")])
		kept += text[from:span[0]]
		before, after := strings.TrimRight(kept, " \t"), strings.TrimLeft(text[span[1]:], " \t")
		startsLine, endsLine := before == "" || strings.HasSuffix(before, "\n"), after == "" || after[0] == '\n'
		switch {
		case startsLine && endsLine:
			kept, after = before, strings.TrimPrefix(after, "\n")
			if strings.HasSuffix(kept, "\n\n") {
				after = strings.TrimPrefix(after, "\n")
			}
		case endsLine:
			kept = before
		// In "one<!-- x --> two", keep the space after the comment. Otherwise the result would be "onetwo".
		case !startsLine && before == kept:
			after = text[span[1]:]
		}
		from = len(text) - len(after)
		if name, ok := strings.CutPrefix(strings.TrimSpace(d.comments[len(d.comments)-1]), "sample:"); ok {
			d.samples = append(d.samples, sampleMarker{
				name: strings.TrimSpace(name), line: 1 + strings.Count(text[:span[0]], "\n"),
				textLine: strings.Count(strings.TrimLeftFunc(kept, unicode.IsSpace), "\n"),
			})
		}
	}
	d.Text = strings.TrimSpace(kept + text[from:])
	first, _, _ := strings.Cut(d.Text, "\n")
	m := titleLine.FindStringSubmatch(strings.TrimSpace(first))
	if m == nil {
		return d, errors.New(`the first line must be the title, as in "# Title"`)
	}
	d.Title, d.Text = html.UnescapeString(m[1]), "# "+m[1]+d.Text[len(first):]
	return d, nil
}

// Directive returns the values listed in all comments with the given name. For example, the comment <!-- name: a, b -->
// contributes "a" and "b".
func (d Document) Directive(name string) []string {
	var values []string
	for _, c := range d.comments {
		key, list, _ := strings.Cut(c, ":")
		if strings.TrimSpace(key) != name {
			continue
		}
		for v := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == '\n' }) {
			if v = strings.TrimSpace(v); v != "" {
				values = append(values, v)
			}
		}
	}
	return values
}

// Comments returns the start and end offsets of the HTML comments in a Markdown text.
func Comments(text string) [][]int {
	found := htmlComment.FindAllStringIndex(text, -1)
	if OutsideCode(text, found) {
		return found
	}
	return htmlComment.FindAllStringIndex(MaskCode(text), -1)
}

// OutsideCode reports whether all spans of a Markdown text are certainly outside code, so that the slow MaskCode is not
// needed. A heading or comment at the start of a line ends every kind of code except a fenced block.
func OutsideCode(text string, spans [][]int) bool {
	for _, s := range spans {
		before, span := text[:s[0]], text[s[0]:s[1]]
		startsBlock := strings.HasPrefix(span, "## ") || strings.HasPrefix(span, "<!--")
		if !startsBlock || before != "" && !strings.HasSuffix(before, "\n") || strings.Contains(span, "\n") ||
			!fencesAreClosed(before) {
			return false
		}
	}
	return true
}

// fencesAreClosed reports whether a Markdown text certainly ends outside a fenced block. It returns false for any fence
// other than three backticks at the start of a line, and for HTML, which can contain such a line.
func fencesAreClosed(text string) bool {
	open := false
	for line := range strings.Lines(text) {
		info, isFence := strings.CutPrefix(line, "```")
		switch {
		case isFence && (info == "\n" || !open && !strings.Contains(info, "`")):
			open = !open
		case strings.Contains(line, "```") || strings.Contains(line, "~~~"):
			return false
		case open || strings.HasPrefix(line, "<!--") && strings.HasSuffix(line, "-->\n"):
		case strings.HasPrefix(strings.TrimSpace(line), "<"):
			return false
		}
	}
	return !open
}

// MaskCode overwrites the code blocks, code spans and escaped angle brackets of a Markdown text with "x". A search for
// markup then cannot match inside them. Offsets and line breaks are unchanged.
func MaskCode(text string) string {
	masked := []byte(strings.ReplaceAll(text, `\<`, "xx"))
	mask := func(s gmtext.Segment) {
		for i := s.Start; i < s.Stop; i++ {
			if masked[i] != '\n' {
				masked[i] = 'x'
			}
		}
	}
	root := markdownParser().Parse(gmtext.NewReader([]byte(text)))
	// Ignore the error, because the callback never fails.
	_ = ast.Walk(root, func(n ast.Node, _ bool) (ast.WalkStatus, error) {
		switch n := n.(type) {
		case *ast.FencedCodeBlock, *ast.CodeBlock:
			for i := range n.Lines().Len() {
				mask(n.Lines().At(i))
			}
		case *ast.Text:
			if n.Parent().Kind() == ast.KindCodeSpan {
				mask(n.Segment)
			}
		}
		return ast.WalkContinue, nil
	})
	return string(masked)
}
