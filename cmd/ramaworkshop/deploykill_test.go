//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// exactOnceSource is the source of the module Visits with an additional microbatch topology, which counts each visit
// exactly once.
var exactOnceSource = strings.Replace(visits, "})\n", `	m := topologies.Microbatch("exact")
	m.DeclarePState("$$all", MapSchema(String, Long))
	m.Source("*visits", "%visits",
		Invoke("%visits").Out("*page"),
		HashPartition("*page"),
		LocalTransform("$$all", Key("*page"), NilToVal(0), Term(ops.Inc)),
	)
})
`, 1)

// A faultTest is a three-node cluster with one module. Clients keep appending to the module while the test injects
// faults.
type faultTest struct {
	*learner
	node   *api.Client
	client *rama.Cluster
	source string
	acked  int64 // number of acknowledged appends
}

func newFaultTest(t *testing.T) *faultTest {
	suite.OnlyLong(t)
	x := &faultTest{learner: newLearner(t), source: filepath.Join(t.TempDir(), "visits.go")}
	if err := os.WriteFile(x.source, []byte(exactOnceSource), 0o600); err != nil {
		t.Fatal(err)
	}
	x.startCluster(3)
	var err error
	address := x.nodes()[2].Address
	if x.node, err = api.Dial(address, nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { x.node.Close() })
	if x.client, err = rama.OpenCluster(t.Context(), address); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { x.client.Close() })
	return x
}

func (x *faultTest) launch() {
	x.Helper()
	x.expect("Module Visits is running", "deploy", "--action", "launch", "--source", x.source, "--tasks", "8",
		"--threads", "4", "--workers", "3")
}

// awaitModule waits until the module Visits satisfies cond. It returns false if the operation under test ends first, as
// signaled by opDone.
func (x *faultTest) awaitModule(what string, cond func(m *meta.Module) bool, opDone <-chan error) bool {
	x.Helper()
	var after uint64
	for end := time.Now().Add(time.Minute); ; {
		select {
		case <-opDone:
			return false
		default:
		}
		seen, err := x.node.Newer(x.Context(), api.StateQuery{After: after})
		if err == nil {
			if m := seen.State.Modules["Visits"]; m != nil && cond(m) {
				return true
			}
			after = seen.State.Version
		}
		if time.Now().After(end) {
			out, _ := x.run("status", "Visits", "--dir", x.dir)
			x.Fatalf("not in a minute: %s\n%s", what, out)
		}
	}
}

func allServing(m *meta.Module) bool {
	if m.State != meta.Running {
		return false
	}
	for _, w := range m.Now().Workers {
		if w.State != meta.Serving {
			return false
		}
	}
	return true
}

// underLoad calls action while clients are appending. It then checks that the module has counted every acknowledged
// append.
func (x *faultTest) underLoad(what string, action func()) {
	x.Helper()
	l := &loadGenerator{c: x.client, quit: make(chan struct{})}
	l.run(x.T, func(error) bool { return true })
	l.awaitProgress(x.T)
	action()
	x.awaitModule("the module runs again after "+what, allServing, nil)
	x.Logf("%s: the module runs again", what)
	l.awaitProgress(x.T)
	l.stop(x.T)
	x.acked += l.acked.Load()
	if n := totalVisits(x.T, x.client); n < x.acked {
		x.Errorf("%s: %d visits were acknowledged, and %d are counted", what, x.acked, n)
	}
	x.checkCounts(what)
	x.Logf("%s: %d appends, %d failed, the slowest took %d ms", what, l.acked.Load(), l.uncertain.Load(),
		l.slowest.Load())
}

// checkCounts checks that the microbatch topology's counts match the records in the depot.
func (x *faultTest) checkCounts(what string) {
	x.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		records, all := int64(0), int64(0)
		d := x.client.Depot("Visits", "*visits")
		for p := range 8 {
			i, err := d.PartitionInfo(x.Context(), p)
			if err != nil {
				x.Fatal(what, err)
			}
			records += i.End - i.Start
		}
		for i := range 20 {
			v, err := x.client.PState("Visits", "$$all").SelectOne(x.Context(), rama.Key(fmt.Sprint("page", i)), rama.NilToVal(0))
			if err != nil {
				x.Fatal(what, err)
			}
			all += v.(int64)
		}
		if records == all && records >= x.acked {
			return
		}
		if all > records || time.Now().After(end) {
			x.Fatalf("%s: %d records are there, %d were acknowledged, and the microbatches count %d", what, records,
				x.acked, all)
		}
	}
}

// kill kills a node's process, which also stops the node's workers. If workersOnly is true, only the workers are
// killed.
func (x *faultTest) kill(node int, workersOnly bool) {
	pid := x.pids()[node]
	if workersOnly {
		_ = exec.Command("pkill", "-KILL", "-P", fmt.Sprint(pid)).Run() // pkill fails if the node has no workers
		return
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		x.Fatal(err)
	}
}

// TestKilledAtEachStage kills processes at each stage of an update and of a scaling operation. No data may be lost, and
// the module must be running afterward.
func TestKilledAtEachStage(t *testing.T) {
	x := newFaultTest(t)
	x.launch()
	stages := []struct {
		name    string
		reached func(m *meta.Module) bool
	}{
		{"new workers begin", func(m *meta.Module) bool { return m.Next() != nil && !m.Now().Leaving }},
		{"old workers leave", func(m *meta.Module) bool { return m.Next() != nil && m.Now().Leaving }},
		{"new workers take over", func(m *meta.Module) bool {
			return m.Next() == nil && (m.State == meta.Updating || m.State == meta.Scaling)
		}},
	}
	workers := 3
	for _, stage := range stages {
		for _, act := range []string{"update", "scale"} {
			for node, workersOnly := range map[int]bool{0: true, 1: false} {
				args := []string{"deploy", "--action", "update", "--source", x.source, "--dir", x.dir}
				if act == "scale" {
					workers = 5 - workers
					args = []string{"scale", "--module", "Visits", "--workers", fmt.Sprint(workers), "--dir", x.dir}
				}
				what := fmt.Sprintf("%s, %s, node%d is killed", act, stage.name, node+1)
				if workersOnly {
					what = fmt.Sprintf("%s, %s, the workers of node%d are killed", act, stage.name, node+1)
				}
				x.underLoad(what, func() {
					opDone := make(chan error, 1)
					go func() {
						out, err := x.run(args...)
						if err != nil {
							t.Logf("%s: %s", what, out)
						}
						opDone <- err
					}()
					if x.awaitModule(what, stage.reached, opDone) {
						x.kill(node, workersOnly)
						if !workersOnly {
							x.restart(node)
						}
						<-opDone
					} else {
						t.Logf("%s: it was over before", what)
					}
				})
			}
		}
	}
}

// restart starts a killed node. It retries, because starting fails until the old process has released the data
// directory.
func (x *faultTest) restart(node int) {
	x.Helper()
	suite.Eventually(x.T, "the killed node can be started", func() bool {
		out, err := x.run("cluster", "start", fmt.Sprint("node", node+1), "--dir", x.dir)
		return err == nil && strings.Contains(out, "Started node")
	})
}
