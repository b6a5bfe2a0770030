package program_test

import (
	"bytes"
	"flag"
	"os"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

//go:generate go test -vet=off . -run StoredCosts -rewrite

var rewriteCosts = flag.Bool("rewrite", false, "regenerate exercises/referencecosts.txt")

// TestStoredCosts notices a change in how the engine counts, after which learners would be compared with old figures.
func TestStoredCosts(t *testing.T) {
	t.Parallel()
	const file = "../exercises/referencecosts.txt"
	stored, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	g := program.NewGrader()
	defer g.Close()
	var lines string
	for i, id := range lists.Filter(exercises.All().IDs(), func(id string) bool { return exercises.All().Find(id).Workload != nil }) {
		if !*rewriteCosts && i%suite.Size(20, 1) != 0 {
			continue
		}
		line, err := exercises.All().Find(id).MeasureReference(t.Context(), g, exercises.Options{Timeout: 5 * time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		lines += line
		if !*rewriteCosts && !bytes.Contains(stored, []byte(line)) {
			t.Errorf("the stored costs of %s are outdated: run go generate ./...", id)
		}
	}
	if *rewriteCosts {
		if err := os.WriteFile(file, []byte(lines), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
