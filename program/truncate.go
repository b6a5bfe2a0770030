package program

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	// maxText is how many bytes of a text go into what is said about a program: a panic with a text of a hundred
	// megabytes is a sentence, too. It is more than anybody reads.
	maxText = 8 << 10
	// maxCompared is how many bytes of what was wanted, and of what came, are told: other programs read them, and
	// a screen shows where they differ.
	maxCompared = 1 << 20
)

// short returns a text as it is told.
func short(s string) string { return upTo(s, maxText) }

func upTo(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return fmt.Sprintf("%s… (%d bytes total)", strings.ToValidUTF8(s[:most], ""), len(s))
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
		c.Finding, c.Want, c.Got = short(c.Finding), upTo(c.Want, maxCompared), upTo(c.Got, maxCompared)
		r.Checks[i] = c
	}
	return r
}
