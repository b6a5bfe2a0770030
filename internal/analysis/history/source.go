package history

import (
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
}

func (c *Code) parse(files map[string][]byte) source {
	s, fset := source{map[string]Line{}, map[string][]Line{}}, token.NewFileSet()
	for name, text := range files {
		file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		lines := strings.Split(string(text), "\n")
		position := func(p token.Pos) token.Position { return fset.PositionFor(p, false) }
		line := func(p token.Position) Line { return Line{At: p.String(), Text: strings.TrimSpace(lines[p.Line-1])} }
		for n := range ast.Preorder(file) {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				continue
			}
			start := position(call.Pos())
			if object := declaredBy(call); object != "" {
				s.declarations[object] = line(start)
			}
			at, latest := start.String(), start.Line
			if c.statements[at] == nil || s.continuations[at] != nil {
				continue
			}
			for part := range ast.Preorder(call) {
				p := position(part.Pos())
				if p != start && c.statements[p.String()] != nil {
					break
				}
				if p.Line > latest {
					s.continuations[at], latest = append(s.continuations[at], line(p)), p.Line
				}
			}
		}
	}
	return s
}

// declaredBy returns the name of the depot or PState that a call declares, or "".
func declaredBy(call *ast.CallExpr) (name string) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !strings.HasPrefix(method.Sel.Name, "Declare") || len(call.Args) == 0 {
		return ""
	}
	if literal, ok := call.Args[0].(*ast.BasicLit); ok {
		name, _ = strconv.Unquote(literal.Value) // "" unless it is a string
	}
	return name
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
