//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// awaitOutput repeats a command until it succeeds and its output contains want. It returns that output.
func (l *learner) awaitOutput(want string, args ...string) string {
	l.Helper()
	var out string
	var err error
	if !eventually(func() bool {
		out, err = l.run(append(args, "--dir", l.dir)...)
		return err == nil && strings.Contains(out, want)
	}) {
		l.Fatalf("%s prints %q, %v; want %q", args, out, err, want)
	}
	return out
}

// TestStatusWithoutLeader kills two of three nodes. It checks that the commands, the web UI and /metrics report that
// there is no leader.
func TestStatusWithoutLeader(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l, _ := startWebClusterN(t, "3")
	l.expect("Killed node2", "cluster", "kill", "node2")
	l.expect("Killed node3", "cluster", "kill", "node3")
	const first = `^The cluster has no leader`
	l.awaitOutput(status.NoLeader, "nodes")
	matchesAll(t, l.awaitOutput("Conductor node2 is missing", "nodes"), first)
	l.awaitOutput("on node2 is lost", "modules")
	matchesAll(t, l.awaitOutput("on node3 is lost", "modules"), first, `degraded`, `!running`)
	matchesAll(t, l.awaitOutput("count ", "status", "Visits <b>"), first, `is degraded`, `node2 +lost`, `node3 +lost`,
		`count +stream +unknown`, `!skip-record|Filter`)
	l.awaitPage("/", "The cluster has no leader.*is degraded.*Conductor node3 is missing")
	l.awaitPage("/metrics", `cluster_has_leader 0.*cluster_live_nodes 1.*node_is_leader 0.*worker_restarts_total.*worker_up\S+ <b>\S+ 1`)
}

// TestSIGTERMDrainsAppends sends SIGTERM to a node during REST appends. The client must never be left unsure whether a
// record was stored: each append must either get a definite response or fail to connect.
func TestSIGTERMDrainsAppends(t *testing.T) {
	suite.OnlyLong(t)
	l, site := startWebCluster(t)
	var acked atomic.Int64
	var appenders sync.WaitGroup
	for range 8 {
		appenders.Go(func() {
			c := &http.Client{Transport: &http.Transport{}}
			defer c.CloseIdleConnections()
			for {
				a, err := c.Post(site+"/rest/Visits%20%3Cb%3E/depot/*visits/append", "application/json", strings.NewReader(`{"data": "x"}`))
				if err != nil {
					if !errors.Is(err, syscall.ECONNREFUSED) {
						t.Errorf("an append got no response: %v", err)
					}
					return
				}
				body, err := io.ReadAll(a.Body)
				a.Body.Close()
				var f client.Failed
				if err == nil && a.StatusCode == http.StatusOK {
					acked.Add(1)
				} else if json.Unmarshal(body, &f) != nil || f.Stored == nil || *f.Stored {
					t.Errorf("an append got %s %s, %v", a.Status, body, err)
					return
				}
			}
		})
	}
	if !eventually(func() bool { return acked.Load() >= 50 }) {
		t.Error("the appends make no progress")
	}
	l.expect("Its data was kept", "cluster", "stop")
	appenders.Wait()
	l.expect("node1 ", "cluster", "up")
	matchesAll(t, l.awaitOutput("", "select", "Visits <b>", "$$counts", `Key("x")`),
		fmt.Sprintf(`(?m)^%d$`, acked.Load()))
}

// TestPStatePageCountsOmitted checks that the PState page shows how many entries it has omitted. The result of a key
// search must show the size of the collection.
func TestPStatePageCountsOmitted(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "ids.go")
	if err := os.WriteFile(source, []byte(`package ids

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Ids = Module("Ids", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*ids", Random)
	s := topologies.Stream("keep")
	s.DeclarePState("$$ids", MapSchema(String, SetSchema(String).Subindexed()))
	s.Source("*ids", "*all", ops.Explode("*all").Out("*id"), LocalTransform("$$ids", Key("k"), NoneElem, TermVal("*id")))
})
`), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--tasks", "1")
	var ids []string
	for i := range 200 {
		ids = append(ids, fmt.Sprintf(`"r1a2ae70696d-10-%d"`, 100+i))
	}
	l.expect("stored and processed", "append", "Ids", "*ids", "["+strings.Join(ids, ",")+"]")
	const id = `&#34;r1a2ae70696d-10-\d{3}&#34; `
	l.awaitPage("/modules/Ids/pstates/$$ids", `#\{(`+id+`){10}… 190 more\}<`)
	l.awaitPage("/modules/Ids/pstates/$$ids?key=k", `(?s)200 elements.*-10-149&#34;.*>Next</a>`)
}
