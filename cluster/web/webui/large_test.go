package webui

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// newLargeCluster returns the web UI of a fake cluster with 100 nodes and 1,000 modules. The workers never respond.
func newLargeCluster(changes ...func(s *meta.State)) http.Handler {
	s := &meta.State{Cluster: "large", Modules: map[string]*meta.Module{}}
	for i := range 1000 {
		in := &meta.Instance{Number: uint64(i + 1), Tasks: 64, Threads: 8}
		for w := range 4 {
			in.Workers = append(in.Workers, meta.Worker{Node: fmt.Sprint("node", (i+w)%100+1), State: meta.Serving})
		}
		name := fmt.Sprintf("Module%04d", i)
		s.Modules[name] = &meta.Module{Name: name, State: meta.Running, Instances: []*meta.Instance{in}}
		at := time.Date(2026, 12, 24, 0, 0, i, 0, time.UTC)
		s.Log = append(s.Log, meta.Operation{Number: uint64(i + 1), At: at, By: "ann", What: "launch", Module: name, Ended: &at})
	}
	s.Log = append(s.Log, meta.Operation{Number: 1001, By: "ann", What: "destroy", Module: "Gone"})
	for _, change := range changes {
		change(s)
	}
	var nodes []api.Node
	for i := range 100 {
		nodes = append(nodes, api.Node{Name: fmt.Sprint("node", i+1), Address: "127.0.0.1:1", State: "alive",
			Roles: []string{"conductor", "supervisor"}[1:], Workers: 40})
	}
	return New(Cluster{
		Node: "node1", State: func(context.Context, *api.StateQuery) (*api.Seen, error) {
			return &api.Seen{State: s, Leader: "node1"}, nil
		},
		Nodes: func(context.Context, *api.NodesQuery) ([]api.Node, error) { return nodes, nil },
		Open:  func(context.Context) (*client.Opened, error) { return nil, errors.New("nobody answers") },
	})
}

var overviews = []string{"/", "/?find=Module09", "/nodes", "/operations"}

// TestLargeCluster checks that the list pages stay small even for a large cluster.
func TestLargeCluster(t *testing.T) {
	pages := newLargeCluster()
	for _, path := range overviews {
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		if w.Code != http.StatusOK || w.Body.Len() > 150_000 {
			t.Errorf("%s answers %d with %d bytes", path, w.Code, w.Body.Len())
		}
	}
}

func BenchmarkLargeCluster(b *testing.B) {
	pages := newLargeCluster()
	for b.Loop() {
		for _, path := range overviews {
			pages.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(b.Context(), http.MethodGet, path, nil))
		}
	}
}
