package exercises

import "testing"

// Without a stored report, each cost report has to measure the solution too.
func TestEveryWorkloadHasStoredCost(t *testing.T) {
	for _, e := range All().Exercises {
		for _, source := range e.references() {
			if e.Workload != nil && e.storedCost(source) == nil {
				t.Errorf("the stored costs of %s are missing or outdated: run go generate ./...", e.ID)
			}
		}
	}
}
