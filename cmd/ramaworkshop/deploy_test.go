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

// load is a load generator. It appends from many goroutines until it is stopped, and counts the outcomes.
type load struct {
	c                *rama.Cluster
	end              chan struct{}
	running          sync.WaitGroup
	done, failed     atomic.Int64
	slowest          atomic.Int64
	first            sync.Once
	why              error
	answered, others atomic.Int64
}

func (l *load) run(t *testing.T, unsure func(err error) bool) {
	d := l.c.Depot("Visits", "*visits")
	for i := range appenders {
		l.running.Go(func() {
			for n := 0; ; n++ {
				select {
				case <-l.end:
					return
				default:
				}
				began := time.Now()
				acks, err := d.Append(t.Context(), fmt.Sprint("page", (i+n)%20))
				l.slowest.Store(max(l.slowest.Load(), time.Since(began).Milliseconds()))
				switch {
				case err == nil:
					l.done.Add(1)
					if acks["count"] == "second" {
						l.answered.Add(1)
					}
				case unsure(err):
					l.failed.Add(1)
				default:
					l.first.Do(func() { l.why = err })
					l.others.Add(1)
				}
			}
		})
	}
}

// advance waits until the load has made progress: a new append must start and be acknowledged. Each appender may still
// have an older append in flight, so advance waits for several acknowledgments per appender.
func (l *load) advance(t *testing.T) {
	t.Helper()
	if was := l.done.Load(); !eventually(func() bool { return l.done.Load() >= was+4*appenders }) {
		l.stop(t)
		t.Fatalf("only %d more appends were acknowledged in %v", l.done.Load()-was, waitLimit)
	}
}

func (l *load) stop(t *testing.T) {
	t.Helper()
	close(l.end)
	l.running.Wait()
	if l.why != nil {
		t.Errorf("%d appends failed, the first with: %v", l.others.Load(), l.why)
	}
}

// counted returns the number of visits that the module has counted, summed over all pages.
func counted(t *testing.T, c *rama.Cluster) int64 {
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
	t.Parallel()
	first := startNode(t, "node1", "--bootstrap-expect", "3")
	startNode(t, "node2", "--bootstrap-expect", "3", "--join", first.joins)
	startNode(t, "node3", "--bootstrap-expect", "3", "--join", first.joins)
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

	l := &load{c: c, end: make(chan struct{})}
	l.run(t, func(error) bool { return false })
	l.advance(t)
	deploy("second", "--action", "update")
	l.advance(t)
	scaled, err := first.command(t, "scale", "--module", "Visits", "--threads", "4", "--workers", "2").CombinedOutput()
	if want := "Module Visits is running: 8 tasks, 4 threads, 2 workers.\n"; err != nil || string(scaled) != want {
		t.Errorf("scale prints %q, %v", scaled, err)
	}
	l.advance(t)
	l.stop(t)
	if n := counted(t, c); n != l.done.Load() || l.answered.Load() == 0 {
		t.Errorf("%d visits were acknowledged, %d of them by the new module, and %d are counted", l.done.Load(),
			l.answered.Load(), n)
	}

	before := counted(t, c)
	l = &load{c: c, end: make(chan struct{})}
	l.run(t, func(err error) bool {
		return strings.Contains(err.Error(), "crashed") || strings.Contains(err.Error(), "connection was lost")
	})
	l.advance(t)
	killWorker(t, first)
	l.advance(t)
	l.stop(t)
	// Allow the module to count more visits than were acknowledged. A failed append may still have been stored, and a
	// record that was in flight when the worker died may be processed twice.
	n := counted(t, c) - before
	if l.done.Load() == 0 || n < l.done.Load() || n > l.done.Load()+l.failed.Load()+appenders {
		t.Errorf("%d visits were acknowledged, %d are not known to be, and %d are counted", l.done.Load(), l.failed.Load(), n)
	}
	t.Logf("the slowest append took %d ms", l.slowest.Load())
}

// killWorker kills one of the given node's worker processes, and waits until the worker has restarted.
func killWorker(t *testing.T, node *served) {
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
	was, _ := json.Marshal(seen.State.Modules["Visits"].Now().Workers)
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
		if up == len(ws) && string(now) != string(was) {
			return
		}
	}
}
