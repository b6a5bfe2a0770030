package stepper

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// outcomes is the set of things that the statements on one source line did in a run.
type outcomes uint8

const (
	ran       outcomes = 1 << iota // the line has an entry
	continued                      // an entry other than a Stop or a Hop
	stopped
	tookIf
	tookElse
	branched
)

// reach finds the statements of a file that no record reached. Not every statement leaves an entry, so it marks only
// those that a recorded decision rules out.
type reach struct {
	src       *SourceFile
	files     *token.FileSet
	lines     map[int]outcomes
	unreached map[int]bool
}

// unreachedLines returns the lines of s that no record of the run reached. It returns nil if the user may not see the
// whole run, or the journal does not have all of it.
func (t *Travel) unreachedLines(s *SourceFile) map[int]bool {
	if t.Covered || t.Truncated != "" || len(t.before) > 0 || len(t.All) >= journal.DefaultLimit {
		return nil
	}
	if _, ok := t.unreached[s]; !ok {
		if t.unreached == nil {
			t.unreached = map[*SourceFile]map[int]bool{}
		}
		t.unreached[s] = findUnreached(s, t.All)
	}
	return t.unreached[s]
}

func findUnreached(s *SourceFile, entries Entries) map[int]bool {
	r := reach{src: s, files: token.NewFileSet(), lines: map[int]outcomes{}, unreached: map[int]bool{}}
	byPosition := map[string]outcomes{}
	for _, e := range entries {
		if e.At != "" {
			byPosition[e.At] |= outcomeOf(e)
		}
	}
	for at, o := range byPosition {
		if line := s.LineAt(at); line > 0 {
			r.lines[line] |= o
		}
	}
	if len(r.lines) == 0 {
		return nil
	}
	file, err := parser.ParseFile(r.files, s.Name, s.Text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			r.branches(call)
			r.afterStops(call.Args)
		}
		return true
	})
	return r.unreached
}

func outcomeOf(e *journal.Entry) outcomes {
	switch {
	case e.Kind == journal.Stop:
		return ran | stopped
	case e.Kind == journal.Hop:
		return ran
	case e.Kind != journal.Branch:
		return ran | continued
	case e.Why == journal.WhyIf:
		return ran | continued | tookIf
	case e.Why == journal.WhyElse:
		return ran | continued | tookElse
	}
	return ran | continued | branched
}

func (r *reach) line(p token.Pos) int { return r.files.PositionFor(p, false).Line }

// at returns the outcomes of the line on which a node begins, and within those of all its lines.
func (r *reach) at(n ast.Node) outcomes { return r.lines[r.line(n.Pos())] }

func (r *reach) within(n ast.Node) (o outcomes) {
	for line, last := r.line(n.Pos()), r.line(n.End()); line <= last; line++ {
		o |= r.lines[line]
	}
	return o
}

// branches marks the bodies of a call that did not run.
func (r *reach) branches(call *ast.CallExpr) {
	name := ""
	switch f := call.Fun.(type) {
	case *ast.Ident:
		name = f.Name
	case *ast.SelectorExpr:
		name = f.Sel.Name
	}
	decided := r.at(call) & (tookIf | tookElse)
	switch name {
	case "If":
		if decided == tookElse {
			r.mark(call.Args[min(1, len(call.Args)):])
		}
	case "Else":
		if decided == tookIf {
			r.mark(call.Args)
		}
	case "Cond", "Switch", "SubSource":
		if r.within(call)&(branched|stopped) != 0 {
			r.mark(slices.DeleteFunc(slices.Clone(call.Args), func(a ast.Expr) bool {
				return !slices.Contains([]string{"Case", "On", "Default"}, statementName(a))
			}))
		}
	case "Source", "SourceWith", "Query":
		if len(call.Args) > 2 && r.within(call) == 0 {
			r.mark(call.Args[2:])
		}
	}
}

// afterStops marks the statements that follow one which never emitted.
func (r *reach) afterStops(body []ast.Expr) {
	dead := false
	for i, s := range body {
		switch name := statementName(s); {
		case name == "Filter" || strings.HasSuffix(name, "Select") || strings.HasPrefix(name, "Explode"):
			if r.at(s) != 0 {
				dead = r.at(s)&(stopped|continued) == stopped
			}
		case r.within(s) != 0 || name == "" || name == "Hook" || name == "Unify" || name == "Branch":
			dead = false
		}
		if dead {
			r.mark(body[i : i+1])
		}
	}
}

// statementName returns the function at the start of a chain of calls: LocalSelect for LocalSelect(...).Out("*v").
func statementName(x ast.Expr) string {
	call, ok := x.(*ast.CallExpr)
	if !ok {
		return ""
	}
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		if _, chained := f.X.(*ast.CallExpr); chained {
			return statementName(f.X)
		}
		return f.Sel.Name
	}
	return ""
}

// mark marks those of the statements that have no entry, and share no line with other code.
func (r *reach) mark(body []ast.Expr) {
	for _, s := range body {
		from, to := r.files.PositionFor(s.Pos(), false), r.files.PositionFor(s.End(), false)
		before := r.src.Text[from.Offset-from.Column+1 : from.Offset]
		after, _, _ := strings.Cut(r.src.Text[to.Offset:], "\n")
		after, _, _ = strings.Cut(after, "//")
		if statementName(s) == "" || r.within(s) != 0 || strings.Trim(before+after, " \t\r,)") != "" {
			continue
		}
		for line := from.Line; line <= to.Line; line++ {
			r.unreached[line] = true
		}
	}
}
