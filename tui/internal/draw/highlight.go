package draw

import (
	"go/scanner"
	"go/token"
	"regexp"
	"strings"

	"charm.land/lipgloss/v2"
)

// depotInCode is where a program names a depot, which has the sign of variables.
var depotInCode = regexp.MustCompile(`(?:Depot|Source|DepotAppend)\("(\*[^"\s]+)"`)

// HighlightGo returns the lines of Go source with syntax highlighting, which includes the names of the DSL. The source
// may be a fragment.
func HighlightGo(src string) []string {
	src = Sanitize(src)
	w := words{depots: map[string]bool{}}
	for _, m := range depotInCode.FindAllStringSubmatch(src, -1) {
		w.depots[m[1]] = true
	}
	var s scanner.Scanner
	fset := token.NewFileSet()
	file := fset.AddFile("", fset.Base(), len(src))
	s.Init(file, []byte(src), func(token.Position, string) {}, scanner.ScanComments)
	var out strings.Builder
	done := 0
	for {
		pos, tok, lit := s.Scan()
		if tok == token.EOF {
			break
		}
		style, ok := w.style(tok, lit)
		from := file.Offset(pos)
		to := from + len(lit)
		if !ok || from < done || to > len(src) || src[from:to] != lit {
			continue
		}
		out.WriteString(src[done:from])
		out.WriteString(styleLines(style, lit))
		done = to
	}
	out.WriteString(src[done:])
	return strings.Split(out.String(), "\n")
}

// words tells the words of Go apart.
type words struct {
	depots map[string]bool
	before string // the word before, and the one before that
	sooner string
}

// style is how a word of Go looks. Names of the DSL are texts, told apart by their signs; its partitioners are told by
// their names, its operations by their packages.
func (w *words) style(tok token.Token, lit string) (lipgloss.Style, bool) {
	operation := w.before == "." && (w.sooner == "ops" || w.sooner == "aggs")
	w.sooner, w.before = w.before, lit
	if tok == token.PERIOD {
		w.before = "."
	}
	name := tok == token.STRING && len(lit) > 3 && !strings.ContainsAny(lit, " \n")
	switch {
	case tok == token.IDENT && operation:
		return operationStyle, true
	case tok == token.IDENT && partitions(lit):
		return partitionerStyle, true
	case name && w.depots[lit[1:len(lit)-1]]:
		return depotStyle, true
	case name && lit[1] == '*':
		return variableStyle, true
	case name && strings.HasPrefix(lit[1:], "$$"):
		return pstateStyle, true
	case name && lit[1] == '%':
		return operationStyle, true
	case tok == token.COMMENT:
		return commentStyle, true
	case tok.IsKeyword():
		return keywordStyle, true
	case tok == token.STRING || tok == token.CHAR || tok == token.INT || tok == token.FLOAT:
		return literalStyle, true
	}
	return lipgloss.Style{}, false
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
