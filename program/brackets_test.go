package program

import (
	"go/scanner"
	"go/token"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

type bracketPair struct{ open, close token.Position }

func bracketPairs(text []byte) (pairs []bracketPair) {
	file := token.NewFileSet().AddFile(ownFile, -1, len(text))
	var s scanner.Scanner
	s.Init(file, text, nil, 0)
	var open []token.Position
	for {
		switch pos, tok, _ := s.Scan(); tok {
		case token.EOF:
			return pairs
		case token.LPAREN, token.LBRACK, token.LBRACE:
			open = append(open, file.Position(pos))
		case token.RPAREN, token.RBRACK, token.RBRACE:
			pairs, open = append(pairs, bracketPair{open[len(open)-1], file.Position(pos)}), open[:len(open)-1]
		}
	}
}

// TestDeletedBracketIsFound deletes the closing brackets of the solutions, one at a time. The error must name a bracket
// that was closed on the changed line: in "f(g(x)", either one may be meant.
func TestDeletedBracketIsFound(t *testing.T) {
	suite.OnlyMedium(t)
	n := 0
	for _, e := range exercises.All().Exercises {
		pairs := bracketPairs(e.Solution)
		for _, deleted := range pairs {
			if n++; n%suite.Size(47, 1) != 0 {
				continue
			}
			text := slices.Concat(e.Solution[:deleted.close.Offset], e.Solution[deleted.close.Offset+1:])
			_, problems := interp.Check([]interp.File{{Name: ownFile, Text: text}}, interp.CheckOptions{})
			if len(problems) != 1 || !strings.Contains(problems[0].Message, "is never closed") ||
				!slices.ContainsFunc(pairs, func(p bracketPair) bool {
					return p.close.Line == deleted.close.Line && p.open.Line == problems[0].Line
				}) {
				t.Errorf("%s without %v, which closes %v: %v", e.ID, deleted.close, deleted.open, problems)
			}
		}
	}
	t.Logf("the solutions have %d pairs of brackets", n)
}
