package tui

import (
	"fmt"
	"io"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

func replicatedMoves(t *testing.T) StepOptions {
	ran, err := runMoves(rama.Launch{Tasks: 4, Threads: 2, Workers: 2, ReplicationFactor: 3}, "")
	if err != nil {
		t.Fatal(err)
	}
	return StepOptions{Title: "moves.go", Entries: ran.Journal, Source: Source{"moves.go", movesText}, Repeat: ran.Repeat}
}

// TestElectionScreens checks that a learner can isolate a leader with a network partition, and then step forward and
// backward through the resulting election.
func TestElectionScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		w, h := size[0], size[1]
		name := func(s string) string { return fmt.Sprintf("%s-%dx%d", s, w, h) }
		t.Run(name("election"), func(t *testing.T) {
			t.Parallel()
			d := startStepper(t, w, h, replicatedMoves(t))
			d.press("]", "F").sees("partition leader of task 2 after write 1").golden(name("replica-faults"))
			d.press("p").sees("takes over in term 3").golden(name("replica-runs"))
			d.press("s").sees("This is the run with the leader")
			for _, step := range []string{"is partitioned", "hears from no leader", "starts an election", "votes for replica"} {
				d.press(")").sees(step)
			}
			d.golden(name("election"))
			d.press(")").sees("becomes the leader of term 3").sees("13:2 14:2").sees("13:2 14:3")
			d.press("(", "(").sees("starts an election for term 3")
		})
	}
}

func TestPlainElection(t *testing.T) {
	o := replicatedMoves(t)
	compareGolden(t, "plain-election", typing(t, func(in io.Reader, out io.Writer) error {
		o.In, o.Out, o.Plain = in, out, true
		return Step(t.Context(), o)
	}, "record", "fault", "fault crash", "fault crash leader", "future", "election", "replicas", "election", "election",
		"replicas", "election back", "last", "journal 70", "replicas", "quit"))
}
