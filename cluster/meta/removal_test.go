package meta

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestSetRemoved applies encoded commands, both as this release does and as one that does not know them.
func TestSetRemoved(t *testing.T) {
	s, earlier := &State{Cluster: "c"}, &State{Cluster: "c"}
	set := func(node string, removed bool) {
		t.Helper()
		b, err := Command{Do: &SetRemoved{node, removed}}.Encode()
		if err != nil || !bytes.Contains(b, []byte(`"format":1,`)) {
			t.Fatal(string(b), err)
		}
		apply := func(s *State, b []byte) *State {
			c, err := DecodeCommand(b)
			if err == nil {
				s, _, err = s.Apply(c)
			}
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		s, earlier = apply(s, b), apply(earlier, bytes.Replace(b, []byte(`"optional"`), []byte(`"unknown"`), 1))
	}
	set("a", true)
	set("b", true)
	set("a", true)
	before := s
	set("b", false)
	set(strings.Repeat("x", maxNodeName+1), true)
	if !slices.Equal(before.Removed, []string{"b", "a"}) || !slices.Equal(s.Removed, []string{"a"}) {
		t.Errorf("removed %q, and then %q", before.Removed, s.Removed)
	}
	for n := range 2 * maxRemoved {
		set(fmt.Sprint(n), true)
	}
	b, err := s.Encode()
	if err == nil {
		s, err = DecodeState(b)
	}
	if err != nil || len(s.Removed) != maxRemoved || s.Removed[0] != fmt.Sprint(maxRemoved) {
		t.Errorf("removed %q: %v", s.Removed, err)
	}
	if earlier.Version != s.Version || earlier.Cluster != "c" || earlier.Removed != nil {
		t.Errorf("an earlier release has %+v at version %d", earlier, s.Version)
	}
}

// A leader of v0.7.0 commits only the fields that it knows.
func TestRejoinUnderAnEarlierLeader(t *testing.T) {
	c := Command{Do: &SetRemoved{Node: "a"}}
	for range 2 { // to the leader, and then into its log
		b, err := c.Encode()
		if err == nil {
			c, err = DecodeCommand(bytes.Replace(b, []byte(`"optional"`), []byte(`"unknown"`), 1))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s, _, err := (&State{Cluster: "c", Removed: []string{"a", "b"}}).Apply(c)
	if err != nil || s.Cluster != "c" || !slices.Equal(s.Removed, []string{"b"}) {
		t.Errorf("got %+v, %v", s, err)
	}
}
