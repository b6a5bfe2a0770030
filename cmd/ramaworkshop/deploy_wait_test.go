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

// pricesSource has a migration that sets a bit in each value, so a value shows which migrations have converted it.
const pricesSource = `package main

import (
	"strconv"
	"sync/atomic"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Prices = Module("Prices", func(setup *Setup, topologies *Topologies) {
	id := setup.Setting("bit", "0")
	bit, _ := strconv.Atoi(id)
	delay, err := time.ParseDuration(setup.Setting("delay", "0"))
	slowCall, _ := strconv.Atoi(setup.Setting("slow", "0"))
	var calls atomic.Int64
	setup.DeclareDepot("*in", Random)
	if id := setup.Setting("abandon", ""); id != "" {
		setup.ConfirmTypeChange("$$prices", "unfinished migration "+id)
	}
	setup.DeclareDepot("*pause", Random)
	topologies.Stream("pause").SourceWith(SourceOptions{Depot: "*pause", Retry: NoRetry}, "*seconds",
		Call(func(seconds int) { time.Sleep(time.Duration(seconds) * time.Second) }, "*seconds"))
	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(Long, Migrated(Long, id, func(n int) int {
		if err != nil {
			panic(err)
		}
		if calls.Add(1) == int64(slowCall) {
			time.Sleep(40 * time.Second)
		}
		time.Sleep(delay)
		return n | bit
	})))
	s.Source("*in", "*id", HashPartition("*id"), LocalTransform("$$prices", Key("*id"), TermVal(1)))
})
`

const waitsForPrices = "Waiting for the migration of $$prices"

func pricesCluster(t *testing.T, nodes, rows int, layout string) *learner {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(nodes)
	if err := os.WriteFile(filepath.Join(l.dir, "prices.go"), []byte(pricesSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expectShell("ramaworkshop deploy --action launch --source prices.go "+layout, 0)
	l.expectShell(fmt.Sprintf("seq %d | ramaworkshop append Prices '*in' --file -", rows), 0)
	return l
}

func migratePrices(bit int, delay string) string {
	return fmt.Sprintf("ramaworkshop deploy --action update --module Prices --set bit=%d --set delay=%s", bit, delay)
}

func (l *learner) expectPrices(rows, want int) {
	l.Helper()
	out := l.expectShell("ramaworkshop export Prices '$$prices'", 0)
	if got := strings.Count(out, fmt.Sprintf(`"value":%d}`, want)); got != rows {
		l.Errorf("%d of %d prices are %d", got, rows, want)
	}
}

// interruptWait interrupts an update that is waiting for the migration "2", and checks that it has changed nothing.
func (l *learner) interruptWait(update *exec.Cmd, wait func()) {
	l.Helper()
	if err := update.Process.Signal(os.Interrupt); err != nil {
		l.Fatal(err)
	}
	wait()
	if update.ProcessState.ExitCode() != 130 {
		l.Errorf("the interrupted update ended with %v", update.ProcessState)
	}
	l.expectShell("ramaworkshop status Prices", 0, `Setting bit = "2"`)
}

func TestDeployWaitsForAMigration(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		t.Run(fmt.Sprint(replicas, " replicas"), func(t *testing.T) {
			const rows = 8000
			l := pricesCluster(t, replicas, rows, fmt.Sprint("--tasks 2 --threads 2 --workers 2 --replication-factor ", replicas))
			l.expectShell(migratePrices(2, "5ms"), 0)
			l.expectShell(migratePrices(8, "0")+" --dry-run --refuse-warnings", 0, "the update would wait")

			interrupted := l.shellCommand("exec " + migratePrices(8, "0"))
			_, output, wait := startInTerminal(t, interrupted)
			output.expect(waitsForPrices)
			l.interruptWait(interrupted, wait)

			_, output, wait = startInTerminal(t, l.shellCommand(migratePrices(4, "0")+" --refuse-warnings --json"))
			output.expect("rows migrated, 0 of 2 tasks done")
			l.expectShell(fmt.Sprintf("kill -9 $(pgrep -P %d)", l.pids()[0]), 0) // the workers of one node
			output.expect("The migration of $$prices has finished")
			wait()
			l.expectPrices(rows, 1|2|4)
		})
	}
}

// whileWaiting returns a script that runs a command as soon as an update waits, and then awaits that update. The
// command finds the update's process ID in $update, and its output in deploy.log.
func whileWaiting(update, command string) string {
	return fmt.Sprintf(`%s >deploy.log 2>&1 & update=$!
		until grep -qs Waiting deploy.log || ! kill -0 $update; do sleep 0.1; done
		%s
		wait $update; status=$?; cat deploy.log; exit $status`, update, command)
}

// A task does not answer during a slow row or event, which must not end the wait.
func TestDeployWaitsForASlowMigration(t *testing.T) {
	for name, slow := range map[string]struct{ flags, command string }{
		"row":   {" --set slow=20", "true"},
		"event": {"", "echo 40 | ramaworkshop append Prices '*pause' --file - --ack stored"},
	} {
		t.Run(name, func(t *testing.T) {
			const rows = 110
			l := pricesCluster(t, 1, rows, "--tasks 1")
			l.expectShell(migratePrices(2, "200ms")+slow.flags, 0)
			out := l.expectShell(whileWaiting(migratePrices(4, "0")+" --set slow=0 --yes", slow.command), 0,
				waitsForPrices, "0 of 1 task done", "has finished")
			if reports := strings.Count(out, "  $$prices: "); reports < 7 {
				t.Errorf("the progress was reported only %d times:\n%s", reports, out)
			}
			l.expectPrices(rows, 1|2|4)
		})
	}
}

func TestDeployWaitsForARepairedMigration(t *testing.T) {
	const rows = 600
	l := pricesCluster(t, 1, rows, "--tasks 4 --threads 1")
	l.expectShell(migratePrices(2, "invalid"), 0)
	l.expectEventually("invalid duration", "status", "Prices")
	l.expectShell(migratePrices(2, "25ms"), 0)
	l.expectShell(migratePrices(4, "0"), 0, "has finished")
	l.expectPrices(rows, 1|2|4)
}

// Only the module can abandon a failed migration. A user's consent does not.
func TestDeployKeepsAFailedMigration(t *testing.T) {
	const refusal = `replaces the failed migration "2"`
	l := pricesCluster(t, 1, 10, "--tasks 1")
	l.expectShell(migratePrices(2, "invalid"), 0)
	l.expectEventually("invalid duration", "status", "Prices")
	for _, flags := range []string{"", " --yes", " --yes --json", " --yes --dry-run", " --refuse-warnings"} {
		out := l.expectShell(migratePrices(4, "0")+flags, 2, "replaces the failed migration", "unfinished migration 2")
		if strings.Contains(out, "pass --yes") {
			t.Errorf("with the flags %q, the refusal recommends --yes:\n%s", flags, out)
		}
	}
	cmd := l.shellCommand(migratePrices(4, "0"))
	_, output, wait := startInTerminal(t, cmd)
	output.expect(refusal)
	wait()
	if cmd.ProcessState.ExitCode() != 2 {
		t.Errorf("on a terminal: %v", cmd.ProcessState)
	}
	l.expectShell("ramaworkshop status Prices", 0, `Setting bit = "2"`)
	l.expectShell(migratePrices(4, "0")+" --set abandon=2", 0)
	l.expectPrices(10, 1|4)
}

// A migration that hangs cannot be told from a slow one. The user interrupts the wait, and follows its advice.
func TestDeployKeepsAHangingMigration(t *testing.T) {
	l := pricesCluster(t, 1, 10, "--tasks 1")
	l.expectShell(migratePrices(2, "1h"), 0)
	cmd := l.shellCommand("exec " + migratePrices(8, "0") + " --yes")
	_, output, wait := startInTerminal(t, cmd)
	output.expect("fix it and keep its ID")
	output.expect("$$prices: ")
	l.interruptWait(cmd, wait)
	l.expectShell(migratePrices(2, "0"), 0)
	l.expectShell(migratePrices(4, "0"), 0)
	l.expectPrices(10, 1|2|4)
}

// A worker that keeps crashing makes no progress, but its migration is intact.
func TestDeployKeepsTheMigrationOfACrashingWorker(t *testing.T) {
	const rows = 2000
	l := pricesCluster(t, 1, rows, "--tasks 1")
	l.expectShell(migratePrices(2, "10ms"), 0)
	crash := fmt.Sprintf(`while kill -0 $update; do pkill -9 -P %d; sleep 0.2; done`, l.pids()[0])
	l.expectShell(whileWaiting(migratePrices(4, "0")+" --yes", crash), 2, waitsForPrices, "because the module is down")
	l.expectShell(migratePrices(2, "0"), 0)
	l.expectShell(migratePrices(4, "0"), 0)
	l.expectPrices(rows, 1|2|4)
}
