//go:build medium

package bench

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func tinySize(period time.Duration) replicationSize {
	return replicationSize{appends: 200, clients: 3, round: period, idle: 5 * period, elections: 5 * period}
}

// checkNoLeaks registers a cleanup that fails the test if any child process or temporary file is left behind.
func checkNoLeaks(t *testing.T) {
	// Avoid t.TempDir, because PostgreSQL may run as another user, who has no access to that directory.
	dir, err := os.MkdirTemp("", "bench-")
	if err == nil {
		err = os.Chmod(dir, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", dir)
	before := childPIDs()
	t.Cleanup(func() {
		if err := os.Remove(dir); err != nil {
			t.Errorf("temporary files remain: %v", err)
		}
		for _, pid := range childPIDs() {
			if !slices.Contains(before, pid) {
				t.Errorf("child process %s remains", pid)
			}
		}
	})
}

// childPIDs returns the IDs of this process's children on Linux, and nothing on other systems.
func childPIDs() (pids []string) {
	names, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, name := range names {
		if b, _ := os.ReadFile(name); strings.Contains(string(b), "\nPPid:\t"+strconv.Itoa(os.Getpid())+"\n") {
			pids = append(pids, filepath.Base(filepath.Dir(name)))
		}
	}
	return pids
}

// TestReplicationBenchmarks checks that each benchmark produces a result and cleans up. It does not compare the results
// with the performance targets, because the results depend on the machine.
func TestReplicationBenchmarks(t *testing.T) {
	suite.OnlyLong(t)
	rates := func(f Figure) bool { return f.Value > 0 && (f.Peer == "" || f.PeerValue > 0 && f.Ratio > 0) }
	for _, c := range []struct {
		name     string
		run      func(replicationSize, context.Context) (Figure, error)
		measured func(Figure) bool
	}{
		{"replicated", replicationSize.replicatedAppends, rates},
		{"todo-replicated", replicationSize.todoReplicated, rates},
		{"replica-idle", replicationSize.replicaIdle, rates},
		{"false-elections", replicationSize.falseElections, func(f Figure) bool {
			return strings.Contains(f.Note, "appends") && (f.Value > 0) == (f.Failed != "") && f.PeerValue > 0
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			checkNoLeaks(t)
			suite.WithLimit(t, 200*time.Millisecond, func(period time.Duration) error {
				run := func(ctx context.Context) (Figure, error) { return c.run(tinySize(period), ctx) }
				f, err := Benchmark{c.name, run}.Measure(t.Context())
				switch {
				case err != nil:
					t.Fatal(err)
				case f.Skipped != "":
					t.Skip(f.Skipped)
				case f.Name != c.name || !c.measured(f):
					return errors.New("nothing was measured: " + f.String())
				}
				t.Log(f)
				return nil
			})
		})
	}
}

// Check that an election increases the sum of the Raft terms. The benchmark "false-elections" relies on this.
func TestTermsShowElection(t *testing.T) {
	suite.OnlyLong(t)
	ctx := t.Context()
	err := tinySize(0).withReplicas(ctx, func(c *nodeCluster) error {
		before, err := c.terms(ctx)
		if err != nil {
			return err
		}
		all, err := c.awaitReplicas(ctx, "Words", 0)
		if err != nil {
			return err
		}
		leaders := slices.DeleteFunc(slices.Clone(all), func(p replicaProcess) bool { return p.term == 0 })
		if len(all) != 9 || len(leaders) != 3 {
			t.Fatalf("want 9 replicas with 3 leaders, got %v", all)
		}
		_, err = c.termsAfterKill(ctx, before)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestAsynchronousPostgresIsRejected checks that postgresQuorum.verify rejects a server that commits without waiting
// for a standby. The server's replication status alone does not reveal this misconfiguration.
func TestAsynchronousPostgresIsRejected(t *testing.T) {
	suite.OnlyLong(t)
	primary := findPostgres()
	if primary == nil {
		t.Skip("install PostgreSQL to run this test")
	}
	checkNoLeaks(t)
	q := newPostgresQuorum(primary)
	q.settings = append(q.settings, "synchronous_commit=local")
	setup := &todoSetup{system: q}
	defer func() {
		if err := setup.end(); err != nil {
			t.Error(err)
		}
	}()
	if err := setup.begin(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	if err := q.verify(t.Context()); !errors.Is(err, errNotSynchronous) {
		t.Errorf("got %v, want %v", err, errNotSynchronous)
	}
}

// TestCPUTime checks that cpuTime increases while a process runs, and does not exceed the total that the kernel reports
// when the process exits.
func TestCPUTime(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("requires Linux")
	}
	cmd := exec.Command("sh", "-c", busyLoop)
	loop, err := startChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	defer loop.stop(syscall.SIGKILL)
	var used time.Duration
	suite.Eventually(t, "the busy loop uses CPU time", func() bool {
		if used, err = cpuTime(cmd.Process.Pid); err != nil {
			t.Fatal(err)
		}
		return used >= 50*time.Millisecond
	})
	if err := loop.stop(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if total := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(); used > total+time.Millisecond {
		t.Errorf("cpuTime returned %v, but the process used only %v", used, total)
	}
}
