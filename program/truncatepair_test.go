package program

import (
	"fmt"
	"strings"
	"testing"
)

func TestTruncationKeepsTheDifference(t *testing.T) {
	same := strings.Repeat("a", maxCompared)
	for _, format := range []string{`"%s%s"`, `["%s" "%s"]`, "%s%s"} {
		want, got := truncatePair(fmt.Sprintf(format, same, "Y"), fmt.Sprintf(format, same, "Z"))
		if !strings.Contains(want, "Y") || !strings.Contains(got, "Z") || len(got) > maxCompared {
			t.Errorf("%s: got %.40s and %.40s", format, want, got)
		}
	}
}
