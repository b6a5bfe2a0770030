//go:build medium

package ending

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// A trial is a guide whose offer of a write has been accepted.
type trial struct {
	*testing.T
	Guide
	readAfter func(inputs ...string) *app.Snapshot
	append    string // the write, as an input of the simulation
	observe   func(live.Output)
}

func newTrial(t *testing.T, inputs ...string) *trial {
	x := &trial{T: t, readAfter: openApp(t)}
	offer := x.next(healthy(x.readAfter(slices.Concat(createTrip, inputs)...)))
	if again := x.next(healthy(x.readAfter())); again != offer {
		t.Fatalf("the offer changes from %+v to %+v", offer, again)
	}
	r := x.Accept(offer)
	_, record, _ := strings.Cut(r.Text, "'*listDepot' ")
	x.append, x.observe = "append "+strings.Trim(record, "'"), r.Observe
	return x
}

// reply reports outputs of the append.
func (x *trial) reply(kinds ...live.Kind) {
	for _, kind := range kinds {
		x.observe(live.Output{Kind: kind})
	}
}

// step enters inputs, and returns the step for a healthy cluster, which must have a text.
func (x *trial) step(want string, inputs ...string) Step {
	x.Helper()
	step := x.next(healthy(x.readAfter(inputs...)))
	if !strings.Contains(step.Text, want) {
		x.Fatalf("got %+v, want %q", step, want)
	}
	return step
}

// outcome kills the leader, and returns the stored outcome for the first read after that.
func (x *trial) outcome(read func() *app.Snapshot) string {
	at := time.Now()
	s := healthy(read())
	failOver(s)
	s.Faults[0].At = at
	return x.next(s).Unsaved.Outcome
}

func (x *trial) read() *app.Snapshot { return x.readAfter() }

func TestPrediction(t *testing.T) {
	for letter, want := range map[string]string{"a": "wrong: a leader copies", "b": "right", "c": "wrong: a new leader"} {
		x := newTrial(t)
		if x.Predict(letter) {
			t.Error("a prediction is accepted before the question")
		}
		x.reply(live.Problem, live.Printed) // a warning about the file precedes the command
		if step := x.step(`kill node2, which leads "trip"`, x.append); step.Command != "" || len(step.Choices()) != 3 {
			t.Errorf("the question is %+v", step)
		}
		if x.Predict("d") || !x.Predict(letter) || x.Predict("a") {
			t.Errorf("%s is not the only letter that is accepted", letter)
		}
		step := x.step("You predicted")
		if step.Command != "cluster kill node2" || step.Asks || strings.Contains(step.Text, "That is") {
			t.Errorf("after the answer: %+v", step)
		}
		want = "That is " + want
		const copies = `At least 2 of the 3 copies had "buy stamps" on disk when it was acknowledged, and the app read it`
		if got := x.outcome(x.read); !strings.Contains(got, want) || !strings.Contains(got, copies) {
			t.Errorf("%s: got %q, want %q", letter, got, want)
		}
	}
}

func TestOutcomeClaimsOnlyWhatWasRead(t *testing.T) {
	asked := func(inputs ...string) *trial {
		x := newTrial(t, inputs...)
		x.reply(live.Printed)
		x.step("What will happen", x.append)
		return x
	}
	check := func(got, want, unwanted string) {
		t.Helper()
		if !strings.Contains(got, want) || strings.Contains(got, unwanted) {
			t.Errorf("got %q, want %q without %q", got, want, unwanted)
		}
	}
	remove := func(x *trial) string {
		return strings.NewReplacer("AddTodo", "DeleteTodo", `, Content: "buy stamps"`, "").Replace(x.append)
	}
	x := asked()
	check(x.outcome(x.read), "read it after", "predicted")
	x = asked()
	check(x.outcome(func() *app.Snapshot { return x.readAfter(remove(x)) }), "did not show it", "read it")
	x = asked()
	check(x.outcome(func() *app.Snapshot { return failedRead(t) }), "could not be read", "read it")
	x = asked()
	x.step("add the item", remove(x))
	check(x.outcome(x.read), "same data", "stamps")
	x = asked(`for range 60 { c.Depot("TodoAppModule", "*listDepot").Append(ctx, AddTodo{trip, NewUUID(), "x"}) }`)
	check(x.outcome(x.read), "read it after", "did not")
}

func TestWriteThatTheAppCannotTake(t *testing.T) {
	x := newTrial(t)
	x.step("add the item") // the input was dropped
	early := x.read()
	x.reply(live.Printed)
	if step := x.next(healthy(early)); !step.Waiting {
		t.Errorf("a read from before the acknowledgement gives %+v", step)
	}
	ignored := x.step("was acknowledged, but your app does not show")
	x.reply(live.Problem)
	failed := x.step("was not acknowledged", x.append) // a retry has succeeded
	if ignored.Command != "cluster kill node2" || failed.Command != ignored.Command {
		t.Errorf("got %+v and %+v, want the kill", ignored, failed)
	}
	if got := x.outcome(x.read); strings.Contains(got, "stamps") {
		t.Errorf("got %q", got)
	}
}

func TestStepsStayWithTheWrittenList(t *testing.T) {
	x := newTrial(t)
	var view app.View
	name := func(inputs ...string) string {
		view.Update(x.readAfter(inputs...), live.State{})
		view.Move(100)
		return x.list(&view).Name
	}
	if got := name(`append CreateList{NewUUID(), "alice", "later"}`); got != `"trip"` || view.Selected().Name == got {
		t.Errorf("got %s while %s is selected", got, view.Selected().Name)
	}
	if got := name(`append RemoveList{trip, "alice"}`); got != `"later"` {
		t.Errorf("got %s after its removal", got)
	}
}

func TestOutage(t *testing.T) {
	data, _ := tripReads(t)
	const conductors = "conductors have no majority"
	// Worker n has its replicas on the three nodes from n+1 on. node2 holds task 0 in every case.
	for _, c := range []struct {
		nodes             int
		dead              []int
		want, role        string
		withoutConductors bool
	}{
		{3, []int{1, 3}, "Your app's tasks have no majority", "no majority", true},
		{4, []int{1, 4}, "Some tasks of your app have no majority", "leads", true},
		{4, []int{1, 3}, "Some tasks of your app have no majority", "no majority", true},
		{5, []int{1, 3}, "Some tasks of your app have no majority", "no majority", false},
		{5, []int{1, 5}, "Each task of your app still has a majority", "leads", false},
	} {
		s := clusterview.Snapshot{}
		_, s.State = fakecluster.Cluster()
		m := s.State.Modules["Words"]
		s.State.Modules = map[string]*meta.Module{app.Module: m}
		fakecluster.Replicate(m.Now(), c.nodes, 0)
		fakecluster.Elect(m.Now(), 0, 1, 3)
		for n := 1; n <= c.nodes; n++ {
			node := api.Node{Name: fmt.Sprint("node", n), State: api.NodeAlive, Voter: true, Leader: n == 2}
			process := &local.Node{Name: node.Name, PID: n}
			if slices.Contains(c.dead, n) {
				node.State, process.PID = api.NodeFailed, 0
			}
			s.Nodes, s.Processes = append(s.Nodes, node), append(s.Processes, process)
		}
		var cluster clusterview.View
		cluster.Update(s)
		observed := &state{Snapshot: &s, data: data}
		observed.module, observed.groups = cluster.Module(app.Module)
		step := new(Guide).next(observed)
		if !strings.Contains(step.Text, c.want) || strings.Contains(step.Text, conductors) != c.withoutConductors ||
			step.Command != fmt.Sprint("cluster up --nodes ", c.nodes) {
			t.Errorf("%+v: got %+v", c, step)
		}
		if got := cluster.Holders(app.Module, 0, "it").Lines()[1]; !strings.HasPrefix(got, "node2: "+c.role) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestFailingRecords(t *testing.T) {
	update := status.Remedy{Command: []string{"ramaworkshop", "deploy"}}
	skip := status.Remedy{Command: []string{"ramaworkshop", "skip-record", "*in"}, Discards: "its effects"}
	for want, p := range map[string]status.Problem{
		"ramaworkshop skip-record '*in'":    {Kind: status.RecordsFailing, Remedies: []status.Remedy{update, skip}},
		"ramaworkshop status TodoAppModule": {Kind: status.MicrobatchFailing, Remedies: []status.Remedy{update}},
		"":                                  {Kind: status.ReplicaUnavailable, Remedies: []status.Remedy{skip}},
	} {
		s := healthy(failedRead(t))
		s.problems = []status.Problem{{Kind: status.TopologyWaiting}, p}
		if step := new(Guide).next(s); step.Remedy != want || (step.Failing == "") != (want == "") {
			t.Errorf("%s: got %+v, want %q", p.Kind, step, want)
		}
	}
}
