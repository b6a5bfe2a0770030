// Package answertest grades the stored wrong answers for tests that present or replay their verdicts.
//
// The default suite grades its few answers in the test binary, whose TestMain must call program.ServeIfChild. The long
// suite shares verdicts among packages and runs, through a [Cache]. Tests of grading itself do not use this package.
package answertest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Verdicts provides the verdicts on wrong answers. It is safe for concurrent use. The zero value shares nothing.
type Verdicts struct{ cache *Cache }

// Open returns the verdicts for a test and its subtests.
func Open(t testing.TB) Verdicts {
	t.Helper()
	if !suite.Long() {
		return Verdicts{}
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Log("verdicts are not shared:", err)
		return Verdicts{}
	}
	// The test binary changes with every view, so a separate executable grades. It must not include the commit.
	grader := filepath.Join(t.TempDir(), "grader.exe")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", grader,
		"github.com/ramaworkshop/ramaworkshop/internal/answertest/grader")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the grader: %v\n%s", err, out)
	}
	cache, err := OpenCache(filepath.Join(dir, "ramaworkshop-test-verdicts"), grader)
	if err != nil {
		t.Fatal(err)
	}
	return Verdicts{cache}
}

// Of returns the verdict on a wrong answer to the built-in exercise with an ID. The test fails unless the status is
// "not yet". The caller may modify the verdict.
func (vs Verdicts) Of(t testing.TB, id string, w exercises.Wrong) *exercises.Verdict {
	t.Helper()
	get := Grade
	if vs.cache != nil {
		get = vs.cache.Grade
	}
	v, err := get(t.Context(), id, w)
	if err != nil || v.Status != grade.NotYet {
		t.Fatalf("%s/%s: %v, %+v", id, w.Name, err, v)
	}
	return v
}

// Grade grades an answer to a built-in exercise in a child of the current executable.
func Grade(ctx context.Context, id string, w exercises.Wrong) (*exercises.Verdict, error) {
	g := program.NewGrader()
	defer g.Close()
	return g.Grade(ctx, exercises.All().Find(id), w.Text,
		exercises.Options{Chapters: lessons.All(), Timeout: 5 * time.Minute})
}
