//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// slowStartSource is the source of a module whose tasks take a configurable time to start.
const slowStartSource = `package slow

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Slow = Module("Slow", func(setup *Setup, _ *Topologies) {
	setup.DeclareDepot("*d", Random)
	setup.DeclareTaskGlobal("*cache", func(task int) any {
		time.Sleep(TIME)
		return task
	})
})
`

// TestDeploySaysWhyItWaits makes an update wait for a worker on a dead node. The command must report the cause and the
// remedy, and must complete when the node returns.
func TestDeploySaysWhyItWaits(t *testing.T) {
	// Skip this test in the default suite. CI still runs it (see .ci/run).
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	file := filepath.Join(t.TempDir(), "slow.go")
	write := func(takes string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(strings.Replace(slowStartSource, "TIME", takes, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.startCluster(3)
	write("0")
	l.expect("is running", "deploy", "--action", "launch", "--source", file, "--tasks", "4", "--threads", "3",
		"--workers", "3")

	// The node must be killed while the update's new workers are still starting. If the kill comes too late, double the
	// module's startup time and retry.
	for seconds := 3; ; seconds *= 2 {
		write(fmt.Sprint(seconds, " * time.Second"))
		update := exec.CommandContext(t.Context(), "ramaworkshop", "deploy", "--dir", l.dir, "--action", "update",
			"--source", file)
		output := newSaid()
		update.Stdout, update.Stderr = output, output
		if err := update.Start(); err != nil {
			t.Fatal(err)
		}
		const done = "Module Slow is running"
		if !eventually(func() bool {
			out, _ := l.run("status", "Slow", "--dir", l.dir)
			return output.has(done) || strings.Contains(out, "is updating") &&
				!strings.Contains(out, "(shutting down)") && strings.Count(out, "\nInstance") == 1
		}) {
			t.Fatal("the workers before the update do not end")
		}
		l.expect("Killed node3", "cluster", "kill", "node3")
		const explanation = "on node3 is lost: its node is unavailable. " +
			"To restart the worker's node, run \"ramaworkshop cluster start node3 --dir "
		if !eventually(func() bool { return output.has(explanation) || output.has(done) }) {
			t.Fatalf("it prints %q", <-output.text)
		}
		waited := output.has(explanation)
		if waited {
			output.expect(explanation)
		}
		l.expect("Started node3", "cluster", "start", "node3")
		if err := update.Wait(); err != nil {
			t.Fatal(err)
		}
		if !waited && seconds < 20 {
			continue
		}
		if text := <-output.text; !waited || !strings.Contains(text, done) || strings.Contains(text, "is lost") {
			t.Errorf("it prints %q", text)
		}
		return
	}
}
