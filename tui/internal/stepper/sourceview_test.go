package stepper

import "testing"

// TestLacks checks that SourceFile.IsElsewhere recognizes a position outside the learner's file, such as one in
// grader.go.
func TestLacks(t *testing.T) {
	s := NewSourceFile("main.go", "package main\n")
	for at, want := range map[string]bool{"main.go:9:1": false, "grader.go:9:1": true, "": false} {
		if got := s.IsElsewhere(at); got != want {
			t.Errorf("%q: %v", at, got)
		}
	}
}
