package program

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// bulkJob runs in the child process of a BulkGrader. It responds to each gradeRequest with a grade.Result.
func bulkJob(ctx context.Context, _ []byte, l *sandbox.Link) error {
	for f := range l.Recv() {
		r, err := decode[gradeRequest](f.Data)
		if err != nil {
			return err
		}
		if err := sendResult(l, shortResult(gradeQuickly(ctx, r, l))); err != nil {
			return err
		}
	}
	return nil
}

// gradeQuickly grades a file. It discards the program's output and sends no journal to the parent process.
func gradeQuickly(ctx context.Context, r gradeRequest, l *sandbox.Link) grade.Result {
	defer timelimit.ExitAfter(r.Timeout)()
	runenv.ForgetWarnings()
	grade.Hooks{}.Reset()
	runenv.Set(runenv.Settings{Stdout: io.Discard})
	own := ownFiles(r.Own)
	checked, problems := r.check()
	for _, p := range problems {
		if p.File != "" && !own.has(p.File) {
			return grade.Result{Status: grade.CouldNotJudge, Reason: "error in the grader: " + p.Error()}
		}
	}
	if len(problems) > 0 {
		return exercises.NotRun("it compiles", "compile", mistakes(problems)...)
	}
	r.permitLoading() // replaces the permission of the previous file's grader
	p, err := load(l, checked, r.source(checked), io.Discard)
	if err != nil {
		return exercises.NotRun("its definitions are valid", "definition", mistakesOf(err)...)
	}
	grader, ok := lookup[func(*grade.T)](p, "Grade")
	if !ok {
		return grade.Result{Status: grade.CouldNotJudge, Reason: "the grader has no func Grade(t *grade.T)"}
	}
	r.permitGrader(where(l, checked))
	result := grade.Run(ctx, grader, grade.Options{
		Seeds: r.Seeds, FailFast: true,
		Explain: func(recovered any) (text, at string, inGrader bool) {
			e := p.Explain(recovered)
			if cause, ok := e.Value.(error); ok && isDefinition(cause) {
				return fmt.Sprint(cause), "", false
			}
			return e.Message, e.At(), !own.has(e.File)
		},
	})
	if result.Status == grade.NotYet {
		if err := launchError(ctx, p, r.Own[0], result); err != nil {
			return exercises.NotRun("its modules launch", "definition", mistakesOf(err)...)
		}
	}
	return result
}

// launchError finds out whether grading failed because a module could not be launched. It launches each module in the
// file, and returns the first error that the grading result also mentions, or nil.
func launchError(ctx context.Context, p *interp.Program, file exercises.File, result grade.Result) error {
	parsed, err := parser.ParseFile(token.NewFileSet(), file.Name, file.Text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	runenv.Set(runenv.Settings{Stdout: io.Discard, Seed: 1})
	for n := range ast.Preorder(parsed) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok {
			continue
		}
		module, ok := lookup[*rama.ModuleDef](p, spec.Names[0].Name)
		if !ok || module == nil {
			continue
		}
		err := guard(p, func() error {
			c := rama.NewCluster(rama.Seed(1))
			defer c.Close()
			return c.Launch(ctx, module, rama.Launch{Tasks: 2})
		})
		if err != nil && slices.ContainsFunc(result.Checks, func(c grade.Check) bool {
			return strings.Contains(c.Finding, mistakesOf(err)[0].Text)
		}) {
			return err
		}
	}
	return nil
}

// lookup returns the value of a package-level name in program p. ok is false if the name does not exist or its value
// does not have type T.
func lookup[T any](p *interp.Program, name string) (value T, ok bool) {
	if v, found := p.Lookup(name); found && v.IsValid() {
		value, ok = v.Interface().(T)
	}
	return value, ok
}
