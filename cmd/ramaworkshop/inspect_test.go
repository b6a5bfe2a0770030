//go:build unix

package main

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/hinshun/vt10x"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A window runs the terminal UI in an emulated terminal of 120×36 cells.
type window struct {
	*testing.T
	tty  *os.File
	term vt10x.Terminal
}

func openWindow(t *testing.T, args ...string) *window {
	cmd := exec.CommandContext(t.Context(), "ramaworkshop", args...)
	cmd.Env = append(os.Environ(), "HOME="+t.TempDir(), "TERM=xterm-256color", "NO_COLOR=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = waitLimit
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 36, Cols: 120})
	if err != nil {
		t.Fatal(err)
	}
	w := &window{t, tty, vt10x.New(vt10x.WithSize(120, 36), vt10x.WithWriter(io.Discard))}
	go func() {
		for in := bufio.NewReader(tty); w.term.Parse(in) == nil; {
		}
	}()
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has interrupted it
		tty.Close()
	})
	return w
}

// press types keys, and waits until the screen has all the texts. A text that starts with "!" must be absent.
func (w *window) press(keys string, texts ...string) {
	w.Helper()
	if _, err := io.WriteString(w.tty, keys); err != nil {
		w.Fatal(err)
	}
	for _, text := range texts {
		want, absent := strings.CutPrefix(text, "!")
		if !eventually(func() bool { return strings.Contains(w.term.String(), want) != absent }) {
			w.Fatalf("after %q, want %q on the screen:\n%s", keys, text, w.term.String())
		}
	}
}

func TestLoseANodeInOneTerminal(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "deploy")
	d.startCluster(3)
	e := exercises.All().Find("lose-a-node")
	w := openWindow(t, "--no-motion", d.dir)
	w.press("", "exercises passed")
	w.press("/lose-a-node\r\r", "1 Exercise", "runs no module")
	w.press("8", "REAL CLUSTER")
	w.press("ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2\r",
		"task 1 · node", "!not sampled", "!◌ ramaworkshop")
	_, label, _ := strings.Cut(w.term.String(), "task 1 · ")
	victim := label[:len("node1")]
	w.press("cluster kill "+victim+"\r", "silent for", "!◌ cluster")
	w.press(`append CreateUser{NewUUID(), "bob", "Bob"}` + "\r")
	w.press(`append CreateUser{NewUUID(), "carol", "Carol"}`+"\r", "$$profiles", "◌ append", "cluster start "+victim)
	w.press("cluster start "+victim+"\r", "!◌ append", "!silent for")
	if err := os.WriteFile(d.folder.File(e), e.Solution, 0o600); err != nil {
		t.Fatal(err)
	}
	w.press("", "✓ passed")

	// Neither the save nor a replay in the simulation may repeat an append.
	w.press("replay\r", "only in a simulation")
	w.press("disconnect\r", "!REAL CLUSTER")
	w.press("replay\r")
	w.press("6*7000\r", "42000")
	out, err := d.run("export", "TodoAppModule", "*userDepot", "--dir", d.dir)
	if err != nil || strings.Count(out, "Bob") != 1 || strings.Count(out, "Carol") != 1 {
		t.Errorf("want one record for each user, got %v:\n%s", err, out)
	}

	// A prompt runs Main in the background to find records. This Main is a client, and must not reach the cluster.
	e = exercises.All().Find("shopping")
	if err := os.WriteFile(d.folder.File(e), e.Solution, 0o600); err != nil {
		t.Fatal(err)
	}
	w = openWindow(t, "--no-motion", d.dir)
	w.press("", "exercises passed")
	w.press("/"+e.Title+"\r\r", "1 Exercise", "REAL CLUSTER")
	w.press("8disconnect\r", "!REAL CLUSTER")
	w.press("load\r6*7000\r", "42000")
	w.press("connect\r", "REAL CLUSTER")
	w.press("run 10-deploy/shopping\r", "AddTodo", "!◌ run")
	out, err = d.run("export", "TodoAppModule", "*listDepot", "--dir", d.dir)
	if err != nil || strings.Count(out, "milk") != 1 {
		t.Errorf("want only the records of the run that was entered, got %v:\n%s", err, out)
	}
}

func TestInspectWithTLS(t *testing.T) {
	suite.OnlyLong(t)
	dir := t.TempDir()
	tlsDir, source := filepath.Join(dir, "tls"), filepath.Join(dir, "main.go")
	_, err := certs.Create(tlsDir)
	if err = errors.Join(err, os.WriteFile(source, exercises.All().Find("first-module").Solution, 0o600)); err != nil {
		t.Fatal(err)
	}
	n, err := node.Open(node.Config{
		Name: "secure", Data: filepath.Join(dir, "data"), TLSDir: tlsDir, Expect: 1, Worker: []string{"ramaworkshop", "worker"},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	inspect := []string{"inspect", "--cluster", n.Address(), "--tls-dir", tlsDir}
	w := openWindow(t, inspect...)
	w.press("", "runs no module", "secure")
	w.press("8", "REAL CLUSTER")
	w.press("deploy --action launch --tasks 2 --threads 1 --workers 1 --source "+source+"\r", "task 1 · secure")
	w.press(`append "zoe"`+"\r", `#0 "zoe"`, `"zoe": 1`)

	// The prompt of a project reaches the cluster only between connect and disconnect.
	w = openWindow(t, "--no-motion", source)
	w.press("", "Prompt")
	w.press("8"+`append "simulated"`+"\r", `"simulated": 1`)
	w.press("connect "+n.Address()+" --tls-dir "+tlsDir+"\r", "task 1 · secure", `"zoe": 1`)
	w.press(`append "zoe"`+"\r", "stored and processed")
	w.press("disconnect\r", `"simulated": 1`)
	w.press("replay\r", "replayed")

	plain := exec.CommandContext(t.Context(), "ramaworkshop", append(inspect, "--plain")...)
	plain.Stdin = strings.NewReader("select Key(\"zoe\")\nselect Key(\"simulated\")\n")
	out, err := plain.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "\n2\n") || !strings.Contains(string(out), "\nnil\n") {
		t.Errorf("want 2 and nil, got %v:\n%s", err, out)
	}
}

func TestPromptKnowsClusterCommands(t *testing.T) {
	r := &clustercmd.Runner{}
	r.Connect(clustercmd.Target{Dir: t.TempDir()})
	for _, c := range newRoot().Commands() {
		want := !slices.Contains([]string{"serve", "inspect", "torture"}, c.Name())
		if c.GroupID == "cluster" && r.Handles(c.Name()) != want {
			t.Errorf("the prompt handles %s: %v, want %v", c.Name(), !want, want)
		}
	}
}
