package exercises

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// generalFindings describes the finding codes that any exercise can report.
var generalFindings = map[string]string{
	"compile":         "The code does not compile.",
	"definition":      "A module or a dataflow definition is invalid.",
	"deadline":        "The program exceeds the time limit.",
	"crash":           "The program crashes.",
	"panic":           "The code panics.",
	"no-sign":         "A variable lacks its *, so it is a literal string.",
	"state-in-memory": "State is kept in memory, where a crash loses it.",
	"key-collision":   "Different values are joined into the same key.",
	"unbalanced":      "The data is not spread evenly across the tasks.",
}

// briefFindings describes the finding codes that any brief can report.
var briefFindings = map[string]string{
	"signature":  "A function has another signature than the grader requires.",
	"goroutine":  "A function starts a goroutine.",
	"endless":    "A function or the module does not finish its work.",
	"call-fails": "A call fails when it must succeed.",
}

// DescribeFinding returns the grader's message for a finding code, with "…" in place of each value. It reads only the
// grader's source, so the result never quotes an answer. It returns "" unless the code has exactly one known message.
func (e *Exercise) DescribeFinding(code string) string {
	if limit, ok := strings.CutPrefix(code, "over-budget-"); ok {
		return "The design exceeds its budget for " + strings.ReplaceAll(limit, "-", " ") + "."
	}
	if text := briefFindings[code]; text != "" && e.IsBrief {
		return text
	}
	if text := generalFindings[code]; text != "" || e.findings == nil {
		return text
	}
	return e.findings()[code]
}

var (
	findingCode = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	formatVerb  = regexp.MustCompile(`%%|%[-+#\d.\[\]]*[vsqdfgtT]\b`)
)

// findingMessages finds the places in the grader where a finding code is directly followed by its message.
func (e *Exercise) findingMessages() map[string]string {
	messages := map[string]string{}
	for _, file := range append([]File{{Text: e.Grader}}, e.Helpers()...) {
		f, err := parser.ParseFile(token.NewFileSet(), "", file.Text, parser.SkipObjectResolution)
		if err != nil {
			continue // grading reports the syntax error
		}
		ast.Inspect(f, func(n ast.Node) bool {
			var list []ast.Expr
			switch n := n.(type) {
			case *ast.CallExpr:
				list = n.Args
				if lastName(n.Fun) == "Require" { // a brief has no message, only the check that fails
					messages[stringArg(n, 2)] = "The check " + strconv.Quote(stringArg(n, 1)) + " fails."
					return true
				}
			case *ast.ReturnStmt:
				list = n.Results
			case *ast.AssignStmt:
				list = n.Rhs
			case *ast.CompositeLit:
				if n.Type != nil && strings.HasSuffix(types.ExprString(n.Type), "grade.Advice") {
					return false // a remedy does not describe its finding
				}
				list = n.Elts
			}
			for i := 1; i < len(list); i++ {
				if code := literalText(list[i-1]); findingCode.MatchString(code) {
					text := asSentences(literalText(list[i]))
					if old, ok := messages[code]; ok && old != text {
						text = ""
					}
					messages[code] = text
				}
			}
			return true
		})
	}
	return messages
}

// literalText returns the text of a string expression, with "…" for each part that is computed.
func literalText(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.BasicLit:
		if s, err := strconv.Unquote(x.Value); err == nil {
			return s
		}
	case *ast.BinaryExpr:
		return literalText(x.X) + literalText(x.Y)
	case *ast.KeyValueExpr:
		return literalText(x.Value)
	case *ast.CallExpr:
		if types.ExprString(x.Fun) == "fmt.Sprintf" && len(x.Args) > 0 {
			return literalText(x.Args[0])
		}
	}
	return "…"
}

// asSentences returns the complete sentences of a format string, or "" if it starts in the middle of one.
func asSentences(format string) string {
	text := formatVerb.ReplaceAllStringFunc(format, func(verb string) string {
		if verb == "%%" {
			return "%"
		}
		return "…"
	})
	text = strings.TrimPrefix(strings.Join(strings.Fields(text), " "), "…. ")
	text = text[:strings.LastIndex(strings.TrimRight(text, "…")+" ", ". ")+1]
	if !strings.Contains(text, " ") || unicode.IsLower(rune(text[0])) || strings.HasPrefix(text, "…") {
		return ""
	}
	return text
}
