package program_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// runMain generates a program, runs it, and returns its outcome and printed output. topologyStmt is the Go source of
// the stream topology's statements. mainBody is the Go source that Main runs after launching the module.
func runMain(t *testing.T, topologyStmt, mainBody string, timeout time.Duration) (*program.Outcome, string) {
	t.Helper()
	text := fmt.Sprintf(`package main

import (
	"context"
	"fmt"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Lists = Module("Lists", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := topologies.Stream("t")
	s.DeclarePState("$$p", MapSchema(String, Object))
	s.Source("*in", "*i", %s)
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Lists, Launch{Tasks: 1}); err != nil {
		return err
	}
	appends := func(n int, v func(i int) any) {
		for i := range n {
			if _, err := c.Depot("Lists", "*in").Append(ctx, v(i)); err != nil {
				panic(err)
			}
		}
	}
	fmt.Println("begun")
	%s
	return nil
}

var _ = strings.Repeat
`, topologyStmt, mainBody)
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	var printed bytes.Buffer
	out, err := program.Run(t.Context(), file, program.RunOptions{
		Stdout: &printed, Stderr: &printed, Journal: true, Ordered: true, Timeout: timeout,
	})
	if err != nil {
		t.Fatal(err)
	}
	return out, printed.String()
}

// TestJournalOfAGrowingList runs a program that keeps appending to a list. The journal entry of each write must contain
// both the old list and the new list in full.
func TestJournalOfAGrowingList(t *testing.T) {
	out, _ := runMain(t, `LocalTransform("$$p", Key("a"), AfterElem, TermVal("*i"))`,
		"appends(300, func(i int) any { return i })", time.Minute)
	if len(out.Mistakes) > 0 || out.Note != "" {
		t.Fatal(out.Mistakes, out.Note)
	}
	n := 0
	for _, e := range out.Journal {
		if e.Kind != journal.Write {
			continue
		}
		old, _ := e.Old.(*value.List)
		now, _ := e.New.(*value.List)
		if old.Len() != n || now.Len() != n+1 || now.At(n) != int64(n) || now.At(0) != int64(0) {
			t.Fatalf("write %d: %v", n, e)
		}
		n++
	}
	if n != 300 {
		t.Errorf("%d writes", n)
	}
}

// TestJournalOfLargeRecords checks that a run with many records of 1 MB succeeds. Records must be stored in full until
// the journal reaches its size limit, and truncated after that.
func TestJournalOfLargeRecords(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	out, _ := runMain(t, `LocalTransform("$$p", Key("a"), TermVal("*i"))`,
		`appends(60, func(i int) any { return fmt.Sprint(i, strings.Repeat("x", 1_000_000)) })`, 5*time.Minute)
	if len(out.Mistakes) > 0 || !strings.Contains(out.Note, "were truncated") {
		t.Fatal(out.Mistakes, out.Note)
	}
	whole, cut := 0, 0
	for _, e := range out.Journal {
		if e.Kind != journal.Append {
			continue
		}
		if s, _ := e.New.(string); len(s) > 1_000_000 && !e.Cut {
			whole++
		} else if e.Cut && strings.HasSuffix(s, "bytes total)") {
			cut++
		}
	}
	if whole < 20 || cut == 0 || whole+cut != 60 {
		t.Errorf("%d whole, %d cut", whole, cut)
	}
}

// TestJournalOfWhatDoesNotEnd runs a program that is killed at its time limit. The journal must still contain the
// program's writes.
func TestJournalOfWhatDoesNotEnd(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	suite.WithLimit(t, 500*time.Millisecond, func(limit time.Duration) error {
		out, printed := runMain(t, `LocalTransform("$$p", Key("a"), TermVal("*i"))`,
			"appends(3, func(i int) any { return i })\n\tfor {\n\t}", limit)
		writes := 0
		for _, e := range out.Journal {
			if e.Kind == journal.Write {
				writes++
			}
		}
		if writes != 3 || len(out.Mistakes) != 1 || printed != "begun\n" ||
			!strings.Contains(out.Mistakes[0].Text, fmt.Sprint("did not finish within ", limit)) {
			return fmt.Errorf("%d writes, %v, %q", writes, out.Mistakes, printed)
		}
		return nil
	})
}

// TestLongPanic checks that a long panic message is truncated.
func TestLongPanic(t *testing.T) {
	out, _ := runMain(t, `LocalTransform("$$p", Key("a"), TermVal("*i"))`,
		`appends(1, func(i int) any { return i })
	panic(strings.Repeat("no ", 1_000_000))`, time.Minute)
	if len(out.Mistakes) != 1 || len(out.Mistakes[0].Text) > 10_000 ||
		!strings.HasSuffix(out.Mistakes[0].Text, "… (3000007 bytes total)") {
		t.Errorf("%.200v", out.Mistakes)
	}
}
