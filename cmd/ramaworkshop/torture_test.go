//go:build unix

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/internal/torture"
)

// tortureCommand returns a torture command, and the new directory that the command uses as TMPDIR.
func tortureCommand(t *testing.T, program string, args ...string) (cmd *exec.Cmd, tmp string) {
	tmp = t.TempDir()
	cmd = exec.Command(program, append([]string{"torture", "--rate", "30", "--seed", os.Getenv(suite.Variable)}, args...)...)
	cmd.Env = append(os.Environ(), "TMPDIR="+tmp)
	return cmd, tmp
}

// runTorture runs the torture command, checks its exit status, and returns its report. It also checks that the command
// has cleaned up TMPDIR. Only the evidence of a violation (report.Evidence) may remain.
func runTorture(t *testing.T, program string, status int, args ...string) (report torture.Report) {
	t.Helper()
	cmd, tmp := tortureCommand(t, program, append(args, "--json")...)
	var log bytes.Buffer
	cmd.Stderr = &log
	out, err := cmd.Output()
	t.Logf("%s%s", &log, out)
	if cmd.ProcessState.ExitCode() != status {
		t.Fatalf("got %v, want exit status %d", err, status)
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	if left, _ := filepath.Glob(filepath.Join(tmp, "*")); strings.Join(left, " ") != report.Evidence {
		t.Errorf("these files remain: %v", left)
	}
	return report
}

func TestTorture(t *testing.T) {
	suite.OnlyLong(t)
	// Run until the second kill, so that every kind of fault occurs. Faults are injected in rounds, with one of each
	// kind per round.
	report := runTorture(t, "ramaworkshop", 0, "--kills", "2", "--workloads", "bank,set,register",
		"--faults", "kill,pause,partition,depose,wipe,restart,replay")
	if len(report.Faults) != 7 {
		t.Errorf("faults: %v", report.Faults)
	}
	todo := runTorture(t, "ramaworkshop", 0, "--kills", "2", "--workloads", "todo")
	for _, w := range append(report.Workloads, todo.Workloads...) {
		if w.Acknowledged == 0 || w.Reads == 0 || w.Kills != 2 || w.Pause.Median <= 0 {
			t.Errorf("%+v", w)
		}
	}
}

func TestTortureInNamespaces(t *testing.T) {
	suite.OnlyLong(t)
	if runtime.GOOS != "linux" || exec.Command("unshare", "--net", "sh", "-c",
		"ip link add name hub type bridge && ip link add type veth && nft add table ip probe").Run() != nil {
		t.Skip("needs Linux, root, iproute2 and nftables")
	}
	report := runTorture(t, "ramaworkshop", 0, "--namespaces", "--kills", "2", "--faults", "kill,partition,one-way",
		"--workloads", "set")
	if report.Faults["partition"] == 0 || report.Faults["one-way"] == 0 {
		t.Errorf("faults: %v", report.Faults)
	}
}

// canHangDisks reports whether this machine supports the hang-disk fault, which needs to mount disk images.
func canHangDisks() bool {
	return (&torture.Options{Rounds: 1, Rate: 1, Faults: []string{"hang-disk"}}).Complete() == nil
}

func TestTortureOperationsAndDamage(t *testing.T) {
	suite.OnlyLong(t)
	faults := []string{"kill-all", "cut-link", "flip-log", "flip-table", "factor", "backup", "overlap-update", "fail-update"}
	if canHangDisks() {
		faults = append(faults, "hang-disk")
	}
	report := runTorture(t, "ramaworkshop", 0, "--rounds", "1", "--workloads", "set,bulk", "--faults", strings.Join(faults, ","))
	if len(report.Faults) != len(faults) || report.Outages["cut-link"].Max <= 0 || report.Outages["overlap-update"].Count != 1 {
		t.Errorf("faults: %v, outages: %v", report.Faults, report.Outages)
	}
}

// TestTortureCatchesBrokenBuild checks that the torture command detects deliberate bugs. Each build tag below disables
// one safety mechanism. The test builds one binary with all the tags. Each case then injects a fault that exposes one
// of the bugs.
func TestTortureCatchesBrokenBuild(t *testing.T) {
	suite.OnlyLong(t)
	cases := []struct {
		tag, faults, workloads string
		kinds                  []string // at least one of these kinds of violation must be reported
		tolerated              []string // other kinds of violation that are allowed
	}{
		{"broken_fence", "replay", "set", []string{"unfenced"}, nil},
		{"broken_readindex", "depose", "set,register", []string{"stale", "nonlinearizable"}, nil},
		{"broken_copy", "factor", "bulk", []string{"lost"}, []string{"stale"}},
		// The bug broken_logcheck can make a leader lose committed entries that an undamaged follower still has. The
		// run may therefore also report a "diverged" violation.
		{"broken_logcheck", "flip-log", "set", []string{"lost"}, []string{"stale", "diverged"}},
	}
	tags := goversion.Tags(os.Getenv("GOFLAGS"))
	for _, c := range cases {
		tags = append(tags, c.tag)
	}
	broken := filepath.Join(t.TempDir(), "ramaworkshop")
	if out, err := exec.Command("go", "build", "-tags", strings.Join(tags, ","), "-o", broken, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, c := range cases {
		t.Run(c.tag, func(t *testing.T) {
			// The five minutes are only an upper bound, because the run ends at the first violation.
			report := runTorture(t, broken, 1, "--minutes", "5", "--faults", c.faults, "--workloads", c.workloads)
			found := false
			for _, v := range report.Violations {
				if slices.Contains(c.kinds, v.Kind) {
					found = true
				} else if !slices.Contains(c.tolerated, v.Kind) {
					t.Errorf("unexpected violation: %v", v)
				}
			}
			if !found {
				t.Errorf("no violation is one of %v", c.kinds)
			}
			for _, name := range []string{"history.jsonl", "faults.log", "report.json", ".cluster/node1.log"} {
				if info, err := os.Stat(filepath.Join(report.Evidence, name)); err != nil || info.Size() == 0 {
					t.Errorf("%s is missing or empty: %v", name, err)
				}
			}
		})
	}
}

func TestTortureInterrupted(t *testing.T) {
	suite.OnlyLong(t)
	t.Run("pause", func(t *testing.T) { interruptTorture(t, "pause") })
	t.Run("hang-disk", func(t *testing.T) {
		if !canHangDisks() {
			t.Skip("needs Linux, root and loop devices")
		}
		interruptTorture(t, "hang-disk")
	})
}

// interruptTorture interrupts the command during a fault, and checks that the command cleans up.
func interruptTorture(t *testing.T, fault string) {
	cmd, tmp := tortureCommand(t, "ramaworkshop", "--minutes", "5", "--faults", fault, "--workloads", "register")
	log, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var nodes []*local.Node
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if t.Log(lines.Text()); nodes != nil || !strings.Contains(lines.Text(), fault+" node") {
			continue
		}
		dirs, _ := filepath.Glob(filepath.Join(tmp, "*"))
		c, _ := local.At(dirs[0]) // cannot fail, because the path is absolute
		if !eventually(func() bool {
			nodes, _ = c.Nodes()
			// Detect the frozen disk by looking for a process in uninterruptible sleep (state D).
			if fault == "hang-disk" {
				states, _ := exec.Command("ps", "-A", "-L", "-ww", "-o", "state,args").Output()
				return regexp.MustCompile(`(?m)^D .*` + regexp.QuoteMeta(tmp)).Match(states)
			}
			return slices.ContainsFunc(nodes, func(n *local.Node) bool { return n.Paused })
		}) {
			t.Error("the fault has no effect")
		}
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			t.Error(err)
		}
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 || len(nodes) != 3 {
		t.Errorf("got %v with %d nodes, want exit status 130", err, len(nodes))
	}
	if left, _ := os.ReadDir(tmp); len(left) > 0 {
		t.Errorf("these files remain: %v", left)
	}
	if processes, err := exec.Command("ps", "-A", "-ww", "-o", "args").Output(); err != nil || bytes.Contains(processes, []byte(tmp)) {
		t.Errorf("nodes are still running, or ps failed (%v):\n%s", err, processes)
	}
}
