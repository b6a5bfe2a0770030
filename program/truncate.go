package program

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

const (
	// maxText is the maximum size in bytes of a message about a program. A panic value, for
	// example, can be arbitrarily large.
	maxText = 8 << 10
	// maxCompared is the maximum size in bytes of an expected or actual value in a report. It is large because the UI
	// and other tools need complete values.
	maxCompared = 1 << 20
)

// short truncates a message to maxText bytes.
func short(s string) string { return truncate(s, maxText) }

func truncate(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return fmt.Sprintf("%s… (%d bytes total)", strings.ToValidUTF8(s[:limit], ""), len(s))
}

// truncatePair truncates an expected and an actual value. If that would cut off their first difference, it keeps the
// parts around the difference instead.
func truncatePair(want, got string) (string, string) {
	if max(len(want), len(got)) > maxCompared && brief.CommonPrefix(want, got) > maxCompared-maxText {
		return brief.Printer{}.PrintedPair(want, got, maxText)
	}
	return truncate(want, maxCompared), truncate(got, maxCompared)
}

func shortMistakes(ms []dataflow.Mistake) []dataflow.Mistake {
	for i := range ms {
		ms[i].Text = short(ms[i].Text)
	}
	return ms
}

func shortResult(r grade.Result) grade.Result {
	r.Reason = short(r.Reason)
	for i, c := range r.Checks {
		c.Finding = short(c.Finding)
		c.Want, c.Got = truncatePair(c.Want, c.Got)
		c.History = truncate(c.History, maxCompared)
		r.Checks[i] = c
	}
	return r
}
