//go:build unix

package main

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestWorkerIsLost checks the status reports of a module that has lost one worker. They must include the data of the
// remaining workers, and state what is missing.
func TestWorkerIsLost(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, _ := startWebClusterN(t, "3")
	const visits = "Visits <b>"
	fetchStatus := func() (m status.Module) {
		t.Helper()
		out, err := l.run("status", visits, "--json", "--dir", l.dir)
		if err == nil {
			err = json.Unmarshal([]byte(out), &m)
		}
		if err != nil {
			t.Fatal(err, out)
		}
		return m
	}
	all := fetchStatus()
	if len(all.Missing) > 0 || len(all.Microbatches) != 1 {
		t.Fatalf("before, the workers tell %+v", all.Health)
	}
	// Choose a worker whose node will be killed. Avoid worker 0, which coordinates the microbatches, and node1, which
	// serves the web UI.
	workers := all.Instances[0].Workers
	lost := 1 + slices.IndexFunc(workers[1:], func(w meta.Worker) bool { return w.Node != "node1" })
	l.expect("Killed ", "cluster", "kill", workers[lost].Node)
	l.awaitPage("/modules/Visits%20%3Cb%3E", "is lost.*its node is unavailable.*running only on")
	page := l.get("/modules/Visits%20%3Cb%3E", "X-Again", "1")
	for _, want := range []string{"running only on the available workers", "is lost.</span></td>", "$$counts", "class=\"state degraded\""} {
		if !strings.Contains(page, want) {
			t.Errorf("the page has no %q: %s", want, page)
		}
	}
	m := fetchStatus()
	if len(m.Missing) != 1 || m.Missing[0].Worker != lost || m.Silent != "" || len(m.Objects) != len(all.Objects) ||
		len(m.Microbatches) != 1 || m.State != meta.Running || m.Away() != 1 {
		t.Errorf("with worker %d lost, status is %+v", lost, m)
	}
	l.expect("is degraded, with 1 problem\n\n! Worker "+strconv.Itoa(lost)+" on "+workers[lost].Node+" is lost", "status", visits)
}

const endlessSource = `package endless

import . "github.com/ramaworkshop/ramaworkshop/rama"

func forever(text string) {
	for text == "forever" {
	}
}

var Endless = Module("Endless", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	topologies.Stream("turns").Source("*in", "*text", Call(forever, "*text"))
})
`

// TestEndlessIsNamed blocks a task thread with an infinite loop. The web UI's overview page must report it, and the
// module's page must name the looping code.
func TestEndlessIsNamed(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "endless.go")
	if err := os.WriteFile(source, []byte(endlessSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--tasks", "2", "--threads", "2")
	ctx, cancel := context.WithCancel(t.Context())
	var posts sync.WaitGroup
	defer posts.Wait()
	defer cancel()
	for n := range 2 {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, l.baseURL()+"/rest/Endless/depot/*in/append",
			strings.NewReader(`{"data": "forever"}`))
		if err != nil {
			t.Fatal(err)
		}
		posts.Go(func() {
			answer, err := http.DefaultClient.Do(r)
			if err != nil {
				return
			}
			if answer.Body.Close(); answer.StatusCode == http.StatusOK {
				t.Errorf("record %d is processed", n)
			}
		})
	}
	l.awaitPage("/", `Endless</a> is degraded.* blocked by a Go function`)
	l.awaitPage("/modules/Endless", `has not returned.*task \d, topology turns, record at offset 0 `)
}
