package sandbox

import (
	"strings"
	"testing"
)

// TestOutputEndsWell checks how output is cut off at the limit. The cut must come at the end of a line or, if the line
// is very long, between two characters. A notice must follow.
func TestOutputEndsWell(t *testing.T) {
	long := strings.Repeat("ä", 300)
	for _, c := range []struct {
		limit  int
		prints []string
		want   string
	}{
		{8, []string{"one\n", "two\n"}, "one\ntwo\n"},
		{9, []string{"one\n", "two\n", "three\n", "four\n"}, "one\ntwo\n" + tooMuch},
		{9, []string{"one\ntwo\nthree\n"}, "one\ntwo\n" + tooMuch},
		{501, []string{long, "\n"}, long[:500] + tooMuch},
		{500, []string{long, "\n"}, long[:500] + tooMuch},
		{601, []string{long, "\n", "more"}, long + "\n" + tooMuch},
	} {
		var got strings.Builder
		o := NewOutput(&got, c.limit)
		for _, s := range c.prints {
			if n, err := o.Write([]byte(s)); n != len(s) || err != nil {
				t.Errorf("wrote %d of %d bytes: %v", n, len(s), err)
			}
		}
		if got.String() != c.want {
			t.Errorf("%d bytes of %.20q: got %q", c.limit, c.prints, got.String())
		}
	}
}
