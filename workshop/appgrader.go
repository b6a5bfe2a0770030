package workshop

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// appGrader grades the results of merging the to-do app.
type appGrader struct {
	ctx    context.Context
	grader exercises.Grader
	err    error // of the grader
	// verdicts has the results of passes, by a digest of the grader and the app. earlier has those of the last merge.
	verdicts, earlier map[string]bool
}

// passes grades an app, up to the first check that needs the learner's cluster. If there is no verdict, it sets g.err,
// so that the carrying is retried.
func (g *appGrader) passes(e *exercises.Exercise, app program) bool {
	key := digest(fmt.Appendf(nil, "%s %s", e.Grader, app.files()))
	if passed, ok := g.earlier[key]; ok {
		g.verdicts[key] = passed
	}
	if passed, ok := g.verdicts[key]; ok {
		return passed
	}
	v, err := g.grader.Grade(g.ctx, e, app.main, exercises.Options{Beside: app.beside})
	if err == nil && v.Status == grade.CouldNotJudge {
		err = errors.New(v.Reason)
	}
	if err != nil {
		g.err = errors.Join(g.err, err)
		return false
	}
	code := ""
	if first := slices.IndexFunc(v.Checks, failed); first >= 0 {
		code = v.Checks[first].Code
	}
	passed := v.Status == Passed || code == "no-folder"
	if code != "deadline" { // the next attempt may finish in time
		g.verdicts[key] = passed
	}
	return passed
}

// breaks reports whether a merged app fails e although the answer passes. An answer from an earlier release can fail a
// stricter grader by itself, which is no reason to withhold changes from it.
func (g *appGrader) breaks(e *exercises.Exercise, pass appPass, merged program) bool {
	answer := programOf(pass.Answer.Files)
	if merged.equal(answer) || slices.Equal(merge.Changes(answer.source(), merged.source()), []string{"Main"}) {
		return false // no grader runs Main
	}
	return !g.passes(e, merged) && g.passes(e, answer)
}

var launchCheck = &exercises.Exercise{ID: "launch", Grader: []byte(`package main

import (
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Check("the app launches", func(k *grade.C) {
		k.NoError(t.Cluster().Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	})
}
`)}
