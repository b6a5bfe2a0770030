package interp

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// This file splits REPL input into declarations and statements.

// piece is one declaration or statement, with its position in the input.
type piece struct {
	text      string
	line, col int // 1-based
	first     token.Token
}

// lexeme is a token with its start and end offsets.
type lexeme struct {
	tok      token.Token
	lit      string
	from, to int
}

// tokenize returns the tokens of text, including automatically inserted semicolons. It also reports whether a comment
// or raw string is unterminated.
func tokenize(text string) (out []lexeme, unterminated bool) {
	file := token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, []byte(text), func(_ token.Position, msg string) {
		unterminated = unterminated || msg == "raw string literal not terminated" || msg == "comment not terminated"
	}, 0)
	for {
		pos, tok, lit := s.Scan()
		if tok == token.EOF {
			return out, unterminated
		}
		w := lexeme{tok, lit, file.Offset(pos), 0}
		if lit == "" {
			lit = tok.String()
		}
		w.to = min(w.from+len(lit), len(text))
		out = append(out, w)
	}
}

func depthChange(tok token.Token) int {
	switch {
	case closers[tok] != 0:
		return 1
	case isCloser(tok):
		return -1
	}
	return 0
}

// splitPieces splits text into declarations and statements.
func splitPieces(text string) (out []piece) {
	ws, _ := tokenize(text)
	depth, begin := 0, -1
	// inHeader is true inside the header of a for, if or switch statement. A semicolon there does not end the piece.
	inHeader := false
	for i, w := range ws {
		ends := w.tok == token.SEMICOLON && depth <= 0 && (w.lit == "\n" || !inHeader)
		if begin < 0 && !ends {
			begin = i
		}
		if begin >= 0 && (ends || i == len(ws)-1) {
			from, to := ws[begin].from, w.to
			if ends {
				to = ws[i-1].to
			}
			line := strings.LastIndexByte(text[:from], '\n') + 1
			out = append(out, piece{text[from:to], strings.Count(text[:from], "\n") + 1, from - line + 1, ws[begin].tok})
		}
		if ends {
			begin, inHeader = -1, false
			continue
		}
		switch {
		case depth == 0 && (w.tok == token.FOR || w.tok == token.IF || w.tok == token.SWITCH):
			inHeader = true
		case depth == 0 && w.tok == token.LBRACE:
			inHeader = false
		}
		depth += depthChange(w.tok)
	}
	return out
}

// isDataflow reports whether p is a comma-separated list of calls, like the body of a topology. On its own, such a list
// is not valid Go.
func (p piece) isDataflow() bool {
	if !strings.Contains(p.text, ",") {
		return false
	}
	e, err := parser.ParseExpr("Run(" + p.text + ")")
	call, ok := e.(*ast.CallExpr)
	if err != nil || !ok || len(call.Args) < 2 && !strings.HasSuffix(p.text, ",") {
		return false
	}
	return slices.ContainsFunc(call.Args, func(e ast.Expr) bool {
		_, ok := e.(*ast.CallExpr)
		return ok
	})
}

// isDeclaration reports whether a piece is a package-level declaration. For example, "func (x T) Name() {}" is a
// declaration, but "func(x T) {}(1)" is a call.
func (p piece) isDeclaration() bool {
	switch p.first {
	case token.TYPE, token.VAR, token.CONST:
		return true
	case token.FUNC:
		if _, err := parser.ParseExpr(p.text); err == nil {
			return false
		}
		ws, _ := tokenize(p.text)
		if len(ws) > 1 && ws[1].tok == token.IDENT {
			return true
		}
		depth := 0
		for i, w := range ws[1:] {
			// In a method declaration, the first pair of parentheses is followed by a name and "(", as in "func (t T)
			// Name(".
			if depth += depthChange(w.tok); depth == 0 {
				return i+3 < len(ws) && ws[i+2].tok == token.IDENT && ws[i+3].tok == token.LPAREN
			}
		}
	}
	return false
}

// declaredName is a name that the user's input declares, with its byte offset in the declaration. For example, "var x
// int" gives {"x", 4}. A method is named "Type.Method".
type declaredName struct {
	name string
	at   int
}

const fileHead = "package p;"

// declarations returns the names that the piece declares.
func (p piece) declarations() (out []declaredName) {
	f, _ := parser.ParseFile(token.NewFileSet(), "", fileHead+p.text, parser.SkipObjectResolution)
	if f == nil {
		return nil
	}
	add := func(id *ast.Ident, of string) {
		if id != nil && id.Name != "_" {
			out = append(out, declaredName{of + id.Name, int(id.Pos()) - 1 - len(fileHead)})
		}
	}
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			of := ""
			if d.Recv != nil && len(d.Recv.List) > 0 {
				of = receiver(d.Recv.List[0].Type) + "."
			}
			add(d.Name, of)
		case *ast.GenDecl:
			for _, s := range d.Specs {
				switch s := s.(type) {
				case *ast.TypeSpec:
					add(s.Name, "")
				case *ast.ValueSpec:
					for _, id := range s.Names {
						add(id, "")
					}
				}
			}
		}
	}
	return out
}

// receiver returns the name of a method's receiver type.
func receiver(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.StarExpr:
		return receiver(e.X)
	case *ast.IndexExpr:
		return receiver(e.X)
	case *ast.IndexListExpr:
		return receiver(e.X)
	}
	return ""
}
