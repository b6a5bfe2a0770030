package textfile

import (
	"bytes"
	"errors"
	"go/parser"
	"go/scanner"
	"go/token"
	"iter"
	"math"
	"regexp"
)

var (
	fence = regexp.MustCompile("^[ \t]*(```|~~~)")
	// loneCR matches a carriage return with more text on its line.
	loneCR = regexp.MustCompile(`\r[ \t]*\S`)
)

const lineEndAdvice = "a carriage return (CR) alone does not end a line in Go; " +
	"save the file with LF or CRLF line endings"

// IsFence reports whether text starts with the delimiter of a Markdown code block.
func IsFence(text string) bool { return fence.MatchString(text) }

// Diagnose returns an error if Go source does not parse because of a Markdown fence or its line endings, or else nil.
func Diagnose(name string, text []byte) *scanner.Error {
	for at := range tokenPositions(name, text) {
		if m := fence.Find(text[at.Offset:]); m != nil {
			return &scanner.Error{Pos: at, Msg: string(m) + " is a Markdown code fence, not Go; delete the fences and any " +
				"prose around the code"}
		}
	}
	cr := loneCR.FindIndex(text)
	if cr == nil || firstError(bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))) <= firstError(text) {
		return nil
	}
	file := token.NewFileSet().AddFile(name, -1, len(text))
	file.SetLinesForContent(text)
	return &scanner.Error{Pos: file.Position(file.Pos(cr[0])), Msg: lineEndAdvice}
}

// HiddenLines returns a warning for the first // comment that continues past a carriage return, or nil. An editor shows
// the rest of it as lines of code.
func HiddenLines(name string, text []byte) *scanner.Error {
	if !loneCR.Match(text) {
		return nil
	}
	for at := range tokenPositions(name, text) {
		comment, ok := bytes.CutPrefix(text[at.Offset:], []byte("//"))
		if !ok {
			continue
		}
		if line, _, _ := bytes.Cut(comment, []byte("\n")); loneCR.Match(line) {
			return &scanner.Error{Pos: at, Msg: "this comment includes the text after it, because " + lineEndAdvice}
		}
	}
	return nil
}

// tokenPositions yields the start of each token and comment.
func tokenPositions(name string, text []byte) iter.Seq[token.Position] {
	return func(yield func(token.Position) bool) {
		file := token.NewFileSet().AddFile(name, -1, len(text))
		var s scanner.Scanner
		s.Init(file, text, nil, scanner.ScanComments)
		for {
			pos, kind, _ := s.Scan()
			if kind == token.EOF || !yield(file.Position(pos)) {
				return
			}
		}
	}
}

// firstError returns the offset of the first syntax error, or math.MaxInt.
func firstError(text []byte) int {
	_, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if list, ok := errors.AsType[scanner.ErrorList](err); ok {
		return list[0].Pos.Offset
	}
	return math.MaxInt
}
