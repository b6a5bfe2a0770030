package interp

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// What is typed at a prompt is a row of pieces: declarations and statements as they follow one another.

// piece is one of them, with its place in what was typed.
type piece struct {
	text      string
	line, col int // both from 1
	first     token.Token
}

// word is a word or sign of a text.
type word struct {
	tok      token.Token
	lit      string
	from, to int
}

// words are those of a text. A line that ends a statement has a semicolon at its end. open says that a comment or a
// text between backquotes does not end.
func words(text string) (out []word, open bool) {
	file := token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, []byte(text), func(_ token.Position, msg string) {
		open = open || msg == "raw string literal not terminated" || msg == "comment not terminated"
	}, 0)
	for {
		pos, tok, lit := s.Scan()
		if tok == token.EOF {
			return out, open
		}
		w := word{tok, lit, file.Offset(pos), 0}
		if lit == "" {
			lit = tok.String()
		}
		w.to = min(w.from+len(lit), len(text))
		out = append(out, w)
	}
}

// Whole reports whether a text can be run as it is: no bracket is open, and its last line does not go on in the next.
func Whole(text string) bool {
	ws, open := words(text)
	depth := 0
	for _, w := range ws {
		depth += deeper(w.tok)
	}
	last := token.SEMICOLON
	if len(ws) > 0 {
		last = ws[len(ws)-1].tok
	}
	if last == token.COMMA && strings.HasSuffix(strings.TrimRight(text, " \t\r"), "\n") {
		last = token.SEMICOLON // an empty line ends a list of dataflow statements
	}
	return !open && (depth < 0 || depth == 0 && last == token.SEMICOLON || last == token.ILLEGAL)
}

func deeper(tok token.Token) int {
	switch {
	case closers[tok] != 0:
		return 1
	case closes(tok):
		return -1
	}
	return 0
}

// pieces takes a text apart.
func pieces(text string) (out []piece) {
	ws, _ := words(text)
	depth, begin := 0, -1
	head := false // of a loop or condition, whose semicolons end nothing
	for i, w := range ws {
		ends := w.tok == token.SEMICOLON && depth <= 0 && (w.lit == "\n" || !head)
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
			begin, head = -1, false
			continue
		}
		switch {
		case depth == 0 && (w.tok == token.FOR || w.tok == token.IF || w.tok == token.SWITCH):
			head = true
		case depth == 0 && w.tok == token.LBRACE:
			head = false
		}
		depth += deeper(w.tok)
	}
	return out
}

// isDataflow reports whether a piece is a list of calls separated by commas, which is how the body of a topology is
// written. Such a list is not valid Go.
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

// declares reports whether a piece is a declaration that may stand outside of functions: func (x T) Name() {} is one,
// and func(x T) {}(1) is none.
func (p piece) declares() bool {
	switch p.first {
	case token.TYPE, token.VAR, token.CONST:
		return true
	case token.FUNC:
		if _, err := parser.ParseExpr(p.text); err == nil {
			return false
		}
		ws, _ := words(p.text)
		if len(ws) > 1 && ws[1].tok == token.IDENT {
			return true
		}
		depth := 0
		for i, w := range ws[1:] {
			if depth += deeper(w.tok); depth == 0 { // behind the first brackets
				return i+3 < len(ws) && ws[i+2].tok == token.IDENT && ws[i+3].tok == token.LPAREN
			}
		}
	}
	return false
}

// declared is a name that a piece declares, and where it stands there. That of a method has its type before it.
type declared struct {
	name string
	at   int
}

const fileHead = "package p;"

// declarations are the names that a declaration declares.
func (p piece) declarations() (out []declared) {
	f, _ := parser.ParseFile(token.NewFileSet(), "", fileHead+p.text, parser.SkipObjectResolution)
	if f == nil {
		return nil
	}
	add := func(id *ast.Ident, of string) {
		if id != nil && id.Name != "_" {
			out = append(out, declared{of + id.Name, int(id.Pos()) - 1 - len(fileHead)})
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

// receiver is the name of a method's type.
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
