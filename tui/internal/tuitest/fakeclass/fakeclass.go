// Package fakeclass writes the progress files of a class for tests.
package fakeclass

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// WriteLearner writes the exported progress file of learner n. The learner has passed the given number of exercises,
// and has been failing the next one for n%12 minutes.
func WriteLearner(t testing.TB, dir string, n, passed int) {
	all, now := exercises.All().Exercises, time.Now()
	var records []string
	for _, e := range all[:passed] {
		records = append(records, fmt.Sprintf(`%q: {"passed_at": %q, "failing_since": %[2]q, "active_at": %[2]q}`,
			e.ID, now.Format(time.RFC3339)))
	}
	current := "null"
	if passed < len(all) {
		current = fmt.Sprintf(`{"exercise": %q, "different_attempts": 3, "since": %q,
			"finding": {"check": "the counts", "code": "wrong-task"}}`,
			all[passed].ID, now.Add(-time.Duration(n%12)*time.Minute).Format(time.RFC3339))
	}
	text := fmt.Sprintf(`{"version": 1, "name": "Pupil %d", "exported_at": %q, "exercises": {%s}, "current": %s}`,
		n, now.Format(time.RFC3339), strings.Join(records, ","), current)
	if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(n)), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
