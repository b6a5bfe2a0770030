//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// visits is the source of a module that counts page visits. Tests replace ANSWER with the value that an append should
// return.
const visits = `package visits

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Visits = Module("Visits", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", Random)
	s := topologies.Stream("count")
	s.DeclarePState("$$pages", MapSchema(String, Long))
	s.Source("*visits", "*page",
		HashPartition("*page"),
		LocalTransform("$$pages", Key("*page"), NilToVal(0), Term(ops.Inc)),
		AckReturn("ANSWER"),
	)
})
`

// appenders is the number of goroutines that append concurrently, and therefore the maximum number of records in
// flight.
const appenders = 32

// A loadGenerator appends from many goroutines until it is stopped, and counts the outcomes.
type loadGenerator struct {
	c                    *rama.Cluster
	quit                 chan struct{}
	running              sync.WaitGroup
	acked, uncertain     atomic.Int64
	slowest              atomic.Int64
	errOnce              sync.Once
	firstErr             error
	ackedByNew, failures atomic.Int64
}

func (l *loadGenerator) run(t *testing.T, isUncertain func(err error) bool) {
	d := l.c.Depot("Visits", "*visits")
	for i := range appenders {
		l.running.Go(func() {
			for n := 0; ; n++ {
				select {
				case <-l.quit:
					return
				default:
				}
				began := time.Now()
				acks, err := d.Append(t.Context(), fmt.Sprint("page", (i+n)%20))
				l.slowest.Store(max(l.slowest.Load(), time.Since(began).Milliseconds()))
				switch {
				case err == nil:
					l.acked.Add(1)
					if acks["count"] == "second" {
						l.ackedByNew.Add(1)
					}
				case isUncertain(err):
					l.uncertain.Add(1)
				default:
					l.errOnce.Do(func() { l.firstErr = err })
					l.failures.Add(1)
				}
			}
		})
	}
}

// awaitProgress waits until a new append has succeeded. It requires several acknowledgments per appender, because the
// first few may be for appends that were already in flight.
func (l *loadGenerator) awaitProgress(t *testing.T) {
	t.Helper()
	if before := l.acked.Load(); !eventually(func() bool { return l.acked.Load() >= before+4*appenders }) {
		l.stop(t)
		t.Fatalf("only %d more appends were acknowledged in %v", l.acked.Load()-before, waitLimit)
	}
}

func (l *loadGenerator) stop(t *testing.T) {
	t.Helper()
	close(l.quit)
	l.running.Wait()
	if l.firstErr != nil {
		t.Errorf("%d appends failed, the first with: %v", l.failures.Load(), l.firstErr)
	}
}

// totalVisits returns the number of visits that the module has counted, summed over all pages.
func totalVisits(t *testing.T, c *rama.Cluster) int64 {
	t.Helper()
	sum := int64(0)
	for i := range 20 {
		v, err := c.PState("Visits", "$$pages").SelectOne(t.Context(), rama.Key(fmt.Sprint("page", i)), rama.NilToVal(0))
		if err != nil {
			t.Fatal(err)
		}
		sum += v.(int64)
	}
	return sum
}

// TestDeploy appends continuously to a module on three nodes. It checks that no append fails during an update or
// scaling, that a killed worker is restarted, and that every acknowledged record is counted.
func TestDeploy(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	first := startNode(t, "node1", "--bootstrap-expect", "3")
	startNode(t, "node2", "--bootstrap-expect", "3", "--join", first.gossip)
	startNode(t, "node3", "--bootstrap-expect", "3", "--join", first.gossip)
	dir := t.TempDir()
	deploy := func(answer string, args ...string) string {
		t.Helper()
		file := filepath.Join(dir, "visits.go")
		if err := os.WriteFile(file, []byte(strings.Replace(visits, "ANSWER", answer, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		args = append([]string{"deploy", "--source", file}, args...)
		out, err := first.command(t, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s %v", args, out, err)
		}
		return string(out)
	}
	if !eventually(func() bool { return len(first.nodes(t)) == 3 }) {
		t.Fatalf("the nodes are %+v", first.nodes(t))
	}
	out := deploy("first", "--action", "launch", "--tasks", "8", "--threads", "3", "--workers", "3")
	if out != "Module Visits is running: 8 tasks, 3 threads, 3 workers.\n" {
		t.Errorf("deploy prints %q", out)
	}
	c, err := rama.OpenCluster(t.Context(), first.address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	l := &loadGenerator{c: c, quit: make(chan struct{})}
	l.run(t, func(error) bool { return false })
	l.awaitProgress(t)
	deploy("second", "--action", "update")
	l.awaitProgress(t)
	scaled, err := first.command(t, "scale", "--module", "Visits", "--threads", "4", "--workers", "2").CombinedOutput()
	if want := "Module Visits is running: 8 tasks, 4 threads, 2 workers.\n"; err != nil || string(scaled) != want {
		t.Errorf("scale prints %q, %v", scaled, err)
	}
	l.awaitProgress(t)
	l.stop(t)
	if n := totalVisits(t, c); n != l.acked.Load() || l.ackedByNew.Load() == 0 {
		t.Errorf("%d visits were acknowledged, %d of them by the new module, and %d are counted", l.acked.Load(),
			l.ackedByNew.Load(), n)
	}

	before := totalVisits(t, c)
	l = &loadGenerator{c: c, quit: make(chan struct{})}
	l.run(t, func(err error) bool {
		return strings.Contains(err.Error(), "crashed") || strings.Contains(err.Error(), "connection was lost") ||
			strings.Contains(err.Error(), "AckReturn values were lost")
	})
	l.awaitProgress(t)
	killWorker(t, first)
	l.awaitProgress(t)
	l.stop(t)
	// Allow the module to count more visits than were acknowledged. A failed append may still have been stored, and a
	// record that was in flight when the worker died may be processed twice.
	n := totalVisits(t, c) - before
	if l.acked.Load() == 0 || n < l.acked.Load() || n > l.acked.Load()+l.uncertain.Load()+appenders {
		t.Errorf("%d visits were acknowledged, %d are not known to be, and %d are counted", l.acked.Load(),
			l.uncertain.Load(), n)
	}
	t.Logf("the slowest append took %d ms", l.slowest.Load())
}

// killWorker kills one of the given node's worker processes, and waits until the worker has restarted.
func killWorker(t *testing.T, node *nodeProcess) {
	t.Helper()
	c, err := api.Dial(node.address, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	pids, err := exec.Command("pgrep", "-P", fmt.Sprint(node.cmd.Process.Pid)).Output()
	var pid int
	if _, scan := fmt.Sscan(string(pids), &pid); err != nil || scan != nil {
		t.Fatalf("the node has the processes %q, %v", pids, err)
	}
	seen, err := c.State(t.Context(), api.StateQuery{})
	if err != nil {
		t.Fatal(err)
	}
	before, _ := json.Marshal(seen.State.Modules["Visits"].Now().Workers)
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	for {
		seen, err = c.Newer(ctx, api.StateQuery{After: seen.State.Version})
		if err != nil {
			t.Fatal(err)
		}
		ws := seen.State.Modules["Visits"].Now().Workers
		now, _ := json.Marshal(ws)
		up := 0
		for _, w := range ws {
			if w.State == "running" {
				up++
			}
		}
		if up == len(ws) && string(now) != string(before) {
			return
		}
	}
}
