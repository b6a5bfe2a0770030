package engine

import (
	"fmt"
	"testing"
)

// TestRemovedSources checks which topologies and sources are reported as removed by an update. A source must be omitted
// if its topology or depot was removed too.
func TestRemovedSources(t *testing.T) {
	numbered := func(names ...string) *numbers {
		n := &numbers{}
		n.begin()
		for _, name := range names {
			n.object(name)
		}
		return n
	}
	old := numbered("*d", "*old", "*m", "$$p", "query q",
		"topology a", "topology a source *d", "topology a source *d id x",
		"topology a source *old", "topology a source *m*theirs of module 3", "microbatch b", "microbatch b source *d")
	for _, c := range []struct {
		updated *numbers
		want    string
	}{
		{old, "[]"},
		{numbered("*d", "*m", "topology a", "topology a source *d"), "[{b } {a *d} {a *m}]"},
		{numbered("*d", "*m", "topology b", "topology b source *d"), "[{b } {a }]"},
	} {
		if got := fmt.Sprint(old.removedSources(c.updated)); got != c.want {
			t.Errorf("of %v gone are %s, want %s", c.updated.names(), got, c.want)
		}
	}
}
