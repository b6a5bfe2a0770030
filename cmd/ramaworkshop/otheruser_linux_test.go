package main

import (
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// TestCommandsOfOtherUser checks that a user learns why another user's node refuses them. The prompt must not fall back
// to an in-process cluster, where writes would seem to succeed.
func TestCommandsOfOtherUser(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as another user")
	}
	t.Parallel()
	node := startNode(t, "node1")
	// The directory of the test's executable is private, so run a copy.
	home, err := os.MkdirTemp("", "nobody")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(home)
	const nobody = 65534
	install := exec.Command("sh", "-c", `cp "$(command -v ramaworkshop)" "$0" && chown -R "$1" "$0"`,
		home, strconv.Itoa(nobody))
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%s %v", out, err)
	}
	for _, command := range []string{"nodes", "repl"} {
		cmd := exec.CommandContext(t.Context(), home+"/ramaworkshop", command)
		cmd.Dir, cmd.Stdin = home, strings.NewReader("6 * 7000\n")
		cmd.Env = []string{"HOME=" + home, "TMPDIR=" + home, "RAMAWORKSHOP_CLUSTER=" + node.address}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), "the port belongs to another user") ||
			strings.Contains(string(out), "42000") {
			t.Errorf("%s: %s %v", command, out, err)
		}
	}
}
