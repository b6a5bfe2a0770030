package process

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestFailureLog(t *testing.T) {
	now := time.Unix(1e9, 0)
	l := newFailureLog(func() time.Time { return now })
	record := func(offset int64, attempt int, cause task.Cause, text string) task.FailedAttempt {
		return task.FailedAttempt{
			Work:    journal.Work{Topology: "count", Depot: "*words", Partition: 2, Offset: offset},
			Attempt: attempt, Why: &task.Failure{Topology: "count", At: "words.go:9:3", Cause: cause, Text: text},
		}
	}
	lines := func() (out []string) {
		for len(l.lines) > 0 {
			out = append(out, <-l.lines)
		}
		return out
	}
	expect := func(want ...string) {
		t.Helper()
		if got := lines(); !slices.Equal(got, want) {
			t.Errorf("logged %q, want %q", got, want)
		}
	}
	const words = "topology count, depot *words, partition 2, "

	for offset := range int64(500) {
		l.add(record(offset, 1, task.CauseBatch, "another record failed"))
	}
	expect(words + "offset 0: attempt 1 failed: words.go:9:3: another record failed")
	for attempt := 1; attempt <= 9; attempt++ {
		l.add(record(500, attempt, task.CauseThrown, "bad\nready 1"))
	}
	expect(words+`offset 500: attempt 1 failed: words.go:9:3: bad\nready 1`,
		words+`offset 500: attempt 2 failed: words.go:9:3: bad\nready 1`)

	now = now.Add(time.Minute)
	last := record(500, 10, task.CauseThrown, "bad\nready 1")
	last.Final = true
	l.add(last)
	expect(words + `offset 500: attempt 10 failed and will not be retried: words.go:9:3: bad\nready 1` +
		" (7 similar failures of this topology were not logged)")

	for offset := range int64(500) {
		l.add(record(offset, 1, task.CausePanic, strings.Repeat("é", 5000)))
	}
	if got := lines(); len(got) != 100 || len(got[0]) > maxFailureBytes+100 {
		t.Errorf("a flood of long errors gives %d lines", len(got))
	}
	l.add(task.FailedAttempt{Work: journal.Work{Topology: "sum"}, Microbatch: 4, Attempt: 1, Why: &task.Failure{Text: "no"}})
	expect("topology sum, microbatch 4: attempt 1 failed: no")

	// Check that l.add does not block, and that memory stays bounded, even if nobody reads the log lines.
	for offset := range int64(3 * maxFailures) {
		now = now.Add(time.Second)
		l.add(record(offset, 1, task.CauseThrown, "bad"))
	}
	if len(l.logged) > maxFailures {
		t.Errorf("%d failures are remembered", len(l.logged))
	}
}
