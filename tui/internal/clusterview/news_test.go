package clusterview

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// partialSample returns a sample in which each task has 100,000 records, and more entries than were read.
func partialSample(tasks, second int) Sample {
	s := Sample{
		At: time.Unix(int64(second), 0), Module: "M", Instance: &meta.Instance{Workers: []meta.Worker{{Node: "node1"}}},
		Program: &task.Program{
			Tasks: tasks, Depots: []task.Depot{{Definition: &depot.Definition{Name: "*in"}}},
			PStates: []task.PState{{Definition: &pstate.Definition{Name: "$$p", Schema: &pstate.Schema{Kind: pstate.ClassSchema}}}},
		},
	}
	s.Instance.Tasks, s.Instance.Threads = tasks, 1
	for range tasks {
		p := Partition{Page: browse.Page{MoreAfter: true}}
		for key := range int64(20) {
			p.Elements = append(p.Elements, browse.Element{Key: key, Value: "old"})
		}
		in := Partition{Page: browse.Page{Elements: []browse.Element{{Key: int64(99_999), Value: "old"}}, Size: 100_000}}
		s.Tasks = append(s.Tasks, TaskSample{Partitions: map[string]Partition{"*in": in, "$$p": p}})
	}
	return s
}

func (s Sample) withRecords(n int, records ...string) Sample {
	p := s.Tasks[n].Partitions["*in"]
	for _, r := range records {
		p.Elements = append(p.Elements, browse.Element{Key: int64(p.Size), Value: r})
		p.Size++
	}
	s.Tasks[n].Partitions["*in"] = p
	return s
}

// wantInPane matches patterns against the Partitions pane after some samples, with white space collapsed. The pane
// has the size that the open prompt leaves in a window of 80 by 24 cells.
func wantInPane(t *testing.T, samples []Sample, patterns ...string) {
	t.Helper()
	d := NewData()
	for _, s := range samples {
		d.Update(s)
	}
	pane := ansi.Strip(strings.Join(d.Partitions.Render(78, 12, d.Travel), "\n"))
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(strings.Join(strings.Fields(pane), " ")) {
			t.Errorf("no match for %s in:\n%s", p, pane)
		}
	}
}

func TestNewRecordIsWhole(t *testing.T) {
	for _, tasks := range []int{1, 2, 4, 16, 64} {
		for _, words := range []int{0, 6, 40} { // with 6 words, only the offset exceeds a box
			record := strings.Repeat("new ", words) + "z"
			samples := []Sample{partialSample(tasks, 0), partialSample(tasks, 1).withRecords(tasks-1, record)}
			wantInPane(t, samples, fmt.Sprintf(`task %d · node1 (\+ \*in|─.*\+) #100000 "%s"`, tasks-1, record), `\d\+ more`)
		}
	}
}

func TestNewsOfSeveralTasks(t *testing.T) {
	long := strings.Repeat("new ", 20)
	for _, tasks := range []int{4, 16, 64} {
		s := partialSample(tasks, 1).withRecords(3, long, long, long, long, long).withRecords(2, "quiet")
		s.Tasks[1].Partitions["$$p"].Elements[19].Value = "edited"
		s.Tasks[2].Silent = time.Minute
		wantInPane(t, []Sample{partialSample(tasks, 0), s},
			`task 1 · node1 ~ \$\$p\[19\] "old" → "edited"`, `"quiet".* silent for 1m0s.* task 3 · node1 \+ \*in #100004`)

		earlier, later := partialSample(tasks, 1), partialSample(tasks, 2).withRecords(0, "latest")
		for n := 1; n < tasks; n++ {
			earlier, later = earlier.withRecords(n, long), later.withRecords(n, long)
		}
		wantInPane(t, []Sample{partialSample(tasks, 0), earlier, later}, `task 0 · node1 \+ \*in #100000 "latest"`)
	}
}

func TestUnreadableTasksAreStale(t *testing.T) {
	for _, tasks := range []int{2, 8, 64} {
		s := partialSample(tasks, 1)
		for n := range 2 {
			s.Tasks[n].Partitions["$$p"] = Partition{Err: depot.ErrMigration}
		}
		wantInPane(t, []Sample{partialSample(tasks, 0), s}, `✗ stale.*✗ stale`)
	}
}

func TestShortPaneShowsSilentTasks(t *testing.T) {
	d, s := NewData(), partialSample(4, 1).withRecords(0, "a", "b", "c").withRecords(2, "d")
	s.Tasks[1].Silent, s.Tasks[3].Silent = time.Minute, time.Minute
	d.Update(partialSample(4, 0))
	d.Update(s)
	for _, h := range []int{3, 4, 5} {
		if pane := strings.Join(d.Partitions.Render(78, h, d.Travel), "\n"); strings.Count(pane, "silent for") != 2 {
			t.Errorf("in %d lines:\n%s", h, pane)
		}
	}
}

func TestBoxShowsNewRecordsFirst(t *testing.T) {
	s := partialSample(2, 1).withRecords(1, "a", "b", "c", "d", "e")
	wantInPane(t, []Sample{partialSample(2, 0), s}, `┌ task 1`, `\+ #100004 "e"`, `\+ #100000 "a"`)
}

func TestChangeWithinAShortenedEntry(t *testing.T) {
	sample := func(second int, done bool, omitted int) Sample {
		s := partialSample(16, second)
		items := value.Shortened(value.NewList("first", value.MapOf("done", done)), omitted)
		s.Tasks[1].Partitions["$$p"].Elements[0].Value = value.Shortened(value.MapOf("items", items), 2)
		return s
	}
	wantInPane(t, []Sample{sample(0, false, 9), sample(1, true, 9)}, `\[0\]\["items"\]\[1\]\["done"\] false → true`)
	wantInPane(t, []Sample{sample(0, true, 9), sample(1, true, 10)}, `\[0\]\["items"\] .*9 more.* → .*10 more`)
}
