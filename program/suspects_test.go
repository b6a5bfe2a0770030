package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// In these answers, the write of the wrong value is correct, and the trace must have the line that is not.
func TestTraceHasTheCause(t *testing.T) {
	t.Parallel()
	g := NewGrader()
	defer g.Close()
	cases := []struct{ id, wrong, code, text string }{
		{"polls", "random-depot", "DeclareDepot", "no partitioner follows"},
		{"polls", "hop-between", `HashPartition("*poll")`, "the first attempt ended"},
		{"orders", "last", "Compound", "$$"},
		{"schema-errors", "age-left", "return Path", "failed, and wrote nothing"},
		{"my-lists", "omits-unnamed", "Filter", "stopped"},
		{"invoices", "wraps-around", "LocalTransform", "16 to 1"},
		{"mend-the-counts", "no-ack", "LocalTransform", "with no AckReturn"},
		{"write-a-closure", "both-skips-false", "Emit", "emitted"},
		{"polls", "never-retries", "NoRetry", "has not retried"},
		{"polls", "tried-alone", "s.Source", "overtook this retry"},
		{"polls", "no-voters", `HashPartition("*by")`, "with no write to $$voters"},
		{"accounts", "copies-both-decide", "HashPartition", "another record changed"},
		{"ancestors", "limited-depth", "300", "true"},
		{"meter-readings", "not-subindexed", "DeclarePState", "the schema"},
		{"new-requirements", "no-backfill", "SourceWith", "has processed no record"},
	}
	for _, c := range cases[:suite.Size(3, len(cases))] {
		all := exercises.All().Find(c.id).Wrong()
		text := string(all[slices.IndexFunc(all, func(w exercises.Wrong) bool { return w.Name == c.wrong })].Text)
		failed, _ := firstFailure(t, g, c.id, text)
		found := failed.Trace != nil && slices.ContainsFunc(*failed.Trace, func(s history.Step) bool {
			var line int
			_, err := fmt.Sscanf(s.At, "main.go:%d", &line)
			return err == nil && strings.Contains(s.Text, c.text) && strings.Contains(strings.Split(text, "\n")[line-1], c.code)
		})
		if !found {
			t.Errorf("%s/%s: %v", c.id, c.wrong, failed.Trace)
		}
	}
}
