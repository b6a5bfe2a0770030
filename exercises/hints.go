package exercises

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// hintHeading matches "## Hint" and variants such as "### hint 2". In "## Hint: use a set", the match ends at the
// colon, so that "use a set" becomes part of the hint. A dash works like a colon.
var hintHeading = regexp.MustCompile(
	`(?im)^ {0,3}#{2,6}[\t\p{Zs}]*hints?[\t\p{Zs}#\d]*(?:[:.]|[\t\p{Zs}][-–—]|$)`)

// findHintHeadings returns the matches of hintHeading. It tries only the lines that can match, because every command
// loads all exercises.
func findHintHeadings(text string) (found [][]int) {
	start := 0
	for line := range strings.Lines(text) {
		if strings.Contains(line, "##") {
			if at := hintHeading.FindStringIndex(line); at != nil {
				found = append(found, []int{start + at[0], start + at[1]})
			}
		}
		start += len(line)
	}
	return found
}

// readText splits exercise.md into the task description and the hints.
func (e *Exercise) readText(text string) error {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	d, err := lessons.ParseDocument(text)
	e.Title = cmp.Or(d.Title, e.ID)
	if ids := d.Directive("continues"); len(ids) > 0 {
		e.Continues = ids[0]
	}
	e.module = cmp.Or(d.Directive("module")...)
	e.ShowsPlacement = slices.Contains(d.Directive("show"), "placement")
	e.app, e.Handler = AppRole(cmp.Or(d.Directive("app")...)), cmp.Or(d.Directive("handler")...)
	headings := func(s string) [][]int {
		comments := lessons.Comments(s)
		if found := findHintHeadings(blankRanges(s, comments)); lessons.OutsideCode(s, found) {
			return found
		}
		return findHintHeadings(blankRanges(lessons.MaskCode(s), comments))
	}
	// section returns the text under heading i, which starts at offset "from" and ends at the next heading. "at" holds
	// the positions of all headings in s.
	section := func(s string, at [][]int, i, from int) string {
		if i+1 < len(at) {
			return s[from:at[i+1][0]]
		}
		return s[from:]
	}
	parsedHeadings := headings(d.Text)
	// A <!-- for: ... --> comment ties a hint to checks. Parsing has removed these comments from d.Text, so locate the
	// hints in the original text too.
	var rawHeadings [][]int
	if strings.Contains(text, "<!--") {
		rawHeadings = headings(text)
	}
	links := lessons.FindLinkDefinitions(d.Text)
	e.Task = links.AppendTo(strings.TrimSpace(section(d.Text, parsedHeadings, -1, 0)))
	for i, at := range parsedHeadings {
		hint := strings.TrimSpace(section(d.Text, parsedHeadings, i, at[1]))
		if hint == "" {
			continue
		}
		var targets []string
		if i < len(rawHeadings) {
			// Ignore the error about a missing title, because a hint has no title.
			part, _ := lessons.ParseDocument(section(text, rawHeadings, i, rawHeadings[i][0]))
			targets = part.Directive("for")
		}
		e.Hints, e.hintTargets = append(e.Hints, links.AppendTo(hint)), append(e.hintTargets, targets)
	}
	return err
}

// anyVerdict is the target of a hint that comes first, whichever checks fail.
const anyVerdict = "*"

// NextHint returns the index of the next hint to show, or -1 if none is left. The seen argument lists the hints already
// shown, and the checks argument holds the results of the latest grading.
//
// A hint for "*" comes first. Hints for the failing checks follow, in the order of the checks. For each check, the
// hints for its finding precede those for its name. Hints for a passing check come last. Otherwise, hints keep their
// order in exercise.md.
func (e *Exercise) NextHint(seen []int, checks []grade.Check) int {
	rank := func(hint int) int {
		rank := 2 * len(checks)
		if hint >= len(e.hintTargets) {
			return rank
		}
		if slices.Contains(e.hintTargets[hint], anyVerdict) {
			return -1
		}
		for i, c := range checks {
			switch targets := e.hintTargets[hint]; {
			case !slices.ContainsFunc(targets, func(target string) bool { return matchesCheck(target, c) }):
			case c.Status == grade.Passed:
				rank = 2*len(checks) + 1
			case slices.Contains(targets, c.Code):
				return 2 * i
			default:
				return 2*i + 1
			}
		}
		return rank
	}
	next := -1
	for i := range e.Hints {
		if !slices.Contains(seen, i) && (next < 0 || rank(i) < rank(next)) {
			next = i
		}
	}
	return next
}

// matchesCheck reports whether target refers to the check c. A hint can refer to a check by its code, its full name, or
// the first words of its name.
func matchesCheck(target string, c grade.Check) bool {
	rest, ok := strings.CutPrefix(c.Name, target)
	next, _ := utf8.DecodeRuneInString(rest)
	return target == c.Code || ok && !unicode.In(next, unicode.Letter, unicode.Mark, unicode.Digit)
}

// CheckHints verifies that the check names and finding codes mentioned by the hints exist. It looks for each one in
// solutionChecks, the grader's source and the exercise's wrong answers.
func (e *Exercise) CheckHints(solutionChecks []grade.Check) error {
	if len(slices.Concat(e.hintTargets...)) == 0 {
		return nil
	}
	known := slices.Concat(solutionChecks, declaredChecks(e.Grader))
	for _, h := range e.Helpers() {
		known = append(known, declaredChecks(h.Text)...)
	}
	for _, w := range e.Wrong() {
		known = append(known, grade.Check{Code: w.Finding})
	}
	if e.hasBudget() {
		for _, code := range grade.BudgetCodes() {
			known = append(known, grade.Check{Code: code})
		}
	}
	for i, targets := range e.hintTargets {
		for _, target := range targets {
			if target == anyVerdict || slices.ContainsFunc(known, func(c grade.Check) bool { return matchesCheck(target, c) }) {
				continue
			}
			var all []string
			for _, c := range known {
				all = append(all, cmp.Or(c.Name, c.Code), cmp.Or(c.Code, c.Name))
			}
			advice := "use a finding code, or the first words of a check's name"
			if suggestion := near.Name(target, all); suggestion != "" {
				advice = fmt.Sprintf("did you mean %q?", suggestion)
			}
			return fmt.Errorf("%s/exercise.md: hint %d is for %q, but the grader has no such check or finding code; %s",
				e.Dir, i+1, target, advice)
		}
	}
	return nil
}

// declaredChecks finds the check names and finding codes in a grader's source code. It looks for string literals in
// calls such as Check("name", ...) and Fail("code", ...). Each returned Check has either Name or Code set.
func declaredChecks(source []byte) (out []grade.Check) {
	f, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution) // errors are reported elsewhere
	if f == nil {
		return nil
	}
	ast.Inspect(f, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		var c grade.Check
		switch method.Sel.Name {
		case "Check", "NoError":
			c.Name = stringArg(call, 0)
		case "Fail", "Diagnose":
			c.Code = stringArg(call, 0)
		case "FailAt", "DiagnoseAt":
			c.Code = stringArg(call, 2)
		case "Require":
			c.Name, c.Code = stringArg(call, 1), stringArg(call, 2)
		}
		if c != (grade.Check{}) {
			out = append(out, c)
		}
		return true
	})
	return out
}

// stringArg returns the value of argument i if it is a string literal, and otherwise "".
func stringArg(call *ast.CallExpr, i int) string {
	if i < len(call.Args) {
		if lit, ok := call.Args[i].(*ast.BasicLit); ok && lit.Kind == token.STRING {
			s, _ := strconv.Unquote(lit.Value) // cannot fail, because the parser has validated the literal
			return s
		}
	}
	return ""
}
