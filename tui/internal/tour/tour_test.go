package tour

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	os.Exit(m.Run())
}

func TestLength(t *testing.T) {
	words := 0
	for _, s := range Steps {
		words += len(strings.Fields(fmt.Sprintln(s.Title, s.Text, "Press enter to", s.Next)))
		for _, note := range s.Notes {
			words += len(strings.Fields(note[0]))
		}
	}
	if t.Log(words, "words"); words > 400 {
		t.Error("the limit is 400 words")
	}
}

// outcome describes where a run wrote Ada's friends, and what the client read.
func outcome(entries []*journal.Entry) string {
	var tasks []int
	for _, e := range entries {
		if e.Kind == journal.Write && e.Path[0] == "ada" {
			tasks = append(tasks, e.Task)
		}
	}
	slices.Sort(tasks)
	read := entries[last(journal.Select)(entries)-1]
	return fmt.Sprintf("written on %v, read %s on %d", slices.Compact(tasks), value.String(read.Vals[0]), read.Task)
}

const correct = "written on [3], read 3 on 3"

// TestStory checks the numbers in the text of the steps.
func TestStory(t *testing.T) {
	for v, want := range []string{Buggy: "written on [0 1 3], read 1 on 3", Fixed: correct, Replicated: correct} {
		entries, err := Version(v).Record(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome(entries); got != want {
			t.Errorf("version %d: %s, want %s", v, got, want)
		}
		if Version(v) == Replicated && !slices.IsSorted([]int{
			last(journal.Append)(entries), first(journal.Fault)(entries), takeover(entries), last(journal.Ack)(entries),
		}) {
			t.Error("the crash and the election must interrupt the last record")
		}
	}
}

// TestSurvivesEveryCrash checks that the tour's result does not depend on the moment of the crash.
func TestSurvivesEveryCrash(t *testing.T) {
	clean, err := Replicated.run(t.Context(), program.RunOptions{Journal: true})
	if err != nil {
		t.Fatal(err)
	}
	chances := slices.DeleteFunc(clean.Chances, func(c sched.Chance) bool { return !c.Allows(sched.CrashLeader) })
	if len(chances) < 3 {
		t.Fatalf("only %d places for a crash", len(chances))
	}
	for _, c := range chances {
		crash := sched.Fault{Kind: sched.CrashLeader, Task: c.Task, N: c.N}
		out, err := Replicated.run(t.Context(), program.RunOptions{Journal: true, Faults: crash.String()})
		if err != nil {
			t.Fatal(crash, err)
		}
		if got := outcome(out.Journal); got != correct {
			t.Errorf("%s: %s", crash, got)
		}
	}
}

// BenchmarkRecord measures the run that the tour needs for its second screen. The first screen needs none.
func BenchmarkRecord(b *testing.B) {
	for b.Loop() {
		if _, err := Buggy.Record(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
}

func TestSuggestedNameChangesTasks(t *testing.T) {
	entries, err := RecordName(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	hops := slices.DeleteFunc(entries, func(e *journal.Entry) bool { return e.Kind != journal.Hop || e.To == e.Task })
	if len(hops) != 2 {
		t.Errorf("%d hops lead to another task, want both", len(hops))
	}
}
