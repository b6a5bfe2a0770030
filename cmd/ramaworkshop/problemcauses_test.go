//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// These tests continue the table of faults. They check that a problem lasts as long as its cause, and no longer.

// signalWorker sends a signal to the process that runs a module's first worker.
func (m meters) signalWorker(module string, signal syscall.Signal) (pid int) {
	m.Helper()
	i := m.status(module).Instances[0]
	nodes := m.nodes()
	at := slices.IndexFunc(nodes, func(n api.Node) bool { return n.Name == i.Workers[0].Node })
	c, err := api.Dial(nodes[at].Address, nil)
	if err != nil {
		m.Fatal(err)
	}
	defer c.Close()
	w, err := c.Worker(m.Context(), api.WorkerQuery{Module: module, Instance: i.Number})
	if err == nil {
		pid = w.Processes[len(w.Processes)-1].PID
		err = syscall.Kill(pid, signal)
	}
	if err != nil {
		m.Fatal(err)
	}
	return pid
}

func (m meters) awaitThat(what string, holds func() bool) {
	m.Helper()
	if !eventually(holds) {
		m.Fatalf("timed out: %s\n%s", what, m.output("status", "Meters"))
	}
}

func TestProblemOfAReplicatedCrashLoop(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=1", "--replication-factor=3")
	crashes := func() int { return len(m.logged("exited unexpectedly")) }

	m.signalWorker("Meters", syscall.SIGKILL)
	m.awaitThat("one failover leaves no problem", func() bool {
		problems := m.problems()
		matchesAll(t, fmt.Sprint(problems), "!crashed repeatedly")
		return crashes() == 1 && problems != nil && len(problems) == 0 && m.gauges() == ""
	})

	m.write("/*setup*/", `setup.DeclareTaskGlobal("*refresher", crashSoon)`)
	m.expect("", "deploy", "--action=update", "--source", m.source)
	m.await("status", func() string { return fmt.Sprint(m.problems()) }, "Worker 0 has crashed repeatedly")
	m.await("the gauges", m.gauges, `(?s)(worker_unavailable.*){3}`)
	ended := len(m.logged("problem ended"))
	for last := crashes() + 4; crashes() < last; {
		before := crashes()
		m.awaitThat("another crash", func() bool {
			if problems := m.problems(); len(problems) == 0 || problems[0].Kind != status.WorkerUnavailable {
				t.Errorf("during the crash loop, status reports %v", problems)
			}
			return crashes() > before
		})
	}
	if lines := m.logged("problem ended"); len(lines) > ended {
		t.Errorf("a problem has ended during the crash loop: %q", lines)
	}

	m.update()
	m.await("the gauges", m.gauges, "^$")
}

func TestProblemOfAMirroredModule(t *testing.T) {
	suite.OnlyLong(t)
	m := startMeters(t)
	users := meters{m.learner, filepath.Join(t.TempDir(), "users.go")}
	renamed := []string{`Module("Meters"`, `Module("Users"`}
	users.write(renamed...)
	users.launch("--tasks=1")
	m.expect("", "append", "Users", "*in", `{"k": "!a"}`)
	migrates := append([]string{"String /*schema*/", `Migrated(String, "m", convert)`}, renamed...)
	const mirror, read = `setup.MirrorPState("$$users", "Users", "$$last")`, `Select("$$users", Key("*k")).Out("*u"),`
	neverDiscards := func(status.Problem) {
		m.Helper()
		s := m.status("Meters")
		matchesAll(t, fmt.Sprintf("%#v", s.Problems), "!skip|Filter", `"status", "Users"`)
		matchesAll(t, m.get("/modules/Meters/topologies/ingest"), "!Skip this record")
		if len(s.Failing) != 1 || s.Failing[0].Blame != status.BlameMirror || s.Failing[0].Mirror != "Users" {
			t.Errorf("the failing records are %+v", s.Failing)
		}
	}
	users.update(append([]string{"nil /*migration*/", "reject(k)"}, migrates...)...)
	m.check(fault{
		name: "unreadable mirror", kind: status.TopologyWaiting, text: "ingest is waiting for the mirrored module Users",
		broken: []string{"/*setup*/", mirror, "/*stream*/", read}, keys: []string{"!a"},
		repair: func(p status.Problem) {
			neverDiscards(p)
			users.update(migrates...)
		},
	})

	// The record is overdue on one worker, while another one waits for the stopped process.
	m.expect("", "set-option", "Meters", "ingest", "topology.stream.timeout.seconds", "3")
	defer syscall.Kill(m.signalWorker("Users", syscall.SIGSTOP), syscall.SIGCONT)
	record := filepath.Join(t.TempDir(), "record.jsonl")
	if err := os.WriteFile(record, []byte(`{"k": "b"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	m.expect("", "append", "Meters", "*in", "--file", record, "--ack", "stored")
	m.await("status", func() string { return fmt.Sprint(m.problems()) }, "waiting for the mirrored module Users")
	matchesAll(t, fmt.Sprintf("%#v", m.status("Meters").Problems), "!skip|Filter", `"status", "Users"`)
}

// TestProblemOfAMirroredDepot restarts a worker during a microbatch, whose records it must then fetch again.
func TestProblemOfAMirroredDepot(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=1")
	users := meters{m.learner, filepath.Join(t.TempDir(), "users.go")}
	users.write(`Module("Meters"`, `Module("Users"`)
	users.launch("--tasks=1")
	m.update("/*setup*/", `setup.MirrorDepot("*users", "Users", "*in")`, `mb.Source("*in"`, `mb.Source("*users"`,
		"/*microbatch*/", `Call(reject, "*k"),`)
	m.expect("", "set-option", "Meters", "totals", "topology.microbatch.phase.timeout.seconds", "3")
	m.expect("", "append", "Users", "*in", `{"k": "!a"}`)
	problems := func() string { return fmt.Sprintf("%q", m.problems()) }
	m.await("status", problems, "totals is blocked.*Filter")

	defer syscall.Kill(m.signalWorker("Users", syscall.SIGSTOP), syscall.SIGCONT)
	m.signalWorker("Meters", syscall.SIGKILL)
	m.await("status", problems, "totals is waiting for the mirrored module Users")
	matchesAll(t, problems(), "!Filter")
}

func TestNoProblemAfterFirstFailures(t *testing.T) {
	suite.OnlyLong(t)
	m := startMeters(t)
	m.update("/*stream*/", `Call(failOnce, "*k"),`)
	for round := range 10 {
		var keys []string
		for i := range 40 { // they share batches, so most fail more than once
			keys = append(keys, fmt.Sprint("k", round, "-", i))
		}
		m.store(keys)
		m.awaitThat("the retries succeed", func() bool {
			s := m.status("Meters")
			if len(s.Problems) > 0 {
				t.Fatalf("status reports %v", s.Problems)
			}
			matchesAll(t, m.get("/modules/Meters/topologies/ingest"), "!Skip this record")
			return len(s.Failing) == 0
		})
	}
	if lines := m.logged("problem started"); len(lines) > 0 {
		t.Errorf("the nodes have logged %q", lines)
	}

	m.expect("", "set-option", "Meters", "ingest", "topology.max.retries", "0")
	m.store([]string{"given up"})
	m.await("the gauges", m.gauges, "records_failing")
}

// A poison record is reported while its task works through a backlog of ten minutes, and is the only problem.
func TestProblemOnABusyTask(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=1")
	m.update("/*stream*/", `Call(reject, "*k"), Call(hang, "!hang"),`, "time.Hour", "300 * time.Millisecond")
	keys := []string{"a", "!poison"}
	for i := range 2000 {
		keys = append(keys, fmt.Sprint("k", i))
	}
	var appends sync.WaitGroup
	t.Cleanup(appends.Wait) // the append waits until the test ends
	file := m.recordsFile(keys)
	appends.Go(func() { m.output("append", "Meters", "*in", "--file", file, "--ack=stored") })
	m.await("the gauges", m.gauges, `^.*records_failing.*\n$`)
	for name, view := range m.views() {
		m.await(name, view, "1 record is failing in ingest")
		matchesAll(t, view(), "!blocked|degraded")
	}
	matchesAll(t, m.get("/metrics"), `!thread_stuck\{.*\} 1`)
	m.expect("skipped", m.problems()[0].Remedies[1].Command[1:]...)
	m.await("the gauges", m.gauges, "^$")
	if s := m.status("Meters"); s.Condition != "running" || len(s.Busy) > 0 {
		t.Errorf("the module is %s, and the blocked threads are %v", s.Condition, s.Busy)
	}
	m.expect("Destroyed", "destroy", "Meters")
}

func TestProblemEndsWhileAnotherTaskIsBlocked(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=2", "--threads=2", "--workers=1")
	m.update("/*stream*/", `Call(hang, "*k"), Call(reject, "*k"),`)
	poison := "!0"
	for n := 1; value.TaskOf(poison, 2) == value.TaskOf("!hang", 2); n++ {
		poison = fmt.Sprint("!", n)
	}
	m.store([]string{poison})
	m.await("the gauges", m.gauges, "records_failing")
	skip := m.problems()[0].Remedies[1].Command
	var appends sync.WaitGroup
	t.Cleanup(appends.Wait) // the append waits until the test ends
	appends.Go(func() { m.output("append", "Meters", "*in", `{"k": "!hang"}`) })
	m.await("the gauges", m.gauges, "thread_blocked")
	m.expect("skipped", skip[1:]...)
	m.await("the gauges", m.gauges, `^.*thread_blocked.*\n$`)
}

func TestProblemEndsWithItsModule(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=1")
	for launches := 1; launches <= 3; launches++ {
		m.expect("", "pause-topology", "Meters", "totals")
		m.awaitThat("the new module's problem starts", func() bool {
			return len(m.logged("problem started.*topology_paused")) == launches
		})
		m.expect("Destroyed", "destroy", "Meters")
		m.launch("--tasks=1")
	}
	m.await("the gauges", m.gauges, "^$")
}
