package workshop

import (
	"fmt"
	"strings"
	"testing"
)

// The tests of carrying are in workshop/internal/merge, whose test binary has a grader.

// BenchmarkPassFirstHandler measures the work between a pass and its verdict.
func BenchmarkPassFirstHandler(b *testing.B) {
	f, err := Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	e := f.appChain()[0]
	for i := 0; b.Loop(); i++ {
		answer := strings.ReplaceAll(string(e.Solution), "*since", fmt.Sprint("*t", i))
		if err := f.Graded(e, []byte(answer), Passed); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkAppNotices(b *testing.B) {
	f, err := Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	for _, e := range f.appChain() {
		if err := f.Graded(e, e.Solution, Passed); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		f.AppNotices()
	}
}
