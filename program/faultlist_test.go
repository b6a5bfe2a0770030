package program

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestFaultListsAreCapped checks that reports truncate long lists of faults. There are three such lists: the injected
// faults, the faults that reproduce a failure, and the faults that never occurred.
func TestFaultListsAreCapped(t *testing.T) {
	t.Parallel()
	const text = `package main

import (
	"context"
	"errors"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	events := 0
	err := c.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Stream("s").Source("*in", "*n", ops.Range(0, "*n").Out("*i"), HashPartition("*i"),
			Call(func() int { events++; return events }).Out("*events"))
		topologies.Query("q", In("*n"), "*sum", ops.Range(0, "*n").Out("*i"), AllPartition(),
			ops.CurrentTaskID().Out("*task"), OriginPartition(), aggs.Sum("*task").Out("*sum"))
	}), Launch{Tasks: 4})
	if err != nil {
		return err
	}
	for range 100 {
		c.Depot("M", "*in").Append(ctx, 1)
	}
	if _, err := c.Query("M", "q").Invoke(ctx, 25); err != nil {
		return err
	}
	c.Close()
	if events > 108 {
		return errors.New("more than eight duplicates")
	}
	return nil
}
`
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	missing := strings.Repeat("lose hop 9999;", 30)
	for _, c := range []struct {
		runs         int
		faults, want string
	}{
		{1, "double", `^Faults injected: (double hop \d+; ){7}double hop \d+ and \d+ more\.\n` +
			`\d+ duplicate messages were discarded: [a-z ]+\.$`},
		{1, missing, `^Faults injected: none\.\n(.* was not injected: .*\n){8}22 more faults were not injected\.$`},
		{20, "double", `^Simulated run \d+ of 20 failed\. Reproduce it with --seed \d+ --faults 'double'$`},
	} {
		out, err := Run(t.Context(), file,
			RunOptions{Stdout: io.Discard, Stderr: io.Discard, Histories: c.runs, Faults: c.faults})
		if err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(c.want).MatchString(out.Note) {
			t.Errorf("the note is %q, want a match for %s; mistakes: %v", out.Note, c.want, out.Mistakes)
		}
	}
}
