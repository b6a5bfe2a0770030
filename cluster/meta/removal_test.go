package meta

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestSetRemoved(t *testing.T) {
	s := &State{Cluster: "c"}
	set := func(node string, removed bool) {
		t.Helper()
		b, err := Command{Do: &SetRemoved{node, removed}}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		s = applyStored(t, s, b)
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
}

func applyStored(t *testing.T, s *State, command []byte) *State {
	t.Helper()
	c, err := DecodeCommand(command)
	if err == nil {
		s, _, err = s.Apply(c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestStoredRemovals replays the forms that a removal and a return have in existing Raft logs.
func TestStoredRemovals(t *testing.T) {
	for command, want := range map[string]string{
		`{"format":1,"do":"found","with":{"node":"c","removed":true},"optional":"set-removed"}`:                         "a b c",
		`{"format":1,"do":"found","with":{"node":"a","removed":false,"cluster":"rejoined:a"},"optional":"set-removed"}`: "b",
		`{"format":1,"do":"found","with":{"cluster":"rejoined:b"}}`:                                                     "a",
	} {
		s := applyStored(t, &State{Cluster: "c", Removed: []string{"a", "b"}}, []byte(command))
		if s.Cluster != "c" || strings.Join(s.Removed, " ") != want {
			t.Errorf("%s: got cluster %s without %q, want %q", command, s.Cluster, s.Removed, want)
		}
	}
}
