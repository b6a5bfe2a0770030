package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func runSession(t *testing.T, dir string, lines ...string) string {
	t.Helper()
	var out strings.Builder
	if err := start(t.Context(), dir, strings.NewReader(strings.Join(lines, "\n")), &out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestTerminal(t *testing.T) {
	dir := t.TempDir()
	got := runSession(t, dir,
		"top", "game chess 3", "alice chess 2", "bob darts 5", "top", "of eve", "bob chess -1", "what", "quit")
	for _, want := range []string{
		"Nobody has played yet.", "  1  alice                6\n  2  bob                  5\n", "eve has not played",
		`"-1" is not a number`, "invalid command",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("it does not say %q:\n%s", want, got)
		}
	}
	got = runSession(t, dir, "bob chess 1", "top 1", "of alice")
	if !strings.Contains(got, "  1  bob                  8\n> alice has 6") {
		t.Errorf("after a restart:\n%s", got)
	}
}

// TestSimBoard checks that the leaderboard equals the totals computed directly from the stored plays, even when faults
// are injected.
func TestSimBoard(t *testing.T) { simtest.Each(t, checkBoard) }

// TestLateBatch checks that a delayed event from an abandoned microbatch attempt does not run in the next attempt. The
// seed comes from a past bug, in which such an event made a Batch run twice.
func TestLateBatch(t *testing.T) { simtest.One(t, 454, checkBoard) }

// TestRunnerStartsWhileApplying checks that no record is missed if the microbatch runner restarts while the tasks are
// applying a microbatch. With this seed, the restart comes after a task has notified the runner of new records.
func TestRunnerStartsWhileApplying(t *testing.T) { simtest.One(t, 19122189, checkBoard) }

func checkBoard(t *testing.T, seed int64, sim *sched.Sim) {
	b, err := OpenBoard(t.Context(), "")
	for simtest.Unsure(err) {
		b, err = OpenBoard(t.Context(), "")
	}
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	rng := rand.New(rand.NewPCG(uint64(seed), 1))
	mustRetry := func(f func() error) {
		t.Helper()
		err := f()
		for simtest.Unsure(err) {
			err = f()
		}
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	mustRetry(func() error { return b.Game(t.Context(), Game{"chess", 3}) })
	for range 60 {
		p := Play{fmt.Sprint("p", rng.IntN(9)), []string{"chess", "darts"}[rng.IntN(2)], rng.IntN(5)}
		mustRetry(func() error { return b.Play(t.Context(), p) }) // a retry may store the play twice
		if rng.IntN(10) == 0 {
			sim.Advance(rng.Int64N(400))
		}
	}
	sim.Calm()
	mustRetry(func() error { return b.Counted(t.Context()) })
	totals := map[string]int64{}
	for p := range 4 {
		at, err := b.plays.PartitionInfo(t.Context(), p)
		if err != nil {
			t.Fatal(err)
		}
		records, err := b.plays.Read(t.Context(), p, at.Start, at.End)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range records {
			p := r.(*Record)
			points := p.Get("points").(int64)
			if p.Get("game") == "chess" {
				points *= 3
			}
			totals[p.Get("player").(string)] += points
		}
	}
	var want []int64
	for _, n := range totals {
		want = append(want, n)
	}
	slices.Sort(want)
	slices.Reverse(want)
	top, err := b.Top(t.Context(), 5)
	if err != nil || len(top) != min(5, len(want)) {
		t.Fatalf("seed %d: %v, %v", seed, top, err)
	}
	for i, r := range top {
		if r.Total != want[i] || r.Total != totals[r.Player] {
			t.Errorf("seed %d: %v has place %d, want %d points there, and they have %d", seed, r, i, want[i],
				totals[r.Player])
		}
	}
}
