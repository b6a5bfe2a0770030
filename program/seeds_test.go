package program

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestLimitOfHistories checks that the time limit applies separately to each simulated run (or "history").
func TestLimitOfHistories(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "main.go")
	for _, c := range []struct{ body, want string }{
		{"time.Sleep(limit * 2 / 15)", "All 12 simulated runs passed"},
		{"select {}", "Simulated run 1 of 12 timed out. Reproduce it with --seed 1"},
	} {
		suite.WithLimit(t, time.Second, func(limit time.Duration) error {
			text := fmt.Sprintf("package main\n\nimport \"time\"\n\nconst limit = time.Duration(%d)\n\nfunc main() {\n\t%s\n}\n",
				limit, c.body)
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			out, err := Run(t.Context(), file, RunOptions{Stdout: io.Discard, Stderr: io.Discard, Histories: 12, Timeout: limit})
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(out.Note, c.want) {
				return fmt.Errorf("%s: %s, %v", c.body, out.Note, out.Mistakes)
			}
			return nil
		})
	}
}

// TestPausesOfHistories checks that time.Sleep normally returns at once in a simulated run. It must still wait if the
// program has another goroutine running, to give that goroutine time to finish.
func TestPausesOfHistories(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	const text = `package main

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Main(context.Context) error {
	c := NewCluster()
	defer c.Close()
	for range 20_000 { // real pauses would exceed the time limit
		time.Sleep(10 * time.Millisecond)
	}
	var done atomic.Bool
	go func() {
		for i := 0; i < 300_000; i++ {
		}
		done.Store(true)
	}()
	for range 20_000 {
		if done.Load() {
			return nil
		}
		time.Sleep(10 * time.Millisecond)
	}
	return errors.New("a goroutine of the program was not waited for")
}
`
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	out, err := Run(t.Context(), file, RunOptions{Stdout: io.Discard, Stderr: io.Discard, Histories: 2, Timeout: suite.Patience})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(out.Note, "All 2 simulated runs passed") {
		t.Errorf("%s, %v", out.Note, out.Mistakes)
	}
}

// TestHistoryThatDoesNotRepeat checks that a failed run is reported even if it passes when repeated with the same seed.
// The test program uses the real clock to fail on its first run only.
func TestHistoryThatDoesNotRepeat(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "main.go")
	const text = `package main

import (
	"context"
	"errors"
	"time"
)

func Main(context.Context) error {
	wait := time.Until(time.UnixMilli(%d))
	if wait <= 0 {
		return nil
	}
	time.Sleep(wait)
	return errors.New("the first time")
}
`
	suite.WithLimit(t, time.Second, func(limit time.Duration) error {
		if err := os.WriteFile(file, fmt.Appendf(nil, text, time.Now().Add(limit).UnixMilli()), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := Run(t.Context(), file, RunOptions{Stdout: io.Discard, Stderr: io.Discard, Histories: 2, Timeout: suite.Patience})
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(out.Note, "Simulated run 1 of 2 failed, but passed when it was repeated") || len(out.Mistakes) != 1 ||
			!strings.Contains(out.Mistakes[0].Text, "the first time") {
			return fmt.Errorf("%s, %v", out.Note, out.Mistakes)
		}
		return nil
	})
}
