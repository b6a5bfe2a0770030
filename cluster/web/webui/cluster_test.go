package webui

import (
	"context"
	"errors"
	"fmt"
	"html"
	"html/template"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

var templates = sync.OnceValue(func() map[string]*template.Template { return parsePages("") })

func assertContains(t *testing.T, page string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(html.UnescapeString(page), want) {
			t.Errorf("no %q in %s", want, page)
		}
	}
}

// TestFirstPageReportsFaults checks that the overview page reports a missing leader, a missing conductor and a frozen
// worker.
func TestFirstPageReportsFaults(t *testing.T) {
	module := func(name, reason string) *meta.Module {
		return &meta.Module{Name: name, State: meta.Running, Instances: []*meta.Instance{{
			Workers: []meta.Worker{{Node: "a", State: meta.Serving}, {Node: "b", State: meta.Serving, Reason: reason}},
		}}}
	}
	seen := &api.Seen{State: &meta.State{Modules: map[string]*meta.Module{
		"Bank": module("Bank", supervisor.Unresponsive), "Words": module("Words", ""),
	}}}
	errNoAnswer := errors.New("no answer")
	pages := New(Cluster{
		State: func(context.Context, *api.StateQuery) (*api.Seen, error) { return seen, nil },
		Nodes: func(context.Context, *api.NodesQuery) ([]api.Node, error) {
			return []api.Node{
				{Name: "a", State: "alive", Voter: true}, {Name: "b", State: "alive", Voter: true, Drained: true},
				{Name: "c", State: "missing", Voter: true},
			}, nil
		},
		Open: func(context.Context) (*client.Opened, error) { return nil, errNoAnswer },
		Dial: func(string) (*api.Client, error) { return nil, errNoAnswer },
	})
	get := func(path string) string {
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		return w.Body.String()
	}
	assertContains(t, get("/"), status.NoLeader, "Conductor c is missing",
		"Bank</a> is degraded, with 1 problem", "Worker 1 on b is not responding.", "problems yet: 2 modules", ">unknown<")
	assertContains(t, get("/nodes"), status.NoLeader, "Conductor c is missing", ", drained")
	assertContains(t, get("/conductors"), "Conductor c is missing")
	seen.Leader = "a"
	if page := get("/"); strings.Contains(page, "no leader") || !strings.Contains(page, ">running<") {
		t.Errorf("with a leader: %s", page)
	}
}

// TestReplicaTables checks that the module page and the worker page list the replicas, with a link to each replica's
// log.
func TestReplicaTables(t *testing.T) {
	in := &meta.Instance{Number: 1, Tasks: 1, Replication: 3, Workers: make([]meta.Worker, 1), Replicas: make([][]meta.Replica, 1)}
	for n, node := range []string{"a", "b", "<c>"} {
		in.Replicas[0] = append(in.Replicas[0], meta.Replica{ID: uint64(n + 1), Worker: meta.Worker{Node: node, State: meta.Serving}})
	}
	in.Replicas[0][0].Leads = meta.Leadership{Term: 5, State: meta.Serving}
	state := &meta.State{Modules: map[string]*meta.Module{"Bank": {Name: "Bank", State: meta.Running, Instances: []*meta.Instance{in}}}}
	state, _ = state.Observed(nil, []string{"<c>"})
	a, none := &pageRequest{snapshot: &api.Seen{Leader: "a", State: state}}, charts{Missing: true}
	for name, body := range map[string]any{
		"module": moduleBody{Module: status.Known(a.snapshot, "Bank"), Charts: none},
		"worker": workerBody{logBody: logBody{worker: a.workerOf("Bank", state.Modules["Bank"].Now(), 0), On: &api.Worker{}}, Charts: none},
	} {
		w := httptest.NewRecorder()
		Cluster{pages: templates}.write(w, http.StatusOK, name, view{Module: "Bank", Body: body})
		assertContains(t, w.Body.String(), ">under-replicated<", "2 of 3 replicas working, term 5", ">leader<",
			">follower<", ">lost<", "/modules/Bank/workers/0/log?node=b", "node remove <c>")
		if strings.Contains(w.Body.String(), "<c>") {
			t.Errorf("the %s page does not escape the name of a node", name)
		}
	}
}

// TestNoSkipButtonForLostWorker checks the "Skip this record" button on the topology page. The button must appear if
// the record itself causes the failure. It must not appear if the cause is a lost worker.
func TestNoSkipButtonForLostWorker(t *testing.T) {
	p := &task.Program{Streams: []task.Stream{{Topology: task.Topology{Name: "ids"}}}}
	render := func(blame status.Blame, busy ...task.Busy) string {
		h := status.Health{Busy: busy, Failing: []status.Failing{{Topology: "ids", Attempts: 2, Blame: blame}}, Missing: []status.Missing{{Worker: 1, Node: "b"}}}
		w := httptest.NewRecorder()
		Cluster{pages: templates}.write(w, http.StatusOK, "topology", view{Module: "Bank", Body: topologyBody{
			topology: topologies(p, &h, nil)[0], Charts: charts{Missing: true},
		}})
		return w.Body.String()
	}
	assertContains(t, render(status.BlameRecord), "Skip this record")
	page := render(status.BlameWorker)
	if strings.Contains(page+render(status.BlameBatch)+render(status.BlameUnknown)+
		render(status.BlameRecord, task.Busy{}), "Skip this record") {
		t.Error("the page offers to skip a good record")
	}
}

// TestShowWholeEntries checks that a page truncates a long collection between entries, never inside one. The text must
// end with the number of omitted entries, as in "… 97 more".
func TestShowWholeEntries(t *testing.T) {
	var ids []any
	for i := range 100 {
		ids = append(ids, fmt.Sprint("r1a2ae70696d-10-", 100+i))
	}
	left := 500
	sent := value.Beginning(value.NewSet(ids...), &left)
	whole := regexp.MustCompile(`^#\{("r1a2ae70696d-10-\d{3}" )+… \d+ more\}$`)
	for maxBytes := 60; maxBytes < 800; maxBytes += 7 {
		s := formatValue(maxBytes, sent)
		if !whole.MatchString(s) || !strings.HasSuffix(s, fmt.Sprintf(" %d more}", 100-strings.Count(s, "r1a"))) ||
			len(s) > maxBytes {
			t.Fatalf("in %d bytes: %s", maxBytes, s)
		}
	}
}
