//go:build medium

package ending

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	os.Exit(m.Run())
}

// killTime is the second at which the tests kill a node.
const killTime = 100

// openApp returns a function that enters inputs at the prompt of a simulated app, and then reads the app.
func openApp(t *testing.T) func(inputs ...string) *app.Snapshot {
	files := []exercises.File{{Name: "main.go", Text: exercises.All().Find("remove-list").Solution}}
	run, err := live.Open(t.Context(), live.Options{
		Simulated: true, Interactive: true, Files: files, Emit: func(live.Output) {},
		Read: func() ([]exercises.File, error) { return files, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { run.Close() })
	var last *app.Snapshot
	return func(inputs ...string) *app.Snapshot {
		for _, input := range inputs {
			if _, err := run.Enter(t.Context(), input); err != nil {
				t.Fatal(err)
			}
		}
		last = app.Read(t.Context(), app.Simulation(run.Peek), last)
		return last
	}
}

var createTrip = []string{
	`append CreateUser{NewUUID(), "alice", "Alice"}`, `trip := NewUUID()`, `append CreateList{trip, "alice", "trip"}`,
}

// tripReads returns reads of an app whose list "trip" has one item, and then two.
func tripReads(t *testing.T) (one, two *app.Snapshot) {
	readAfter := openApp(t)
	readAfter(createTrip...)
	const add = `append AddTodo{trip, NewUUID(), "passport"}`
	one = readAfter(add)
	return one, readAfter(add)
}

func failedRead(t *testing.T) *app.Snapshot {
	fail := func(context.Context, program.Peek) (*program.Peeked, error) { return nil, errors.New("refused") }
	return app.Read(t.Context(), app.Simulation(fail), nil)
}

// during returns a copy of a read that lasted from one second to another.
func during(s app.Snapshot, began, ended int) *app.Snapshot {
	s.Began, s.Ended = fakecluster.Clock(began), fakecluster.Clock(ended)
	return &s
}

// healthy returns three nodes with a replicated app. Worker 0 has task 0 and the list, and is led by node2.
func healthy(data *app.Snapshot) *state {
	_, cluster := fakecluster.Cluster()
	m := cluster.Modules["Words"]
	fakecluster.Replicate(m.Now(), 3, 1)
	e := status.Evidence{Leaders: status.Leaders(m.Now(), fakecluster.Counters(m, 1))}
	var view app.View
	view.Update(data, live.State{})
	list := view.Selected()
	list.Task = 0
	return &state{
		Snapshot: &clusterview.Snapshot{
			At:        fakecluster.Clock(killTime + 2),
			Processes: []*local.Node{{Name: "node1", PID: 1}, {Name: "node2", PID: 2}, {Name: "node3", PID: 3}},
		},
		module: m, groups: e.Groups(m, m.Now()), data: data, list: list,
	}
}

func kill(s *state) {
	s.Processes[1].PID = 0
	s.Faults = []local.Fault{{
		Kind: local.Killed, Node: "node2", At: fakecluster.Clock(killTime), Workers: map[string][]int{app.Module: {0}},
	}}
}

func failOver(s *state) {
	kill(s)
	s.groups[0].Leader = "node3"
}

func TestNext(t *testing.T) {
	const (
		up, start = "cluster up --nodes 3", "cluster start node2"
		scale     = "scale --module TodoAppModule --replication-factor 3"
	)
	one, _ := tripReads(t)
	crash := func(s *state) { s.Processes[0].PID, s.Processes[1].PID, s.Processes[2].PID = 0, 0, 0 }
	stop := func(s *state) { crash(s); s.Stopped = true }
	unreplicate := func(s *state) { s.module.Now().Replication, s.groups = 1, nil }
	see := func(s *state) { failOver(s); s.Faults[0].Outcome = "As seen." }
	restart := func(s *state) { s.Processes[1].PID, s.Faults[0].Restarted = 2, fakecluster.Clock(killTime+9) }
	lag := func(s *state) { s.groups[2].Replicas[1].Condition = status.CatchingUp }
	for _, c := range []struct {
		name, want, text string
		change           func(*state)
	}{
		{"in sync", "write", "add the item", func(*state) {}},
		{"no list", "", "create a list", func(s *state) { s.list = app.List{} }},
		{"unreadable", "wait", "can read", func(s *state) { s.data = failedRead(t) }},
		{"one copy", scale, "", unreplicate},
		{"two copies", scale, "", func(s *state) { s.module.Now().Replication = 2 }},
		{"scaling", "wait", "", func(s *state) { unreplicate(s); s.module.State = meta.Scaling }},
		{"behind", "wait", "catch up", lag},
		{"no reports", "wait", "", func(s *state) { s.groups = status.Evidence{}.Groups(s.module, s.module.Now()) }},
		{"unreachable", "wait", "timeout", func(s *state) { s.module, s.Err = nil, errors.New("timeout") }},
		{"another release", "cluster stop", "", func(s *state) { s.module, s.Err = nil, protocol.ErrMismatch }},
		{"kill not noticed", "wait", "", kill},
		{"electing", "wait", "", func(s *state) { kill(s); s.groups[0] = status.Group{Condition: status.Electing} }},
		{"failed over", start, "node3 had a copy, and took over", failOver},
		{"seen in an earlier visit", start, "As seen.", see},
		{"another list selected since", start, `node2 led "trip"`, func(s *state) { failOver(s); s.list = app.List{Name: "b", Task: 1} }},
		{"another worker killed", start, "start it", func(s *state) { failOver(s); s.Faults[0].Workers[app.Module][0] = 1 }},
		{"killed by an earlier release", start, "start it", func(s *state) { failOver(s); s.Faults[0].Workers = nil }},
		{"killed too early", start, "start it", func(s *state) { kill(s); unreplicate(s) }},
		{"crashed after a restart", start, "start it", func(s *state) { see(s); restart(s); s.Processes[1].PID = 0 }},
		{"restarted unseen", "write", "", func(s *state) { kill(s); restart(s) }},
		{"catching up", "waitdone completed", "node2 is running again. Waiting", func(s *state) { see(s); restart(s); lag(s) }},
		{"caught up", "done completed", "have caught up", func(s *state) { see(s); restart(s) }},
		{"two dead", up, "node1, node2", func(s *state) { kill(s); s.Processes[0].PID = 0 }},
		{"one node", up, "three", func(s *state) { s.Processes = s.Processes[:1] }},
		{"paused", "cluster resume node3", "", func(s *state) { s.Processes[2].Paused = true }},
		{"partitioned", "cluster heal node1", "", func(s *state) { s.Processes[0].Cut = true }},
		{"no app", "done", "open the exercise " + exercises.All().Find("launch-the-app").ID, func(s *state) { s.module = nil }},
		{"no cluster", "done", "No node", func(s *state) { s.Processes, s.Err = nil, clustercmd.ErrNoCluster }},
		{"damaged", "", "bad file", func(s *state) { s.Processes, s.Err = nil, errors.New("bad file") }},
		{"stopped too early", up, "", stop},
		{"stopped", "done completed", "", func(s *state) { see(s); stop(s) }},
		{"machine rebooted", up, "", func(s *state) { see(s); crash(s) }},
	} {
		s := healthy(during(*one, killTime+3, killTime+3))
		c.change(s)
		var g Guide
		g.next(healthy(during(*one, killTime-1, killTime-1)))
		step := g.next(s)
		got := step.Command
		if step.write != nil {
			got = "write"
		}
		if step.Waiting {
			got += "wait"
		}
		if step.Done {
			got += "done"
		}
		if step.Completed {
			got += " completed"
		}
		if got != c.want || !strings.Contains(step.Text, c.text) {
			t.Errorf("%s: got %+v, want %s and %q", c.name, step, c.want, c.text)
		}
	}
}

// TestComparison gives the guide some reads before it notices a kill, and the others afterward.
func TestComparison(t *testing.T) {
	const k = killTime
	one, two := tripReads(t)
	failed := failedRead(t)
	at := func(s *app.Snapshot, second int) *app.Snapshot { return during(*s, second, second) }
	type reads = []*app.Snapshot
	var many reads
	for i := range 3 * maxReads {
		many = append(many, at(two, k+3+i))
	}
	for _, c := range []struct {
		name, want       string
		unnoticed, later reads
	}{
		{"same", "1 list and 1 item.", reads{at(one, k-1)}, reads{at(one, k+1)}},
		{"added just before", "and 2 items.", reads{at(one, k-2), at(two, k-1)}, reads{at(two, k+1)}},
		{"added just after", "and 1 item.", reads{at(one, k-1), at(one, k+1)}, many},
		{"lost", `"trip" differs from the last read before the kill (2 items then, 1 now)`, reads{at(two, k-1)}, reads{at(one, k+1)}},
		{"lost, and noticed late", "(2 items then, 1 now)", reads{at(two, k-1), at(one, k+1)}, reads{at(one, k+3)}},
		{"a read spans the kill", "(2 items then, 1 now)", reads{at(two, k-2), during(*two, k-1, k+1)}, reads{at(one, k+3)}},
		{"unreadable", "could not be read afterward: refused.", reads{at(one, k-1)}, reads{at(failed, k+3)}},
		{"readable again", "same data", reads{at(one, k-1)}, reads{at(failed, k+3), at(one, k+5)}},
		{"timeout in the election", "Reading the app's data.", reads{at(one, k-1)}, reads{at(failed, k+1)}},
	} {
		var g Guide
		for _, r := range c.unnoticed {
			g.next(healthy(r))
		}
		var step Step
		saved := ""
		for _, r := range c.later {
			s := healthy(r)
			failOver(s)
			step = g.next(s)
			if step.Unsaved != nil {
				saved = step.Unsaved.Outcome
			}
			if again := g.next(s); again.Unsaved != nil || again.Text != step.Text {
				t.Errorf("%s: the same observation gives %+v, and then %+v", c.name, step, again)
			}
		}
		if !strings.HasPrefix(step.Text, `node2 led "trip" until you killed it. node3 had`) || !strings.Contains(step.Text, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, step.Text, c.want)
		}
		if isSaved := strings.Contains(saved, c.want); isSaved == step.Waiting {
			t.Errorf("%s: %q was saved for %+v", c.name, saved, step)
		}
	}
}

// TestUnwatchedKill checks that a kill does not count unless a list was read before it.
func TestUnwatchedKill(t *testing.T) {
	one, _ := tripReads(t)
	withoutList := healthy(during(*one, killTime-1, killTime-1))
	withoutList.list = app.List{}
	for name, before := range map[string]*state{
		"the list is created later": withoutList,
		"the app was unreadable":    healthy(during(*failedRead(t), killTime-1, killTime-1)),
		"the finale is opened late": healthy(during(*one, killTime+1, killTime+1)),
	} {
		var g Guide
		g.next(before)
		s := healthy(during(*one, killTime+3, killTime+3))
		failOver(s)
		if step := g.next(s); step != (Step{Text: "node2 is down. To continue, start it.", Command: "cluster start node2"}) {
			t.Errorf("%s: got %+v", name, step)
		}
	}
}

func TestSecondFailover(t *testing.T) {
	one, two := tripReads(t)
	var g Guide
	for i, want := range []string{"and 1 item.", "and 2 items."} {
		data, second := []*app.Snapshot{one, two}[i], killTime+10*i
		g.next(healthy(during(*data, second-1, second-1)))
		s := healthy(during(*data, second+1, second+1))
		failOver(s)
		s.Faults[0].At = s.Faults[0].At.Add(time.Duration(i) * 10 * time.Second)
		if step := g.next(s); step.Unsaved == nil || !strings.Contains(step.Unsaved.Outcome, want) {
			t.Errorf("failover %d: got %+v, want %q", i, step, want)
		}
	}
}

func TestOnlyTheFoldersCluster(t *testing.T) {
	r := &clustercmd.Runner{Home: clustercmd.Target{Dir: t.TempDir()}}
	for _, leave := range []func(){r.Disconnect, func() { r.Connect(clustercmd.Target{Dir: t.TempDir()}) }} {
		r.Connect(r.Home)
		leave()
		step := new(Guide).Next(r, &clusterview.View{}, &app.View{})
		if step.Command != "" || !strings.Contains(step.Text, `"connect"`) {
			t.Errorf("with another target: %+v", step)
		}
	}
}

func TestOutdated(t *testing.T) {
	dir := t.TempDir()
	c, err := local.At(dir)
	if err == nil {
		err = c.Create(t.Context(), []string{"node1", "node2"})
	}
	if err != nil {
		t.Fatal(err)
	}
	nodes, err := c.Nodes()
	s := &clusterview.Snapshot{Processes: nodes}
	if err != nil || len(nodes) != 2 || Outdated(dir, s) {
		t.Fatalf("a new snapshot of %v is outdated, or: %v", nodes, err)
	}
	nodes[1].PID = 7 // it was running when the snapshot was taken
	if !Outdated(dir, s) || !Outdated(dir, nil) {
		t.Error("a snapshot from before a kill, or none at all, is not outdated")
	}
}
