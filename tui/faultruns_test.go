package tui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

const movesText = `package main

	s.Source("*moves", Keys("*from", "*to"),
		LocalTransform("$$chairs", Key("*from"), NilToVal(9), Term(ops.Dec)),
		HashPartition("*to"),
		LocalTransform("$$chairs", Key("*to"), NilToVal(0), Term(ops.Inc)),
	)
`

func movesModule() *rama.ModuleDef {
	return rama.Module("Moves", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*moves", rama.HashBy("from"))
		s := topologies.Stream("core")
		s.DeclarePState("$$chairs", rama.MapSchema(rama.String, rama.Long))
//line moves.go:3
		s.Source("*moves", rama.Keys("*from", "*to"),
			rama.LocalTransform("$$chairs", rama.Key("*from"), rama.NilToVal(9), rama.Term(ops.Dec)),
			rama.HashPartition("*to"),
			rama.LocalTransform("$$chairs", rama.Key("*to"), rama.NilToVal(0), rama.Term(ops.Inc)),
		)
	})
}

//line faultruns_test.go:43

// movesRun simulates an example program with the given faults. The program appends three records to the module from
// movesModule, and continues if an append fails.
func movesRun(_ context.Context, faults string) (Ran, error) {
	return runMoves(rama.Launch{Tasks: 4, Threads: 2}, faults)
}

func runMoves(l rama.Launch, faults string) (Ran, error) {
	countsMu.Lock()
	defer countsMu.Unlock()
	if faults == "lose the machine" {
		return Ran{}, errors.New("no machine")
	}
	var wrong []sched.Fault
	if faults != "" {
		var err error
		if wrong, err = sched.ParseFaults(faults); err != nil {
			return Ran{}, err
		}
	}
	r := &Repeat{Faults: faults, Command: "ramaworkshop run moves.go"}
	r.Under = func(_ context.Context, faults string) (Ran, error) { return runMoves(l, faults) }
	j, plan := journal.NewRecorder(0, nil), sched.NewPlan(1, wrong)
	plan.Told = func(c sched.Chance) { r.Chances = append(r.Chances, c) }
	old := runenv.Set(runenv.Settings{
		Journal: j, Seed: 1, Stdout: io.Discard, Scheduler: func(uint64) sched.Scheduler {
			s := sched.NewSim(1)
			s.Ordered, s.Plan = true, plan
			return s
		},
	})
	defer runenv.Set(old)
	ctx := context.Background()
	c := rama.NewCluster()
	if err := c.Launch(ctx, movesModule(), l); err != nil {
		return Ran{}, err
	}
	for range 3 {
		_, _ = c.Depot("Moves", "*moves").Append(ctx, rama.M{"from": "hall", "to": "attic"})
	}
	n, _ := c.PState("Moves", "$$chairs").SelectOne(ctx, rama.Key("hall"))
	_ = c.Close()
	return Ran{Output: fmt.Sprintln("hall", n), Text: movesText, Journal: j.Entries(), Repeat: r}, nil
}

func movesOptions(t *testing.T) StepOptions {
	ran, err := movesRun(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	return StepOptions{
		Title: "moves.go", Entries: ran.Journal, Source: Source{"moves.go", movesText}, Repeat: ran.Repeat,
	}
}

// TestFutures checks the side-by-side comparison of a program's original run and a rerun with an injected fault. The
// user must be able to step through either run.
func TestFutures(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		w, h := size[0], size[1]
		name := func(s string) string { return fmt.Sprintf("%s-%dx%d", s, w, h) }
		t.Run(name("futures"), func(t *testing.T) {
			t.Parallel()
			d := startStepper(t, w, h, movesOptions(t)).press("F").sees("entry 2 of", "stop task")
			d.press("l").sees("Press l again", "lose hop 1").press("f").sees("Nothing to compare yet")
			d.press("esc", "0", "F", "n").sees("lose hop 1", "stop task").golden(name("fault"))
			d.press("l").sees(`The data did not survive unchanged. If hop 1 is lost, $$chairs["hall"] ends`,
				"*moves #0 of task 2 failed: processing of the record timed", "processed.", "original run").golden(name("futures"))
			d.press("n").sees("▸").press("y").sees("copy the command: ramaworkshop run moves.go --faults", "'lose hop 1'")
			d.press("tab", "n", "p", "tab", "G", "s").sees("This is the run with hop 1 lost.", "read by a client")
			d.press("F").sees("entry 2 of").press("f").sees("original run").press("esc").misses("original run")
		})
	}
}

// TestFaultsAddUp checks that injecting a second fault keeps the first fault. The user must also be able to go back to
// the previous run.
func TestFaultsAddUp(t *testing.T) {
	o := movesOptions(t)
	d := startStepper(t, 120, 36, o).press("F", "n", "t").sees("If hop 1 is duplicated").press("s").sees("This is the run with hop 1 duplicated")
	d.press("$", "[", "F").sees("Already injected: double hop 1")
	d.press("s").sees("If task").press("y").sees("--faults 'double hop 1; stop task")
	d.press("tab", "s").sees("This is the original run.").press("F").sees("Already injected").press("f").sees("If task")
}

// TestAlign checks the rows of the side-by-side view of two runs. Every journal entry must appear exactly once, and two
// entries in the same row must be of the same kind.
func TestAlign(t *testing.T) {
	was, err := movesRun(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, faults := range []string{"lose hop 2", "double hop 1", "delay hop 2", "stop task 1 after write 1", "stop; lose; delay"} {
		is, err := movesRun(t.Context(), faults)
		if err != nil {
			t.Fatal(err)
		}
		seen := [2]map[int]bool{{}, {}}
		for _, r := range stepper.NewFaultRuns(was, is, sched.Fault{}, 0).Rows {
			for side, n := range r.Pos {
				if n > 0 && seen[side][n] {
					t.Errorf("%s: entry %d is there twice", faults, n)
				}
				seen[side][n] = true
			}
			if a, b := r.Pos[0], r.Pos[1]; a > 0 && b > 0 && was.Journal[a-1].Kind != is.Journal[b-1].Kind {
				t.Errorf("%s: %v beside %v", faults, was.Journal[a-1], is.Journal[b-1])
			}
		}
		for side, r := range []Ran{was, is} {
			if delete(seen[side], 0); len(seen[side]) != len(r.Journal) {
				t.Errorf("%s: %d of %d entries", faults, len(seen[side]), len(r.Journal))
			}
		}
	}
	for _, r := range stepper.NewFaultRuns(was, was, sched.Fault{}, 0).Rows {
		if !r.Identical() || r.Pos[0] != r.Pos[1] {
			t.Errorf("a run differs from itself: %+v", r)
		}
	}
}

// TestFaultsHaveEntries checks that each fault has a journal entry, and a lost message does not stay queued.
func TestFaultsHaveEntries(t *testing.T) {
	for faults, say := range map[string]string{
		"lose hop 2": "is lost", "double hop 1": "is delivered twice", "delay hop 2": "is delayed",
		"stop task 2 after write 1": "the machine crashes, loses its memory and restarts",
	} {
		ran, err := movesRun(t.Context(), faults)
		if err != nil {
			t.Fatal(err)
		}
		var said []string
		s := stepper.Entries(ran.Journal)
		for _, e := range s {
			if e.Kind != journal.Fault {
				continue
			}
			said = append(said, s.Describe(e))
			if hop := s.ByID(e.Cause); e.Why != string(sched.Stop) && (hop == nil || hop.Kind != journal.Hop || hop.To != e.Task) {
				t.Errorf("%s: entry %d is no hop to task %d", faults, e.Cause, e.Task)
			}
		}
		if len(said) != 1 || !strings.HasPrefix(said[0], faults+": ") || !strings.HasSuffix(said[0], say) {
			t.Errorf("%s is told as %q", faults, said)
		}
		if waits := journal.At(s, len(s)).Modules["Moves"].Waiting; len(waits) > 0 {
			t.Errorf("%s: in the end events wait: %v", faults, waits)
		}
	}
}

func TestPlainFutures(t *testing.T) {
	o := movesOptions(t)
	out := typing(t, func(in io.Reader, out io.Writer) error {
		o.In, o.Out, o.Plain = in, out, true
		return Step(t.Context(), o)
	}, "fault", "step", "fault", "fault explode", "future", "write", "fault lose", "future", "future", "quit")
	rest := out
	for _, want := range []string{
		"Entry 2 of", "fault stop: ", `Unknown fault "explode"`, "There is no other run to switch to.",
		"Moving to an entry", "If hop 1 is lost", "was retried", "only one run:", "--faults 'lose hop 1'",
		"This is the run with hop 1 lost.", "This is the run without the fault.",
	} {
		i := strings.Index(rest, want)
		if i < 0 {
			t.Fatalf("%q is not there, or not in order, in\n%s", want, out)
		}
		rest = rest[i+len(want):]
	}
}

// TestComparisonOfTruncatedJournals compares two runs whose journals stop early. The comparison must not describe the
// final state, which was not recorded.
func TestComparisonOfTruncatedJournals(t *testing.T) {
	was, err := movesRun(context.Background(), "")
	if err != nil {
		t.Fatal(err)
	}
	is, err := movesRun(context.Background(), "lose hop 1")
	if err != nil {
		t.Fatal(err)
	}
	was.Repeat.Cut, is.Repeat.Cut = "There were more.", "There were more."
	fs := stepper.NewFaultRuns(was, is, sched.Fault{Kind: sched.Lose, Task: sched.AnyTask, N: 1}, 1)
	if len(fs.Differences) > 0 || len(fs.SamePStates) > 0 || !strings.Contains(fs.Outcome[0], "is unknown, because the journal is truncated") {
		t.Errorf("told of the end: %v, %v, %v", fs.Differences, fs.SamePStates, fs.Outcome)
	}
	for _, said := range fs.Outcome {
		if strings.Contains(said, "never acknowledged") || strings.Contains(said, "when the run ended") {
			t.Errorf("said %q", said)
		}
	}
	if last := fs.Rows[len(fs.Rows)-1]; last.Pos[stepper.Original] == 0 || last.Pos[stepper.Faulty] == 0 {
		t.Errorf("the last row is of one run only: %v", last)
	}
}

func TestRerunInTheFaultMenu(t *testing.T) {
	d := startStepper(t, 120, 36, movesOptions(t)).press("F", "n").sees("rerun task 2 after write 1")
	d.press("r").sees("If task 2 processes its last record again,", "without the fault", "Rama can process")
	d.press("y").sees("--faults 'rerun task 2 after write 1'")
}
