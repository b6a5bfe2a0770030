//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

// TestRollingRestart shuts down and restarts each node in turn while clients append.
func TestRollingRestart(t *testing.T) {
	x := newFaultTest(t)
	x.launch()
	for node, pid := range x.pids() {
		x.underLoad(fmt.Sprintf("node%d is restarted", node+1), func() {
			if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			for isRunning(pid) {
				time.Sleep(10 * time.Millisecond)
			}
			x.expect("Started node", "cluster", "start", fmt.Sprint("node", node+1))
		})
	}
}

// TestLeaderCutOff partitions the lead conductor's node from the others. Setting a module option must still work. A
// module update must fail during the partition, and succeed after it.
func TestLeaderCutOff(t *testing.T) {
	x := newFaultTest(t)
	x.launch()
	leader := ""
	for _, n := range x.nodes() {
		if n.Leader {
			leader = n.Name
		}
	}
	x.underLoad(leader+" is cut off", func() {
		x.expect("Partitioned "+leader, "cluster", "partition", leader)
		x.expect("", "set-option", "Visits", "topology.stream.timeout.seconds", "50")
		// The update fails, because the worker on the partitioned node is unreachable.
		x.expect("!", "deploy", "--action", "update", "--source", x.source)
		x.expect("Reconnected "+leader, "cluster", "heal", leader)
	})
	x.expect("Module Visits is running", "deploy", "--action", "update", "--source", x.source)
}

// TestHundredModules checks that a hundred small modules run on three nodes, and recover after a node and its workers
// are killed.
func TestHundredModules(t *testing.T) {
	x := newFaultTest(t)
	const modules = 100
	name := func(i int) string { return fmt.Sprint("Visits", i) }
	forEachModule := func(fn func(i int)) {
		var running sync.WaitGroup
		for part := range 4 {
			running.Go(func() {
				for i := part; i < modules && !t.Failed(); i += 4 {
					fn(i)
				}
			})
		}
		running.Wait()
	}
	forEachModule(func(i int) {
		source := filepath.Join(t.TempDir(), name(i)+".go")
		text := strings.Replace(visits, `Module("Visits"`, fmt.Sprintf("Module(%q", name(i)), 1)
		if err := os.WriteFile(source, []byte(text), 0o600); err != nil {
			t.Error(err)
		}
		out, err := x.run("deploy", "--action", "launch", "--source", source, "--tasks", "1", "--dir", x.dir)
		if err != nil {
			t.Errorf("%s: %s %v", name(i), out, err)
		}
	})
	// visit appends one record to every module, and checks the module's count. It allows retries, because an append to
	// a dead worker fails.
	visit := func(wantCount, maxRetries int64) {
		forEachModule(func(i int) {
			tries := int64(1)
			for ; ; tries++ {
				_, err := x.client.Depot(name(i), "*visits").Append(t.Context(), "page")
				if err == nil {
					break
				}
				if tries > maxRetries {
					t.Errorf("%s: %v", name(i), err)
					return
				}
			}
			n, err := x.client.PState(name(i), "$$pages").SelectOne(t.Context(), rama.Key("page"))
			if n, _ := n.(int64); n < wantCount || n >= wantCount+tries || err != nil {
				t.Errorf("%s counts %d after %d visits and %d tries: %v", name(i), n, wantCount, tries, err)
			}
		})
	}
	visit(1, 0)
	x.kill(1, false)
	x.restart(1)
	visit(2, 1)
}
