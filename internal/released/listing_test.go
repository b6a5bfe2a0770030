package released

import (
	"regexp"
	"strings"
	"testing"
)

func TestListingAcceptsOnlyIntendedRemovals(t *testing.T) {
	recorded := []string{"kept", "gone"}
	for _, c := range []struct {
		name              string
		current, intended []string
		want              string
	}{
		{"addition", []string{"kept", "gone", "new"}, nil, "^$"},
		{"removal", []string{"kept"}, nil, "^removed .*\njson.txt gone$"},
		{"intended removal", []string{"kept"}, []string{"json.txt gone"}, "^$"},
		{"entry of another check", []string{"kept"}, []string{"names.txt gone"}, "^removed .*\njson.txt gone$"},
		{"entry for a kept line", recorded, []string{"json.txt kept"}, "^not removed .*\njson.txt kept$"},
		{"entry for an unreleased line", recorded, []string{"json.txt other"}, "^not removed .*\njson.txt other$"},
	} {
		got := strings.Join(compareListing("json.txt", recorded, c.current, c.intended), "\n")
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// No check would report an entry as stale if the entry did not name one.
func TestRemovalsNameACheck(t *testing.T) {
	valid := regexp.MustCompile(`^(#|(apidiff|names\.txt|commands\.txt|json\.txt) \S)`)
	for _, line := range lines(removals) {
		if !valid.MatchString(line) {
			t.Errorf("this line of removals.txt does not start with the name of a check: %s", line)
		}
	}
}
