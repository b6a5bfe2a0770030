package draw

import (
	"go/scanner"
	"go/token"
	"iter"
	"regexp"
	"strings"

	"charm.land/lipgloss/v2"
)

// depotInCode is where a program names a depot, which has the sign of variables.
var depotInCode = regexp.MustCompile(`(?:Depot|Source|DepotAppend)\("(\*[^"\s]+)"`)

// wordStyles has the style of each kind of word that GoWords reports.
var wordStyles = map[string]lipgloss.Style{
	"operation": operationStyle, "partitioner": partitionerStyle, "depot": depotStyle, "variable": variableStyle,
	"pstate": pstateStyle, "comment": commentStyle, "keyword": keywordStyle, "literal": literalStyle,
}

// HighlightGo returns the lines of Go source with syntax highlighting, which includes the names of the DSL. The source
// may be a fragment.
func HighlightGo(src string) []string {
	var out strings.Builder
	for kind, text := range GoWords(Sanitize(src)) {
		if kind != "" {
			text = styleLines(wordStyles[kind], text)
		}
		out.WriteString(text)
	}
	return strings.Split(out.String(), "\n")
}

// GoWords splits Go source into the words that are highlighted and the text between them. It yields each piece with its
// kind, which is a key of wordStyles or "".
func GoWords(src string) iter.Seq2[string, string] {
	return func(yield func(kind, text string) bool) {
		w := words{depots: map[string]bool{}}
		if strings.Contains(src, "Depot") || strings.Contains(src, "Source") { // the search is slow
			for _, m := range depotInCode.FindAllStringSubmatch(src, -1) {
				w.depots[m[1]] = true
			}
		}
		var s scanner.Scanner
		fset := token.NewFileSet()
		file := fset.AddFile("", fset.Base(), len(src))
		s.Init(file, []byte(src), func(token.Position, string) {}, scanner.ScanComments)
		done := 0
		for pos, tok, lit := s.Scan(); tok != token.EOF; pos, tok, lit = s.Scan() {
			kind, from := w.kind(tok, lit), file.Offset(pos)
			to := from + len(lit)
			if kind == "" || from < done || to > len(src) || src[from:to] != lit {
				continue
			}
			if !yield("", src[done:from]) || !yield(kind, lit) {
				return
			}
			done = to
		}
		yield("", src[done:])
	}
}

// words tells the words of Go apart.
type words struct {
	depots map[string]bool
	before string // the word before, and the one before that
	sooner string
}

// kind classifies a word of Go. Names of the DSL are texts, told apart by their signs; its partitioners are told by
// their names, its operations by their packages.
func (w *words) kind(tok token.Token, lit string) string {
	operation := w.before == "." && (w.sooner == "ops" || w.sooner == "aggs")
	w.sooner, w.before = w.before, lit
	if tok == token.PERIOD {
		w.before = "."
	}
	name := tok == token.STRING && len(lit) > 3 && !strings.ContainsAny(lit, " \n")
	switch {
	case tok == token.IDENT && operation:
		return "operation"
	case tok == token.IDENT && partitions(lit):
		return "partitioner"
	case name && w.depots[lit[1:len(lit)-1]]:
		return "depot"
	case name && lit[1] == '*':
		return "variable"
	case name && strings.HasPrefix(lit[1:], "$$"):
		return "pstate"
	case name && lit[1] == '%':
		return "operation"
	case tok == token.COMMENT:
		return "comment"
	case tok.IsKeyword():
		return "keyword"
	case tok == token.STRING || tok == token.CHAR || tok == token.INT || tok == token.FLOAT:
		return "literal"
	}
	return ""
}

// partitions reports whether a function says which task something goes to.
func partitions(name string) bool {
	return strings.HasSuffix(name, "Partition") || strings.HasSuffix(name, "PartitionOf") || name == "HashBy" ||
		name == "PartitionBy"
}

// styleLines styles each line of a text, so that lines can be taken apart.
func styleLines(style lipgloss.Style, s string) string {
	lines := strings.Split(s, "\n")
	for i, l := range lines {
		if l != "" {
			lines[i] = style.Render(l)
		}
	}
	return strings.Join(lines, "\n")
}
