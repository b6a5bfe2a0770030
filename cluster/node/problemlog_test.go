package node

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

func TestProblemLog(t *testing.T) {
	var l problemLog
	var out strings.Builder
	log := slog.New(slog.NewTextHandler(&out, nil))
	failing := []status.Problem{{Kind: status.RecordsFailing, Topology: "s", Text: "two\nlines"}}
	for i, step := range []struct {
		found  []status.Problem
		silent []int // the tasks that have not answered
		count  int
		logged string
	}{
		{failing, nil, 0, ""},
		{nil, nil, 0, ""}, // a retry has succeeded
		{failing, nil, 0, ""},
		{failing, nil, 1, "problem started"},
		{failing, nil, 1, ""},
		{nil, []int{0}, 1, ""}, // the record's task has not answered
		{failing, nil, 1, ""},
		{nil, nil, 0, "problem ended"},
		{failing, nil, 0, ""},
		{failing, nil, 1, "problem started"},
		{nil, []int{1}, 0, "problem ended"}, // only another task is busy
		{failing, nil, 0, ""},
		{failing, nil, 1, "problem started"},
	} {
		out.Reset()
		l.update(log, "M", checkResult{
			found: step.found, complete: step.silent == nil,
			tasksOf:  func(status.Problem) []int { return []int{0} },
			answered: func(tasks []int) bool { return !slices.Equal(tasks, step.silent) },
		})
		count, lines := l.counts()["M"]["records_failing"], strings.Count(out.String(), "\n")
		if count != step.count || lines != min(1, len(step.logged)) || !strings.Contains(out.String(), step.logged) {
			t.Errorf("check %d: counted %d and logged %q, want %d and %q", i, count, &out, step.count, step.logged)
		}
	}
	if l.remove(log, "M"); len(l.counts()) > 0 || !strings.Contains(out.String(), "problem ended") {
		t.Errorf("a destroyed module has the gauges %v, and logs %q", l.counts(), &out)
	}
}

func TestNewModuleInheritsNoProblem(t *testing.T) {
	n, schedules := &Node{log: slog.New(slog.DiscardHandler)}, map[string]*checkSchedule{}
	destroy := func(number uint64, module string) []meta.Operation {
		return []meta.Operation{{Number: number, What: "destroy", Module: module, Ended: &time.Time{}}}
	}
	paused := checkResult{
		found:   []status.Problem{{Kind: status.TopologyPaused, Topology: "mb"}},
		tasksOf: func(status.Problem) []int { return nil },
	}
	for _, step := range []struct {
		name string
		log  []meta.Operation
		want int
	}{
		{"first seen", destroy(1, "M"), 0},
		{"unchanged", destroy(1, "M"), 1},
		{"the log is trimmed, and another module destroyed", destroy(2, "Other"), 1},
		{"destroyed and launched again", destroy(3, "M"), 0},
		{"unchanged again", destroy(3, "M"), 1},
	} {
		n.updateSchedules(schedules, &meta.State{Modules: map[string]*meta.Module{"M": {}}, Log: step.log})
		if got := n.problems.counts()["M"]["topology_paused"]; got != step.want {
			t.Errorf("%s: got %d problems, want %d", step.name, got, step.want)
		}
		n.problems.update(n.log, "M", paused)
		n.problems.update(n.log, "M", paused)
	}
}
