package clusterview

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// replicated returns a snapshot with the given numbers of nodes and modules. One module is named Words. The replication
// factor is 3 if there are enough nodes.
func replicated(nodes, modules int) Snapshot {
	s := healthy()
	s.Nodes = nil
	for n := range nodes {
		s.Nodes = append(s.Nodes, api.Node{Name: fmt.Sprint("node", n+1), State: "alive", Leader: n == 0})
	}
	for n := range modules {
		m := healthy().State.Modules["Words"]
		if m.Now().Number = uint64(n + 1); n > 0 {
			m.Name = fmt.Sprint("Orders", n)
		}
		if m.Now().Workers[1].Node = "node1"; nodes >= 3 {
			fakecluster.Replicate(m.Now(), nodes, 3*n)
		}
		s.State.Modules[m.Name] = m
	}
	return s
}

// TestPictureSizes checks that the cluster pane never overflows. At common window sizes, a failed node and an affected
// module must also be visible.
func TestPictureSizes(t *testing.T) {
	for _, c := range [][2]int{{1, 1}, {3, 2}, {3, 12}, {5, 1}, {5, 4}, {30, 1}, {30, 12}} {
		s, v := replicated(c[0], c[1]), View{}
		if c[0] > 1 {
			s.Nodes[1].State, s.State = "failed", fakecluster.Lose(s.State, "node2")
		}
		v.Update(s)
		for _, size := range [][2]int{{78, 17}, {38, 29}, {118, 29}, {20, 10}, {5, 3}, {1, 1}} {
			w, h := size[0], size[1]
			lines := v.Render(w, h, "here")
			text := tuitest.PlainLines(lines)
			if len(lines) > h {
				t.Errorf("%v at %v: %d lines", c, size, len(lines))
			}
			for _, l := range v.picture(w, h) {
				if draw.Width(l) > w {
					t.Errorf("%v at %v: too wide: %s", c, size, l)
				}
			}
			if w > 30 && c[0] > 1 && (!strings.Contains(text, "✗ node2") || !strings.Contains(text, "is degraded")) {
				t.Errorf("%v at %v: the failure is not visible:\n%s", c, size, text)
			}
		}
	}
}

// TestElections checks that the history lists elections and replica changes, and that a new leader is briefly
// highlighted.
func TestElections(t *testing.T) {
	s, v := replicated(3, 1), View{}
	v.Update(s)
	step := func(second int, change func(now *Snapshot, i *meta.Instance), wantEvents, wantShown string) {
		t.Helper()
		known := len(v.events)
		s = nextSnapshot(s, second, func(now *Snapshot, m *meta.Module) { change(now, m.Now()) })
		v.Update(s)
		var events []string
		for _, e := range v.events[known:] {
			events = append(events, e.Text)
		}
		if got := strings.Join(events, "|"); got != wantEvents {
			t.Errorf("second %d: %s, want %s", second, got, wantEvents)
		}
		if text := strings.Join(strings.Fields(tuitest.PlainLines(v.picture(78, 10))), " "); !strings.Contains(text, wantShown) {
			t.Errorf("second %d: no %q in %s", second, wantShown, text)
		}
	}
	lose := func(node string) func(*Snapshot, *meta.Instance) {
		return func(now *Snapshot, _ *meta.Instance) { now.State = fakecluster.Lose(now.State, node) }
	}
	step(1, lose("node1"), "Words is missing replicas: 3 replicas on node1 are unreachable|worker 0 of Words is electing a leader",
		"◌ Words/0 electing")
	step(2, func(_ *Snapshot, i *meta.Instance) { fakecluster.Elect(i, 0, 1, 3) },
		"worker 0 of Words elected node2 in term 3, replacing node1", "★ Words/0 elected")
	step(8, func(*Snapshot, *meta.Instance) {}, "", "★ Words/0 leader")
	step(9, func(_ *Snapshot, i *meta.Instance) {
		i.Replicas[0][0].State, i.Replicas[1][2].State, i.Replicas[2][1].State = meta.Serving, meta.Serving, meta.Serving
	}, "all replicas of Words are running", "○ Words/0 follower")
	step(9, func(_ *Snapshot, i *meta.Instance) {
		i.Replicas[0][1].Leads, i.Workers[0].State = meta.Leadership{}, meta.Starting
	}, "worker 0 of Words is electing a leader, because node2 has stepped down", "electing")
	if v.History()[0].bad {
		t.Error("a handover is marked as a failure")
	}
	step(9, func(_ *Snapshot, i *meta.Instance) { fakecluster.Elect(i, 0, 0, 4) },
		"the leadership of worker 0 of Words returned to its preferred node, node1, in term 4, which spreads the leaders evenly",
		"elected")
	step(9, func(_ *Snapshot, i *meta.Instance) { fakecluster.Elect(i, 0, 1, 5) },
		"worker 0 of Words elected node2 in term 5, replacing node1", "elected")
	step(10, func(_ *Snapshot, i *meta.Instance) {
		r := &i.Replicas[0][0]
		r.State, r.Damaged, r.Leaving, r.Reason = meta.Down, true, true, "\x1b[2J"
		i.Replicas[0] = append(i.Replicas[0], meta.Replica{ID: 4, Joining: true, Worker: meta.Worker{Node: "node1", State: meta.Serving}})
	}, `the replica of worker 0 of Words on node1 is damaged: \x1b[2J|a new replica of worker 0 of Words is joining on node1|`+
		"Words is missing replicas: the replica of worker 0 on node1 is damaged", "◌ Words/0 joining")
	step(11, lose("node2"), "worker 0 of Words has no quorum: 1 of 3 replicas are running|worker 1 of Words is electing a leader",
		"◌ Words/0 no quorum")
}

// TestMeters checks a module's throughput and backlog. Throughput requires two samples, with no worker restart between
// them. While a worker is unresponsive, the backlog must be shown as a lower bound ("≥7").
func TestMeters(t *testing.T) {
	m, ms := replicated(3, 1).State.Modules["Words"], meters{}
	want := func(a *Activity, want string) {
		t.Helper()
		ms.add(a)
		if got := tuitest.PlainLines([]string{ms.summary(m)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	want(&Activity{fakecluster.Counters(m, 10)}, "")
	second := &Activity{fakecluster.Counters(m, 12)}
	want(second, "▇ 2.4k/s · 21 queued")
	want(second, "▇ 2.4k/s · 21 queued")
	silent := &Activity{fakecluster.Counters(m, 13)}
	silent.Workers[2].Threads = nil
	want(silent, "▇▄ 1.2k/s · ≥7 queued")
	fakecluster.Elect(m.Now(), 1, 1, 3)
	want(&Activity{fakecluster.Counters(m, 14)}, "▇▄▂ 400/s · 21 queued")
	for n, want := range map[float64]string{0: "0", 999: "999", 1000: "1.0k", 9960: "10k", 999600: "1.0M"} {
		if got := abbreviate(n); got != want {
			t.Errorf("%v is %s, want %s", n, got, want)
		}
	}
}
