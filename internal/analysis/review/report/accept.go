package report

import (
	"cmp"
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// comment is a comment "//review:accept CODE reason". It applies to its own line, or to the next line of code if it is
// alone on its line. The form "//review:accept-file" applies to the whole file.
type comment struct {
	at string
	// scope is a file or a line. code is empty if the comment is malformed.
	scope, code, reason string
}

// directive also matches after another comment on the same line, as in "//nolint //review:accept ...".
var directive = regexp.MustCompile(`(?s)/[/*][/*\s]*review:accept(-file)?(.*)`)

// commentsOf returns the comments of some source files, which are keyed by their names in positions.
func commentsOf(sources map[string][]byte) (out []comment) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		file := token.NewFileSet().AddFile(name, -1, len(sources[name]))
		var s scanner.Scanner
		s.Init(file, sources[name], nil, scanner.ScanComments)
		var pending []int // the comments that wait for a line of code
		codeLine := 0
		for pos, tok, text := s.Scan(); tok != token.EOF; pos, tok, text = s.Scan() {
			if tok != token.COMMENT {
				codeLine = file.Line(pos)
			} else if m := directive.FindStringSubmatch(text); m != nil {
				c := comment{at: file.Position(pos).String(), scope: name}
				words := strings.Fields(strings.TrimSuffix(m[2], "*/"))
				if len(words) > 1 && slices.Contains(codes, strings.TrimSuffix(words[0], ":")) {
					c.code, c.reason = strings.TrimSuffix(words[0], ":"), strings.Join(words[1:], " ")
				}
				if m[1] == "" {
					c.scope, pending = LineOf(c.at), append(pending, len(out))
				}
				out = append(out, c)
			}
			if codeLine == file.Line(pos) {
				for _, i := range pending {
					out[i].scope = fmt.Sprint(name, ":", codeLine)
				}
				pending = nil
			}
		}
	}
	return out
}

// AcceptedScopes returns the files and lines, such as "main.go:12", in which a comment accepts findings with a code.
func AcceptedScopes(sources map[string][]byte, code string) (scopes []string) {
	for _, c := range commentsOf(sources) {
		if c.code == code {
			scopes = append(scopes, c.scope)
		}
	}
	return scopes
}

func (c comment) covers(at string) bool { return strings.HasPrefix(at+":", c.scope+":") }

// accepts reports whether the comment applies to a finding. If directly is set, a comment in a macro does not.
func (c comment) accepts(f Finding, directly bool) bool {
	// A write that may be repeated by a retry may also be repeated by a rerun.
	sameCode := f.Code == c.code || f.Code == Rerun && c.code == NotIdempotent
	return sameCode && (c.covers(f.At) || c.covers(f.AlsoAt) || !directly && c.covers(f.Macro))
}

// commentFor returns the comment that accepts a finding, or nil.
func (r *Report) commentFor(f Finding, directly bool) *comment {
	if i := slices.IndexFunc(r.comments, func(c comment) bool { return c.accepts(f.AtCaller(), directly) }); i >= 0 {
		return &r.comments[i]
	}
	return nil
}

// Accepts reports whether a comment accepts a finding.
func (r *Report) Accepts(f Finding) bool { return r.commentFor(f, false) != nil }

// Add lists a finding, unless its line already has one with that code and subject. An error replaces advice. Add
// returns whether a comment accepts the finding.
func (r *Report) Add(f Finding) (accepted bool) {
	f = f.AtCaller()
	if f.At != "" {
		// These findings are at a write that shows the problem, which may well be correct.
		isSymptom := slices.Contains([]string{Invariant, LostWork, Overtaken}, f.Code)
		f.Suspects = append([]history.Suspect{{At: f.At, Certain: !isSymptom && f.Suspects == nil}}, f.Suspects...)
	}
	list := &r.Findings
	if c := r.commentFor(f, false); c != nil {
		f.Accepted, list = c.reason, &r.Accepted
	}
	i := slices.IndexFunc(*list, func(o Finding) bool {
		// An invariant has one finding, wherever it breaks.
		samePlace := LineOf(o.At) == LineOf(f.At) || f.Code == Invariant && f.Accepted == ""
		return o.Code == f.Code && samePlace && o.Subject == f.Subject
	})
	if i < 0 {
		*list = append(*list, f)
	} else if (*list)[i].Level == Advice && f.Level == Error {
		(*list)[i] = f
	}
	r.sortFindings()
	return f.Accepted != ""
}

func (r *Report) sortFindings() {
	slices.SortStableFunc(r.Findings, func(a, b Finding) int { return cmp.Compare(b.Level, a.Level) })
}

// CheckComments reports the comments that are malformed or ambiguous. If the review was full, it also reports those
// that accept nothing.
func (r *Report) CheckComments(full bool) {
	for _, c := range r.comments {
		note := func(format string, args ...any) {
			r.NotChecked = append(r.NotChecked, Gap{c.at, fmt.Sprintf(format, args...)})
		}
		inMacro := func(f Finding) bool { return c.accepts(f, false) && r.commentFor(f, true) == nil }
		used := slices.ContainsFunc(r.Accepted, func(f Finding) bool { return c.accepts(f, false) })
		switch shared := lists.Filter(r.Accepted, inMacro); {
		case c.code == "":
			note("This comment was ignored: write //review:accept, the code of the finding, and a reason. The codes are %s.",
				strings.Join(codes, ", "))
		case len(shared) > 1:
			note("This comment was ignored, because %d callers of its macro have a %s finding. Put it at each caller for "+
				"which its reason holds.", len(shared), c.code)
			r.Accepted = slices.DeleteFunc(r.Accepted, inMacro)
			for _, f := range shared {
				f.Accepted = ""
				r.Findings = append(r.Findings, f)
			}
			r.sortFindings()
		case !used && full && len(r.Problems) == 0:
			note("This comment accepts nothing: this review has no %s finding in %s. Check its code and position, or "+
				"remove it if it is no longer needed.", c.code, c.scope)
		}
	}
}

// AcceptComment returns the comment that accepts f, with a placeholder for the reason.
func (f Finding) AcceptComment() string { return "//review:accept " + f.Code + " REASON" }

// ReadComments makes the comments of some source files apply to the findings that are added later.
func (r *Report) ReadComments(sources map[string][]byte) { r.comments = commentsOf(sources) }

// HasComments reports whether any comment could accept a finding.
func (r *Report) HasComments() bool { return len(r.comments) > 0 }
