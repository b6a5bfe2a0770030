//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestBackup copies the data directory of a stopped node. A node started from the copy must have all the data, even if
// it listens on other addresses.
func TestBackup(t *testing.T) {
	t.Parallel()
	dir, source := t.TempDir(), filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	var node *nodeProcess
	expect := func(want string, args ...string) {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "ramaworkshop", append(args, "--cluster", node.address)...).CombinedOutput()
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s prints %q, %v", strings.Join(args, " "), out, err)
		}
	}
	node = startNode(t, "node1", "--data", filepath.Join(dir, "node1"))
	expect("Module Words is running", "deploy", "--action", "launch", "--source", source)
	expect("processed", "append", "Words", "*words", `"hello"`)
	expect("processed", "append", "Words", "*words", `"hello"`)
	if err := node.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := node.cmd.Wait(); err != nil {
		t.Fatal(node.output(), err)
	}
	if err := os.CopyFS(filepath.Join(dir, "copy"), os.DirFS(filepath.Join(dir, "node1"))); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "node1")); err != nil {
		t.Fatal(err)
	}
	node = startNode(t, "node1", "--data", filepath.Join(dir, "copy"))
	expect("2", "select", "Words", "$$counts", `Key("hello")`)
	expect("processed", "append", "Words", "*words", `"hello"`)
	expect("3", "select", "Words", "$$counts", `Key("hello")`)
}
