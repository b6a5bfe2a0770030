//go:build medium

package bench

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestImportBenchmarks(t *testing.T) {
	suite.OnlyLong(t)
	suite.ShareBuildCache(t)
	small := importBenchmark{records: 2000, rounds: 1}
	for _, b := range []Benchmark{{"import", small.untyped}, {"import-typed", small.typed}} {
		t.Run(b.Name, func(t *testing.T) {
			checkNoLeaks(t)
			switch f, err := b.Measure(t.Context()); {
			case err != nil:
				t.Fatal(err)
			case f.Skipped != "":
				t.Skip(f.Skipped)
			case f.Name != b.Name || f.Value <= 0 || f.PeerValue <= 0:
				t.Errorf("got %v, want a result for both systems", f)
			}
		})
	}
}

func TestImportBenchmarkChecksTheCount(t *testing.T) {
	suite.OnlyLong(t)
	storesNothing, err := exec.LookPath("true")
	if err != nil {
		t.Skip(err)
	}
	_, err = importBenchmark{records: 10}.appendFile(t.Context(), storesNothing, filepath.Join(t.TempDir(), "in"), false)
	if err == nil || !strings.Contains(err.Error(), "the depot has 0 records") {
		t.Errorf("got the error %v, want one about the number of records", err)
	}
}
