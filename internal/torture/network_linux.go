package torture

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// With the --namespaces flag, the whole test runs in a new network namespace, which contains a bridge. Each node gets a
// namespace of its own, connected to the bridge by a veth pair. The namespaces are anonymous and have no route to the
// machine's network. The kernel removes them when their processes have exited.

// outerNamespaceEnv is the environment variable that holds the ID of the parent process's network namespace. Isolate
// sets the variable for the child process.
const outerNamespaceEnv = "RAMAWORKSHOP_TORTURE_OUTER_NETWORK"

const threadNamespace = "/proc/thread-self/ns/net"

// Isolated reports whether this process was started by Isolate.
func Isolated() bool {
	own, err := os.Readlink(threadNamespace)
	parent, parentErr := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", os.Getppid()))
	return err == nil && parentErr == nil && own != parent && os.Getenv(outerNamespaceEnv) == parent
}

// Isolate runs this program again, with the same arguments, in a new network namespace. It returns the exit status.
func Isolate(ctx context.Context) (status int, err error) {
	if os.Geteuid() != 0 {
		return 0, errors.New("--namespaces requires root privileges")
	}
	for _, tool := range [][2]string{{"ip", "iproute2"}, {"nft", "nftables"}, {"nsenter", "util-linux"}} {
		if _, err := exec.LookPath(tool[0]); err != nil {
			return 0, fmt.Errorf("--namespaces requires the %s command: install the package %s", tool[0], tool[1])
		}
	}
	outer, err := os.Readlink(threadNamespace)
	if err != nil {
		return 0, err
	}
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	// The kernel sends Pdeathsig to the child when the thread that started it exits, even if this process keeps
	// running. Lock the thread to keep it alive.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cmd := exec.CommandContext(ctx, self, os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), outerNamespaceEnv+"="+outer), os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("cannot create a network namespace: %w", err)
	}
	if err := cmd.Wait(); cmd.ProcessState == nil || !cmd.ProcessState.Exited() {
		return 0, fmt.Errorf("the test process failed: %w", err)
	}
	return cmd.ProcessState.ExitCode(), nil
}

// network implements local.Network. It holds an open file for each node's namespace, which keeps the namespace alive
// while the node is down.
type network struct{ namespaces map[string]*os.File }

// subnet is the prefix of the nodes' addresses. It is in the range reserved for benchmarks (RFC 2544).
const subnet = "198.18.0."

// firewall is the nftables script for each node. It drops blocked packets at the receiver, so that the sender gets no
// error.
const firewall = `add table ip torture; add set ip torture blocked { type ipv4_addr; };
add chain ip torture input { type filter hook input priority 0; }; add rule ip torture input ip saddr @blocked drop`

func newNetwork() (*network, error) {
	if !Isolated() {
		return nil, errors.New("refusing to change the network outside of a namespace that torture has created")
	}
	n := &network{map[string]*os.File{}}
	err := runIP(nil, "link set lo up", "link add name hub type bridge", "address add "+subnet+"254/24 dev hub",
		"link set hub up")
	for i := 0; i < len(nodes) && err == nil; i++ {
		err = n.add(nodes[i])
	}
	if err != nil {
		n.close()
		return nil, fmt.Errorf("set up the network namespaces: %w", err)
	}
	return n, nil
}

// add creates a node's namespace and connects it to the bridge.
func (n *network) add(node string) error {
	// Create the namespace by starting a placeholder process in it. The process exits when its input is closed.
	placeholder := exec.Command("cat")
	placeholder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	input, err := placeholder.StdinPipe()
	if err == nil {
		err = placeholder.Start()
	}
	if err != nil {
		return err
	}
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", placeholder.Process.Pid))
	if err == nil {
		n.namespaces[node] = namespace
		err = runIP(nil,
			fmt.Sprintf("link add name %s type veth peer name eth0 netns %d", node, placeholder.Process.Pid),
			"link set "+node+" master hub up")
	}
	if err := errors.Join(err, input.Close(), placeholder.Wait()); err != nil {
		return err
	}
	if err := runIP(n.Enter(node), "link set lo up", "address add "+n.Host(node)+"/24 dev eth0",
		"link set eth0 up"); err != nil {
		return err
	}
	return n.nft(node, firewall)
}

// Host implements local.Network.
func (n *network) Host(node string) string { return fmt.Sprint(subnet, slices.Index(nodes, node)+1) }

// Enter implements local.Network.
func (n *network) Enter(node string) []string {
	return []string{"nsenter", fmt.Sprintf("--net=/proc/%d/fd/%d", os.Getpid(), n.namespaces[node].Fd())}
}

// block drops the packets from one node to another.
func (n *network) block(from, to string) error {
	return n.nft(to, "add element ip torture blocked { "+n.Host(from)+" }")
}

// unblock undoes all calls of block.
func (n *network) unblock() (err error) {
	for _, node := range nodes {
		err = errors.Join(err, n.nft(node, "flush set ip torture blocked"))
	}
	return err
}

func (n *network) close() {
	for _, namespace := range n.namespaces {
		namespace.Close()
	}
}

func (n *network) nft(node, script string) error {
	return runTool(append(n.Enter(node), "nft", "-f", "-"), script)
}

func runIP(prefix []string, commands ...string) error {
	return runTool(append(prefix, "ip", "-batch", "-"), strings.Join(commands, "\n"))
}

func runTool(args []string, input string) error {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin = strings.NewReader(input + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
