package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// In these answers, the write of the wrong value is correct. Several lines could be the cause, so none has a caret.
func TestSuspectsOtherThanTheWrite(t *testing.T) {
	t.Parallel()
	g := NewGrader()
	defer g.Close()
	cases := []struct{ id, wrong, code, text string }{
		{"polls", "random-depot", "DeclareDepot", "no partitioner follows"},
		{"polls", "hop-between", `HashPartition("*poll")`, "the first attempt ended"},
		{"orders", "last", "aggs.Last", "part of line"},
		{"polls", "never-retries", "NoRetry", "has not retried"},
		{"polls", "tried-alone", "s.Source", "overtook a retry"},
		{"polls", "no-voters", `HashPartition("*by")`, "with no write to $$voters"},
		{"accounts", "copies-both-decide", "HashPartition", "another record changed"},
		{"ancestors", "limited-depth", "300", "If("},
		{"meter-readings", "not-subindexed", "DeclarePState", "the schema"},
		{"new-requirements", "no-backfill", "SourceWith", "has processed no record"},
	}
	for _, c := range cases[:suite.Size(3, len(cases))] {
		all := exercises.All().Find(c.id).Wrong()
		text := string(all[slices.IndexFunc(all, func(w exercises.Wrong) bool { return w.Name == c.wrong })].Text)
		failed, _ := firstFailure(t, g, c.id, text)
		found := slices.ContainsFunc(failed.LookAt(), func(s string) bool {
			var line int
			_, err := fmt.Sscanf(s, "main.go:%d", &line)
			return err == nil && strings.Contains(s, c.text) && strings.Contains(strings.Split(text, "\n")[line-1], c.code)
		})
		if !found || failed.At != "" {
			t.Errorf("%s/%s: caret at %q, suspects %q", c.id, c.wrong, failed.At, failed.LookAt())
		}
	}
}
