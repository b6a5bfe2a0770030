//go:build unix && medium

package differential

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// A difference is a value of a probe that has changed since the release. all has the probe's current values.
type difference struct {
	key, was, now string
	all           map[string]string
}

const (
	missing = "(missing)" // stands for a value that a probe no longer has
	failure = "error"     // is the key of a difference if the probe now fails
)

// A correction is an intended difference from the latest release. manual is the passage of the changelog that describes
// it to users.
type correction struct {
	name, manual string
	covers       func(d difference) bool
}

// corrections becomes empty when the next release is recorded.
var corrections = []correction{
	{"revision", "reads `revision` from `nodes --json`", func(d difference) bool {
		return d.key == "[].revision has the type json.Number" && d.now == missing
	}},
	{"damage", "If an update that used to print a warning is now refused", func(d difference) bool {
		return strings.HasPrefix(d.key, "refusals of damage in version ") && d.was == "0" && d.now != missing
	}},
	{"lossy", "a Go type that cannot hold it is now an error", func(d difference) bool {
		return d.key == failure && lossyConversion.MatchString(d.now)
	}},
}

// The names of the generated types without exported fields start with Hidden.
var lossyConversion = regexp.MustCompile(
	`float32: .* is out of range|become the same|has no exported fields|Go type \S*Hidden`)

func TestManualNamesCorrections(t *testing.T) {
	page, err := os.ReadFile(root + "/CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	for _, c := range corrections {
		if !strings.Contains(text, c.manual) {
			t.Errorf("the manual does not describe the correction %s: %q is missing", c.name, c.manual)
		}
	}
}

// A correction must not hide the opposite change, a failure, or a change to another value.
func TestCorrectionsAreNarrow(t *testing.T) {
	reset := correction{name: "reset", covers: func(d difference) bool { return d.key == "a" && d.now == "0" }}
	values := func(a, b string) result { return result{Values: map[string]string{"a": a, "b": b}} }
	for _, c := range []struct {
		want, got result
		accepted  bool
	}{
		{values("1", "1"), values("1", "1"), true},
		{values("1", "1"), values("0", "1"), true},
		{values("0", "1"), values("1", "1"), false},
		{values("1", "1"), values("0", "0"), false},
		{values("1", "1"), result{Values: map[string]string{"a": "0"}}, false},
		{values("1", "1"), result{Err: "refused"}, false},
	} {
		if err := checkResult([]correction{reset}, c.want, c.got, map[string]int{}); (err == nil) != c.accepted {
			t.Errorf("from %v to %v: got %v", c.want, c.got, err)
		}
	}
}
