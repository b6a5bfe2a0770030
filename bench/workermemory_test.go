//go:build medium

package bench

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestMemoryAndDiskTargets checks that memory and disk usage meet the benchmarks' targets. These targets must hold on
// any machine, however slow.
func TestMemoryAndDiskTargets(t *testing.T) {
	suite.OnlyLong(t)
	small := memorySize{documents: 5000, budget: 3 * worker.MinBudget / 2}
	for name, run := range map[string]func(context.Context) (Figure, error){
		"worker-memory":        small.measure,
		"trim-disk":            trimDisk(5000, 1),
		"trim-disk-replicated": trimDisk(5000, factor),
	} {
		t.Run(name, func(t *testing.T) {
			checkNoLeaks(t)
			f, err := Benchmark{name, run}.Measure(t.Context())
			switch {
			case err != nil:
				t.Fatal(err)
			case f.Skipped != "":
				t.Skip(f.Skipped)
			case f.Failed != "" || f.Value <= 0 || f.Ratio >= 1:
				t.Error(f)
			default:
				t.Log(f)
			}
		})
	}
}
