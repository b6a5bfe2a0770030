package webui

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// TestTargets checks that the web UI groups depots and topologies into forms by the dynamic options that they accept.
// The module gets a form of its own.
func TestTargets(t *testing.T) {
	p := &task.Program{}
	for i := range 100 {
		p.Depots = append(p.Depots, task.Depot{Definition: &depot.Definition{Name: fmt.Sprint("*d", i)}})
		p.Streams = append(p.Streams, task.Stream{Topology: task.Topology{Name: fmt.Sprint("s", i)}})
	}
	p.Microbatches = []task.Microbatch{{Topology: task.Topology{Name: "m"}}}
	got := targets(p)
	var names []string
	for _, g := range got {
		names = append(names, fmt.Sprint(len(g.Names), g.Names[0]))
		for _, o := range g.Options {
			if o.Help == "" || o.Default == "" || o.Default == "nil" {
				t.Errorf("%s of %s has no help or no default: %+v", o.Name, g.Names[0], o)
			}
		}
	}
	if fmt.Sprint(names) != "[1 100s0 1m 100*d0]" {
		t.Errorf("the forms are for %v", names)
	}
}

// TestNoLinkToNothing checks that the operations page and the page of a destroyed module have no dead links.
func TestNoLinkToNothing(t *testing.T) {
	pages := newLargeCluster()
	get := func(path string) string {
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		return w.Body.String()
	}
	if p := get("/operations?find=Gone"); !strings.Contains(p, ">Gone<") || strings.Contains(p, "/modules/Gone") {
		t.Errorf("the operations of a module that is gone: %s", p)
	}
	if p := get("/modules/Gone"); !strings.Contains(p, "not found") || strings.Contains(p, "Back to") {
		t.Errorf("its page: %s", p)
	}
	if p := get("/modules/Module0001/workers/7"); !strings.Contains(p, "Back to Module0001") {
		t.Errorf("a worker that is not there: %s", p)
	}
}
