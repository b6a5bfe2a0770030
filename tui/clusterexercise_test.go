package tui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// gradings returns the number of gradings so far.
func (g *fakeGrader) gradings() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.graded)
}

// TestGradedWithCluster checks that an open cluster exercise is regraded when the cluster changes, and that its
// solution is shown as a list of commands.
func TestGradedWithCluster(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	f := newFakeCluster()
	d := start(t, 80, 24, func(o *Options) { o.Cluster = f }).open("three-nodes").sees("not yet")
	graded := func(want int) {
		t.Helper()
		if !d.poll(func() bool { return d.grader.gradings() == want }) {
			t.Fatalf("it was graded %d times, want %d", d.grader.gradings(), want)
		}
		d.settle()
	}
	graded(1)
	f.set(5, worker(1, meta.Down, 1, "signal: killed"))
	graded(2)
	f.set(6, worker(1, meta.Serving, 2, ""))
	graded(3)
	d.press("s", "s").sees("Run these commands at the prompt", "  ramaworkshop cluster up --nodes 3").press("q")
	d.press("esc").sees("exercises passed")
	f.set(7, worker(1, meta.Down, 2, "signal: killed"))
	d.open(countsID)
	graded(4)
	f.set(8, worker(1, meta.Serving, 3, ""))
	graded(4)
	d.press("esc").sees("exercises passed")
	d.press("esc").open("three-nodes") // reopening the exercise regrades it
	graded(5)
}

// TestMainAndTheCluster checks that the exercise is regraded when Main changes the cluster, and that the new verdict
// does not replace Main's output.
func TestMainAndTheCluster(t *testing.T) {
	h, n := newHarness(t, 80, 24).open("shopping"), 0
	h.set.runMain = fakeMain(&n)
	h.press("x").has("output of Main", "run 1", "not yet")
	ev := grading.Event{Kind: grading.Started, Exercise: h.exercise().Exercise, State: h.exercise().Attempt.State}
	ev.Grading, ev.Cause = true, grading.ByCluster
	h.report(ev)
	if text := h.press("2").has("Checking the cluster again").text(); strings.Contains(text, "latest save") {
		t.Errorf("nothing was saved, but the verdict says: %s", text)
	}
	h.press("5").graded(mendedVerdict(), grading.ByCluster)
	h.has("output of Main", "run 1", "✓ passed. Press n to continue, or A to use your app.")
}

// TestCommandsAreNotTruncated checks that the commands of a cluster exercise are not truncated at any window size.
func TestCommandsAreNotTruncated(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24)
	for _, e := range h.workshop.Folder.Catalog.Exercises {
		if !grading.OnCluster(e) {
			continue
		}
		var commands []string
		for block := range strings.SplitSeq(e.Task, "```text\n") {
			if code, _, ok := strings.Cut(block, "```"); ok && strings.Contains(code, "ramaworkshop ") {
				commands = append(commands, draw.SplitLines(strings.TrimSpace(code))...)
			}
		}
		if len(commands) == 0 && !strings.Contains(strings.Join(e.Hints, ""), "```text\nramaworkshop ") {
			t.Errorf("%s has no commands in its task or its hints", e.ID)
		}
		for _, size := range [][2]int{{80, 24}, {112, 50}, {120, 36}, {120, 50}, {200, 60}} {
			h.model.w, h.model.h = size[0], size[1]
			h.open(e.ID)
			seen := ""
			for before := ""; before != h.text(); h.press("pgdown") {
				before = h.text()
				seen += before
			}
			for _, c := range commands {
				if !strings.Contains(seen, strings.TrimSpace(c)) {
					t.Errorf("%s, %d × %d: %q is not whole in\n%s", e.ID, size[0], size[1], c, seen)
				}
			}
		}
	}
}

// TestDeployScreens checks that the pane explains how to start a cluster, and shows the cluster once it exists.
func TestDeployScreens(t *testing.T) {
	suite.OnlyMedium(t)
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		name := func(s string) string { return fmt.Sprintf("%s-%dx%d", s, size[0], size[1]) }
		t.Run(name("deploy"), func(t *testing.T) {
			t.Parallel()
			f := newFakeCluster()
			running := f.snapshot
			f.snapshot, f.exists = clusterview.Snapshot{At: fakecluster.Clock(0), Err: clustercmd.ErrNoCluster}, false
			d := start(t, size[0], size[1], func(o *Options) { o.Cluster = f }).open("sign-up").sees("not yet")
			d.golden(name("deploy")).press("7").sees("▸7", "There is no cluster yet.", "ramaworkshop cluster up").golden(name("deploy-none"))
			f.mu.Lock()
			f.snapshot, f.exists = running, true
			close(f.changed)
			f.changed = make(chan struct{})
			f.mu.Unlock()
			d.sees("● worker 1").golden(name("deploy-there"))
			d.press("3").sees("▸3", "task 0 · node1")
		})
	}
}

func TestClusterExerciseOpensOnItsModule(t *testing.T) {
	h := newHarness(t, 80, 24)
	for id, want := range map[string]string{"more-workers": "TodoAppModule", "busy-task": "Reads", "own-module": ""} {
		if got := h.open(id).exercise().Prompt().Commands.Module(); got != want {
			t.Errorf("%s opens on %q, want %q", id, got, want)
		}
	}
}
