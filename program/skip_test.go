package program_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/program"
)

const failingText = `package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Numbers = Module("Numbers", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*numbers", Random)
	s := topologies.Stream("s")
	s.Source("*numbers", "*n", If(ops.Eq("*n", 2), Throw("two is refused")))
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Numbers, Launch{Tasks: 8, Threads: 4}); err != nil {
		return err
	}
	for n := range 4 {
		if _, err := c.Depot("Numbers", "*numbers").Append(ctx, n); err != nil {
			return err
		}
	}
	return nil
}
`

// TestSkip checks that a failing record on the skip list is skipped, even if the program exits right after the append.
func TestSkip(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(failingText), 0o644); err != nil {
		t.Fatal(err)
	}
	firstEntry := func(kind journal.Kind, o program.RunOptions) *journal.Entry {
		o.Journal, o.Seed = true, 7
		out, err := program.Run(t.Context(), file, o)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range out.Journal {
			if e.Kind == kind {
				return e
			}
		}
		t.Fatalf("there is no %s in the run: %v", kind, out.Mistakes)
		return nil
	}
	failed := firstEntry(journal.Fail, program.RunOptions{}).Work()
	for range 5 {
		skipped := firstEntry(journal.Skip, program.RunOptions{Skip: []journal.Work{failed}}).Work()
		if skipped != failed {
			t.Errorf("skipped %v, not %v", skipped, failed)
		}
	}
}
