package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// pageCountProgram is a test program that counts page visits in a PState. KEY is a placeholder for the PState's key
// type. The program always appends strings, so a test can make the topologies fail by replacing KEY with Long.
const pageCountProgram = `package main

import (
	"context"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Hits = Module("Hits", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*batched", Random)
	setup.DeclareDepot("*streamed", Random)
	mb := topologies.Microbatch("mb")
	mb.DeclarePState("$$mb", MapSchema(KEY, Long))
	mb.Source("*batched", "%h", Batch(
		Invoke("%h").Out("*page"),
		HashPartition("*page"),
		Compound("$$mb", M{"*page": aggs.Count()}),
	))
	s := topologies.Stream("s")
	s.DeclarePState("$$s", MapSchema(KEY, Long))
	s.Source("*streamed", "*page", HashPartition("*page"),
		LocalTransform("$$s", Key("*page"), NilToVal(0), Term(ops.Inc)))
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Hits, Launch{Tasks: 4}); err != nil {
		return err
	}
	for range 2 {
		_, _ = c.Depot("Hits", "DEPOT").Append(ctx, "a") // a stream topology that fails is an error here
	}
	for {
		info, err := c.MicrobatchInfo(ctx, "Hits", "mb")
		if err != nil || END {
			return err
		}
		time.Sleep(5 * time.Millisecond)
	}
}
`

// runModes lists the ways to run a program. In the "compiled" mode, reported source positions have no column.
var runModes = []struct {
	name    string
	options RunOptions
	run     func(ctx context.Context, file string, o RunOptions) (*Outcome, error)
}{
	{"threads", RunOptions{}, Run},
	{"seed", RunOptions{Seed: 3, Histories: 1}, Run},
	{"seeds", RunOptions{Histories: 5}, Run},
	{"faults", RunOptions{Ordered: true, Faults: "delay"}, Run},
	{"compiled", RunOptions{}, RunNative},
}

// TestHindered checks that every run mode reports a failing topology in Outcome.Hindered. The report must appear even
// if the program never receives the error or never exits.
func TestHindered(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, c := range []struct {
		name, key, depot, end string
		wantPos, want         string // the expected position and message; "" if nothing fails
		timesOut              bool
	}{
		{"microbatch", "Long", "*batched", "info.Failed > 0", "main.go:20:3",
			"topology mb is failing (2 records pending): ", false},
		{"stream", "Long", "*streamed", "info.Failed == 0", "main.go:25:3",
			"topology s is failing (2 records pending): ", false},
		{"late", "Long", "*batched", "info.Records > 2", "main.go:20:3",
			"topology mb is failing (2 records pending): ", true},
		{"well", "String", "*batched", "info.Records == 2", "", "", false},
		{"waits", "String", "*batched", "info.Records > 2", "", "", true},
	} {
		for _, mode := range runModes {
			if mode.name == "compiled" && c.name != "late" || c.name == "waits" && mode.name != "seed" {
				continue // skip the slow combinations
			}
			t.Run(c.name+"/"+mode.name, func(t *testing.T) {
				if c.timesOut {
					t.Parallel()
				}
				file := filepath.Join(t.TempDir(), "its.go")
				text := strings.NewReplacer("KEY", c.key, "DEPOT", c.depot, "END", c.end).Replace(pageCountProgram)
				if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
				at := strings.Replace(c.wantPos, "main.go", "its.go", 1)
				if mode.name == "compiled" {
					at = strings.TrimSuffix(at, ":3")
				}
				try := func(limit time.Duration) error {
					o := discardOutput(mode.options)
					o.Timeout = limit
					out, err := mode.run(t.Context(), file, o)
					if errors.Is(err, exercises.ErrNoToolchain) {
						t.Skip(err)
					}
					if err != nil {
						t.Fatal(err)
					}
					hasReplayHint := strings.HasSuffix(out.Note,
						"was still failing at the end of at least one run. Reproduce the failure with --seed 1")
					switch {
					case c.want == "" && len(out.Hindered) > 0:
						return fmt.Errorf("nothing fails: %v", out.Hindered)
					case c.want != "" && (len(out.Hindered) != 1 || out.Hindered[0].At != at ||
						!strings.HasPrefix(out.Hindered[0].Text, c.want)):
						return fmt.Errorf("got %v, want at %s: %s…", out.Hindered, at, c.want)
					case hasReplayHint != (mode.name == "seeds" && c.want != "" && !c.timesOut):
						return fmt.Errorf("it notes %q", out.Note)
					case !c.timesOut && len(out.Mistakes) > 0:
						return fmt.Errorf("it ends well: %v", out.Mistakes)
					case c.timesOut && (len(out.Mistakes) != 1 || strings.Contains(out.Mistakes[0].Text, "too large") ||
						strings.HasSuffix(out.Mistakes[0].Text, topologyFails) != (c.want != "")):
						return fmt.Errorf("at the limit: %v", out.Mistakes)
					}
					return nil
				}
				if c.timesOut {
					suite.WithLimit(t, time.Second, try)
				} else if err := try(suite.Patience); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// TestNotHinderedByFaults checks that an injected fault causes a retry, and is not reported as a failing topology.
func TestNotHinderedByFaults(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "main.go")
	// Make the program retry MicrobatchInfo after an error, because an injected crash can make that call fail too.
	text := strings.NewReplacer("KEY", "String", "DEPOT", "*streamed", "err != nil || END",
		"err == nil && info.Failed == 0").Replace(pageCountProgram)
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, faults := range []string{"lose hop 1; lose hop 2", "stop; lose"} {
		for _, histories := range []int{0, suite.Size(30, 300)} {
			out, err := Run(t.Context(), file, RunOptions{
				Stdout: io.Discard, Stderr: io.Discard, Faults: faults, Histories: histories, Ordered: histories == 0,
			})
			if err != nil || len(out.Mistakes)+len(out.Hindered) > 0 || strings.Contains(out.Note, "fail") {
				t.Errorf("%s, %d histories: %v %+v", faults, histories, err, out)
			}
		}
	}
}

// TestHinderedAndReturned checks that a topology's failure is not reported twice when Main also returns it as an error.
func TestHinderedAndReturned(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	text := strings.NewReplacer("KEY", "Long", "DEPOT", "*streamed", "END", "info.Records == 0",
		"_, _ = c.Depot(\"Hits\", \"*streamed\").Append(ctx, \"a\")",
		"if _, err := c.Depot(\"Hits\", \"*streamed\").Append(ctx, \"a\"); err != nil {\nreturn err\n}").Replace(
		strings.ReplaceAll(pageCountProgram, "DEPOT", "*streamed"))
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, mode := range runModes {
		if mode.name == "compiled" && !suite.Long() {
			continue // compiling is slow, and TestHindered already covers it
		}
		out, err := mode.run(t.Context(), file, discardOutput(mode.options))
		if errors.Is(err, exercises.ErrNoToolchain) {
			continue
		}
		if err != nil || len(out.Mistakes) != 1 || len(out.Hindered) > 0 ||
			!strings.Contains(out.Mistakes[0].Text, "topology s failed") && out.Mistakes[0].Text != "the program failed: exit status 1" {
			t.Errorf("%s: %v %+v", mode.name, err, out)
		}
	}
}

// TestHinderedAndExits checks that a failing topology is reported even if the program exits through log.Fatal.
func TestHinderedAndExits(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	text := strings.NewReplacer("KEY", "Long", "DEPOT", "*streamed", "END", "info.Failed == 0", "func Main(", "func run(",
		"\t\"context\"\n", "\t\"context\"\n\t\"log\"\n").Replace(pageCountProgram) + `
func main() { log.Fatal(run(context.Background())) }
`
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, mode := range runModes {
		if mode.name == "compiled" && !suite.Long() {
			continue // slow, and TestHindered already tests the compiled mode
		}
		out, err := mode.run(t.Context(), file, discardOutput(mode.options))
		if errors.Is(err, exercises.ErrNoToolchain) {
			continue
		}
		if err != nil || len(out.Mistakes) != 1 || len(out.Hindered) != 1 ||
			!strings.HasPrefix(out.Hindered[0].Text, "topology s is failing (2 records pending): ") {
			t.Errorf("%s: %v %+v", mode.name, err, out)
		}
	}
}

func discardOutput(o RunOptions) RunOptions {
	o.Stdout, o.Stderr = io.Discard, io.Discard
	return o
}
