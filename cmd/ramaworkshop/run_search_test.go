package main

import (
	"errors"
	"io"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestSearchExitStatus(t *testing.T) {
	for verdict, want := range map[sched.Verdict]error{
		sched.Covered: nil, sched.Counterexample: exit(exitNotYet),
		sched.Incomplete: exit(exitBroken), sched.NotDeterministic: exit(exitBroken),
	} {
		out := &program.Outcome{Search: &program.Search{Verdict: verdict}}
		if got := tellSearch(io.Discard, "main.go", program.RunOptions{}, out); !errors.Is(got, want) {
			t.Errorf("verdict %d: got %v, want %v", verdict, got, want)
		}
	}
}
