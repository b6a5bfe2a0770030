package program

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// CodeMistakes returns the compile errors in an exercise's solution and in its grader. Positions in the solution use
// the file name main.go. If a file has syntax errors, only those are reported.
func CodeMistakes(e *exercises.Exercise) (solution, grader []dataflow.Mistake) {
	r := gradeRequest{
		Own: []exercises.File{{Name: ownFile, Text: e.Solution}}, Grader: e.GraderFor(e.Solution),
	}
	files, o := r.files()
	// Clear o.Required, so that an undefined name in the grader is blamed on the grader, not on the solution.
	o.Required = nil
	_, problems := interp.Check(files, o)
	own, syntax := ownFiles(r.Own), isSyntax(problems)
	for _, p := range problems {
		if m := (dataflow.Mistake{At: p.At(), Text: p.Message}); own.has(p.File) {
			solution = append(solution, m)
		} else {
			grader = append(grader, m)
		}
	}
	switch at := r.Grader[0].Name; {
	case !syntax && !hasDecl(r.Own, func(ast.Decl) bool { return true }):
		return []dataflow.Mistake{{At: ownFile + ":1:1", Text: "the solution declares nothing for the grader to check; " +
			"make sure the file was saved completely"}}, nil
	// Report only the solution's errors, because they cause follow-on errors in the grader.
	case len(solution) > 0 && !syntax:
		return solution, nil
	case !syntax && !hasDecl(r.Grader, isGrade):
		return nil, []dataflow.Mistake{{At: at + ":1:1", Text: "missing func Grade(t *grade.T), which checks an answer; " +
			"make sure the file was saved completely"}}
	}
	return solution, grader
}

func isSyntax(ps []interp.Problem) bool { return len(ps) > 0 && ps[0].Kind == interp.Syntax }

func isGrade(d ast.Decl) bool {
	fun, ok := d.(*ast.FuncDecl)
	return ok && fun.Recv == nil && fun.Name.Name == "Grade"
}

// hasDecl reports whether any of the files has a non-import declaration that satisfies match.
func hasDecl(files []exercises.File, match func(d ast.Decl) bool) bool {
	return slices.ContainsFunc(files, func(f exercises.File) bool {
		parsed, _ := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, parser.SkipObjectResolution)
		return parsed != nil && slices.ContainsFunc(parsed.Decls, func(d ast.Decl) bool {
			g, ok := d.(*ast.GenDecl)
			return (!ok || g.Tok != token.IMPORT) && match(d)
		})
	})
}
