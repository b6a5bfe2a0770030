package program_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

//go:generate go test -tags medium -vet=off . -run StoredCosts|StoredCheckCounts -rewrite

var rewrite = flag.Bool("rewrite", false, "regenerate referencecosts.txt and checkcounts.txt in package exercises")

// checkStored checks a file that has lines for each exercise. Without -rewrite, the default suite measures only a
// sample, and the exercises that have no line.
func checkStored(
	t *testing.T, file string, all []*exercises.Exercise, measure func(*exercises.Exercise) (string, error),
) {
	stored, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var lines string
	for i, e := range all {
		line := regexp.MustCompile(`(?m)(^` + e.ID + ` .*\n)+`).FindString(string(stored))
		if *rewrite || line == "" || i%suite.Size(20, 1) == 0 {
			if line, err = measure(e); err != nil {
				t.Fatal(err)
			}
		}
		lines += line
	}
	suite.Golden(t, file, lines)
}

// TestStoredCosts notices a change in how the engine counts, after which learners would be compared with old figures.
func TestStoredCosts(t *testing.T) {
	t.Parallel()
	g := grader(t)
	measured := lists.Filter(exercises.All().Exercises, func(e *exercises.Exercise) bool { return e.Workload != nil })
	checkStored(t, "../exercises/referencecosts.txt", measured, func(e *exercises.Exercise) (string, error) {
		return e.MeasureReference(t.Context(), g, patient)
	})
}

func TestStoredCheckCounts(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	checkStored(t, "../exercises/checkcounts.txt", interpreted(), func(e *exercises.Exercise) (string, error) {
		v, err := g.Grade(t.Context(), e, e.Solution, patient)
		if err != nil {
			return "", err
		}
		if v.Status != grade.Passed {
			return "", fmt.Errorf("the solution of %s does not pass", e.ID)
		}
		return fmt.Sprintln(e.ID, len(v.Checks)), nil
	})
}
