//go:build unix && medium

package differential

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A node is a cluster of one node, with the source of the module Log in the directory "log".
type node struct {
	t       *testing.T
	v       *version
	dir     string
	port    int
	process *exec.Cmd
}

// nodePorts is the number of ports of a node: gossip, RPC, HTTP and workers.
const nodePorts = 12

func startNode(t *testing.T, v *version) *node {
	source, err := os.ReadFile("testdata/log/log.go")
	if err != nil {
		t.Fatal(err)
	}
	n := &node{t: t, v: v, dir: writeFiles(t, map[string]string{"log/log.go": string(source)})}
	n.port = suite.ReservePorts(t, nodePorts)
	t.Cleanup(n.stop)
	n.start()
	return n
}

func (n *node) address(offset int) string { return fmt.Sprint("127.0.0.1:", n.port+offset) }

// cli returns a command whose cluster is this node.
func (n *node) cli(args ...string) *exec.Cmd {
	cmd := command(n.t, n.dir, n.v.binary, args...)
	cmd.Env = append(cmd.Env, "RAMAWORKSHOP_CLUSTER="+n.address(1))
	return cmd
}

func (n *node) start() {
	n.process = n.cli("serve", "--name", "node1", "--data", "data", "--bootstrap-expect", "1", "--bind", n.address(0),
		"--rpc", n.address(1), "--http", n.address(2), "--worker-ports", fmt.Sprint(n.port+3, "-", n.port+nodePorts-1))
	if err := n.process.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.await("leader", "nodes")
}

// await repeats a command until it prints the text.
func (n *node) await(text string, args ...string) {
	suite.Eventually(n.t, fmt.Sprint(args, " of ", n.v.name, " prints ", text), func() bool {
		stdout, _, _ := output(n.cli(args...))
		return strings.Contains(stdout, text)
	})
}

func (n *node) stop() {
	if n.process.ProcessState == nil {
		n.signalWorkers(syscall.SIGCONT)
		n.signal(syscall.SIGCONT)
		n.signal(syscall.SIGTERM)
		_ = n.process.Wait() // its status does not matter
	}
}

func (n *node) signal(s syscall.Signal) { _ = n.process.Process.Signal(s) }

// signalWorkers returns the number of workers.
func (n *node) signalWorkers(s syscall.Signal) (count int) {
	children, _ := exec.Command("pgrep", "-P", strconv.Itoa(n.process.Process.Pid)).Output() // fails if there are none
	for child := range strings.FieldsSeq(string(children)) {
		if pid, err := strconv.Atoi(child); err == nil && syscall.Kill(pid, s) == nil {
			count++
			if s == syscall.SIGSTOP {
				suite.Eventually(n.t, "the worker to stop", func() bool { return hasStopped(child) })
			}
		}
	}
	return count
}

// hasStopped reports whether a process is stopped or has exited. A process keeps running for a moment after SIGSTOP.
func hasStopped(pid string) bool {
	state, err := exec.Command("ps", "-o", "state=", "-p", pid).Output()
	return err != nil || strings.ContainsAny(string(state), "TZ")
}
