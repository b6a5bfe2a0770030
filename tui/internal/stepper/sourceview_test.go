package stepper

import "testing"

// TestLacks checks that a position in the grader's source is recognized as being outside the learner's file.
func TestLacks(t *testing.T) {
	s := NewSourceFile("main.go", "package main\n")
	for at, want := range map[string]bool{"main.go:9:1": false, "grader.go:9:1": true, "": false} {
		if got := s.IsElsewhere(at); got != want {
			t.Errorf("%q: %v", at, got)
		}
	}
}
