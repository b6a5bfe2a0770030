package review

import (
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// Accept applies the comments "//review:accept CODE reason" in the given source files, which are keyed by their names
// in positions. A comment applies to its own line, or to the next line of code if it is alone on its line. The form
// "//review:accept-file" applies to the whole file.
func (r *Report) Accept(sources map[string][]byte) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		file := token.NewFileSet().AddFile(name, -1, len(sources[name]))
		var s scanner.Scanner
		s.Init(file, sources[name], nil, scanner.ScanComments)
		var pending []Gap
		codeLine := 0
		for pos, tok, text := s.Scan(); tok != token.EOF; pos, tok, text = s.Scan() {
			if tok != token.COMMENT {
				codeLine = file.Line(pos)
			} else if rest, ok := strings.CutPrefix(strings.TrimLeft(text, "/ \t"), "review:accept"); ok {
				if rest, wholeFile := strings.CutPrefix(rest, "-file"); wholeFile {
					r.accept(Gap{file.Position(pos).String(), rest}, name)
				} else {
					pending = append(pending, Gap{file.Position(pos).String(), rest})
				}
			}
			if codeLine == file.Line(pos) {
				for _, comment := range pending {
					r.accept(comment, fmt.Sprint(name, ":", codeLine))
				}
				pending = nil
			}
		}
		for _, comment := range pending { // no code follows them
			r.accept(comment, lineOf(comment.At))
		}
	}
}

// accept applies a comment to the findings in scope, which is a file or a line.
func (r *Report) accept(comment Gap, scope string) {
	words := strings.Fields(comment.Text)
	if len(words) < 2 || !slices.Contains(codes, strings.TrimSuffix(words[0], ":")) {
		r.NotChecked = append(r.NotChecked, Gap{comment.At, "This comment was ignored: write //review:accept, the code " +
			"of the finding, and a reason. The codes are " + strings.Join(codes, ", ") + "."})
		return
	}
	code := strings.TrimSuffix(words[0], ":")
	matches := func(f Finding) bool { return f.Code == code && strings.HasPrefix(f.At+":", scope+":") }
	r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool {
		if !matches(f) {
			return false
		}
		f.Accepted = strings.Join(words[1:], " ")
		r.Accepted = append(r.Accepted, f)
		return true
	})
	if len(r.Problems) == 0 && !slices.ContainsFunc(r.Accepted, matches) {
		r.NotChecked = append(r.NotChecked, Gap{comment.At, fmt.Sprintf("This comment accepts nothing: this review has "+
			"no %s finding in %s. Check its code and position, or remove it if it is no longer needed.", code, scope)})
	}
}

// AcceptComment returns the comment that accepts f, with a placeholder for the reason.
func (f Finding) AcceptComment() string { return "//review:accept " + f.Code + " REASON" }

// lineOf removes the column from a position.
func lineOf(at string) string {
	if strings.Count(at, ":") < 2 {
		return at
	}
	return at[:strings.LastIndexByte(at, ':')]
}
