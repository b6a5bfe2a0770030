package lessons

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"
	gmtext "github.com/yuin/goldmark/text"
)

// Document is a Markdown file of a course.
type Document struct {
	// Title is plain text on one line. It must be escaped before it is used in Markdown.
	Title string
	// Text is the document's Markdown without HTML comments. It starts with the title as a heading.
	Text     string
	comments []string
	markers  []marker
	source   string
}

// marker is a comment that gives a role to the block after it, such as <!-- sample: hop -->.
type marker struct {
	kind, name string
	// line counts from 1 in the file. offset is the position in Document.Text at which the comment was removed.
	line, offset int
}

// The kinds of marker.
const (
	sampleMarker   = "sample"
	questionMarker = "question"
	stepsMarker    = "prompt-steps"
)

var (
	htmlComment = regexp.MustCompile(`(?s)<!--.*?-->`)
	titleLine   = regexp.MustCompile(`^#[\t\p{Zs}]+(.+?)(?:[\t\p{Zs}]+#+)?$`)
)

// ParseDocument separates a Markdown file's title, text and comments. If the file has no title, it still returns the
// text and the comments, together with an error.
func ParseDocument(text string) (Document, error) {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	d := Document{source: text}
	var kept []byte
	from, line, counted := 0, 1, 0
	for _, span := range Comments(text) {
		comment := text[span[0]+len("<!--") : span[1]-len("-->")]
		d.comments = append(d.comments, comment)
		kind, name, hasName := strings.Cut(strings.TrimSpace(comment), ":")
		name = strings.TrimSpace(name)
		isMarker := hasName && kind == sampleMarker || kind == questionMarker || kind == stepsMarker
		kept = append(kept, text[from:span[0]]...)
		before, after := bytes.TrimRight(kept, " \t"), strings.TrimLeft(text[span[1]:], " \t")
		startsLine, endsLine := len(before) == 0 || before[len(before)-1] == '\n', after == "" || after[0] == '\n'
		switch {
		case startsLine && endsLine:
			kept, after = before, strings.TrimPrefix(after, "\n")
			if bytes.HasSuffix(kept, []byte("\n\n")) {
				after = strings.TrimPrefix(after, "\n")
			} else if isMarker && (kind != questionMarker || questionID.MatchString(name)) {
				// The marked block must not become part of the previous one.
				kept = append(kept, '\n')
			}
		case endsLine:
			kept = before
		// In "one<!-- x --> two", keep the space after the comment. Otherwise the result would be "onetwo".
		case !startsLine && len(before) == len(kept):
			after = text[span[1]:]
		}
		from = len(text) - len(after)
		if isMarker {
			line, counted = line+strings.Count(text[counted:span[0]], "\n"), span[0]
			d.markers = append(d.markers, marker{kind, name, line, len(kept)})
		}
	}
	d.Text = strings.TrimRightFunc(string(kept)+text[from:], unicode.IsSpace)
	size := len(d.Text)
	err := d.findTitle()
	for i, m := range d.markers { // findTitle may have shortened the start of the text
		d.markers[i].offset = max(0, min(m.offset, size)-size+len(d.Text))
	}
	return d, err
}

// findTitle sets the title, and removes any white space and closing marks around its heading.
func (d *Document) findTitle() error {
	d.Text = strings.TrimSpace(d.Text)
	first, _, _ := strings.Cut(d.Text, "\n")
	m := titleLine.FindStringSubmatch(strings.TrimSpace(first))
	if m != nil {
		d.Text = "# " + m[1] + d.Text[len(first):]
		d.Title = readTitle(m[1], d.Text)
	}
	if d.Title == "" {
		return errors.New(`the first line must be the title, as in "# Title"`)
	}
	return nil
}

// readTitle returns the text of a document's first heading. Every command reads all titles, so it parses only a title
// that may have markup, and the rest of the document only if the title may refer to a link definition.
func readTitle(markdown, document string) string {
	if !strings.ContainsAny(markdown, "\\&*_`<[#") {
		return titleText(markdown)
	}
	if !strings.Contains(markdown, "[") || !strings.Contains(document, "]:") {
		document = "# " + markdown
	}
	doc := Parse(document)
	return doc.Of(doc.Blocks[0]).AsTitle()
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
	checked := 0 // no fenced block is open at this offset
	for _, s := range spans {
		before, span := text[checked:s[0]], text[s[0]:s[1]]
		startsBlock := strings.HasPrefix(span, "## ") || strings.HasPrefix(span, "<!--")
		if !startsBlock || before != "" && !strings.HasSuffix(before, "\n") || strings.Contains(span, "\n") ||
			!fencesAreClosed(before) {
			return false
		}
		checked = s[0]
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
