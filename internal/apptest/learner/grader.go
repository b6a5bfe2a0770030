package learner

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// launchCheck has the same source as the check that MergeApp runs on a merged app, so the two share their verdicts.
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

// verdicts has the results of all tests in this process, by a digest of the grader and the files.
var verdicts sync.Map

// A sharingGrader reuses the verdicts of earlier tests in this process, because most tests begin with the same apps.
type sharingGrader struct{ *program.BulkGrader }

func newSharingGrader(t *testing.T) sharingGrader {
	g := program.NewBulkGrader()
	t.Cleanup(func() { g.Close() })
	return sharingGrader{g}
}

// Grade implements exercises.Grader. The caller must not modify the verdict.
func (g sharingGrader) Grade(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	request, err := json.Marshal([]any{e.ID, e.Grader, file, append([]exercises.File{}, o.Beside...), o.Seeds})
	if err != nil {
		return nil, err
	}
	key := sha256.Sum256(request)
	if v, ok := verdicts.Load(key); ok {
		return v.(*exercises.Verdict), nil
	}
	v, err := g.BulkGrader.Grade(ctx, e, file, o)
	timedOut := func(c grade.Check) bool { return c.Code == "deadline" }
	if err == nil && v.Status != grade.CouldNotJudge && !slices.ContainsFunc(v.Checks, timedOut) {
		verdicts.Store(key, v)
	}
	return v, err
}
