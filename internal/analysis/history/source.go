package history

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
)

// source locates the parts of a program that have no position in a journal. The Text of each Line is its code.
type source struct {
	// declarations are indexed by the name of the depot or PState.
	declarations map[string]Line
	// continuations has the further lines of each call, up to the first statement that is nested in it.
	continuations map[string][]Line
	// deciders has, for the line of a return statement, the last condition before it, or else the last assignment.
	deciders map[string]Line
	// sources has the position of the Source call around each statement.
	sources map[string]string
}

func (c *Code) parse(files map[string][]byte) source {
	s := source{map[string]Line{}, map[string][]Line{}, map[string]Line{}, map[string]string{}}
	fset := token.NewFileSet()
	for name, text := range files {
		file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		lines := strings.Split(string(text), "\n")
		line := func(n ast.Node) Line {
			p := fset.PositionFor(n.Pos(), false)
			return Line{At: p.String(), Text: strings.TrimSpace(lines[max(0, p.Line-1)])}
		}
		var condition, assignment Line
		var around *ast.CallExpr
		for n := range ast.Preorder(file) {
			here := line(n)
			switch n := n.(type) {
			case *ast.FuncDecl:
				condition, assignment = Line{}, Line{}
			case *ast.IfStmt, *ast.CaseClause:
				condition = here
			case *ast.AssignStmt:
				assignment = here
			case *ast.ReturnStmt:
				s.deciders[lineOf(here.At)] = cmp.Or(condition, assignment)
			case *ast.CallExpr:
				switch method, name := methodOf(n); {
				case strings.HasPrefix(method, "Declare"):
					s.declarations[name] = here
				case strings.HasPrefix(method, "Source"):
					around = n
				case c.statements[here.At] != nil && s.continuations[here.At] == nil:
					s.continuations[here.At] = c.furtherLines(n, line)
					condition, assignment = Line{}, Line{} // for a function literal in the statement
					if around != nil && n.End() < around.End() {
						s.sources[here.At] = line(around).At
					}
				}
			}
		}
	}
	return s
}

func (c *Code) furtherLines(call ast.Node, line func(ast.Node) Line) (out []Line) {
	start := line(call).At
	latest := lineNumber(start)
	for part := range ast.Preorder(call) {
		l := line(part)
		if l.At != start && c.statements[l.At] != nil {
			break
		}
		if lineNumber(l.At) > latest {
			out, latest = append(out, l), lineNumber(l.At)
		}
	}
	return out
}

// methodOf returns the method that is called, and its first argument if that is a string literal.
func methodOf(call *ast.CallExpr) (method, name string) {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return "", ""
	}
	if literal, ok := call.Args[0].(*ast.BasicLit); ok {
		name, _ = strconv.Unquote(literal.Value) // "" unless it is a string
	}
	return selector.Sel.Name, name
}

// Declaration returns the line that declares a depot or PState. Its At is "" if the name is not a literal.
func Declaration(files map[string][]byte, object string) Line {
	return new(Code).parse(files).declarations[object]
}

// names reports whether a line of code has one of the keys as a string literal.
func (l Line) names(keys []any) bool {
	for _, k := range keys {
		if strings.Contains(l.Text, strconv.Quote(fmt.Sprint(k))) {
			return true
		}
	}
	return false
}
