//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func (w *window) text() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.screen.String()
}

// expect types keys, and waits until the screen has each of the texts. A text that starts with "!" must be absent.
func (w *window) expect(keys string, texts ...string) {
	w.t.Helper()
	w.press(keys)
	for _, text := range texts {
		want, absent := strings.CutPrefix(text, "!")
		if !eventually(func() bool { return strings.Contains(w.text(), want) != absent }) {
			w.t.Fatalf("after %q, want %q on the screen:\n%s", keys, text, w.text())
		}
	}
}

func TestLoseANodeInOneTerminal(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "deploy")
	d.startCluster(3)
	// A restarted node runs the executable's file, so that must have the command's name. The window's link does not do.
	command, err := exec.LookPath("ramaworkshop")
	if err != nil {
		t.Fatal(err)
	}
	e := exercises.All().Find("lose-a-node")
	w := openWindow(t, command, "--no-motion", d.dir)
	w.expect("", "exercises passed")
	w.expect("/lose-a-node\r\r", "1 Exercise")
	w.expect("38", "runs no module", "REAL CLUSTER")
	w.expect("ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2\r",
		"task 1 · node", "!not sampled", "!◌ ramaworkshop")
	w.expect("append CreateUsr{}\r", "did you mean CreateUser?")
	_, label, _ := strings.Cut(w.text(), "task 1 · ")
	victim := label[:len("node1")]
	w.expect("cluster kill "+victim+"\r", "silent for", "!◌ cluster")
	w.expect(`append CreateUser{NewUUID(), "bob", "Bob"}` + "\r")
	w.expect(`append CreateUser{NewUUID(), "carol", "Carol"}`+"\r", `"name": "Bob"`, "◌ append", "No response yet")
	w.expect("cluster start "+victim+"\r", "!◌ append", "!silent for")
	if err := os.WriteFile(d.folder.File(e), e.Solution, 0o600); err != nil {
		t.Fatal(err)
	}
	w.expect("", "✓ passed")

	// Neither the save nor a replay in the simulation may repeat an append.
	w.expect("replay\r", "only in a simulation")
	w.expect("disconnect\r", "!REAL CLUSTER")
	w.expect("replay\r")
	w.expect("6*7000\r", "42000")
	out, err := d.run("export", "TodoAppModule", "*userDepot", "--dir", d.dir)
	if err != nil || strings.Count(out, "Bob") != 1 || strings.Count(out, "Carol") != 1 {
		t.Errorf("want one record for each user, got %v:\n%s", err, out)
	}

	// A prompt runs Main in the background to find records. This Main is a client, and must not reach the cluster.
	e = exercises.All().Find("shopping")
	if err := os.WriteFile(d.folder.File(e), e.Solution, 0o600); err != nil {
		t.Fatal(err)
	}
	w = openWindow(t, command, "--no-motion", d.dir)
	w.expect("", "exercises passed")
	w.expect("/"+e.Title+"\r\r", "1 Exercise", "REAL CLUSTER")
	w.expect("8disconnect\r", "!REAL CLUSTER")
	w.expect("load\r6*7000\r", "42000")
	w.expect("connect\r", "REAL CLUSTER")
	// The command has started once the text that follows it is on the screen.
	w.expect("run 10-deploy/shopping\rtyped next", "typed next", "!◌ run", "*listDepot")
	out, err = d.run("export", "TodoAppModule", "*listDepot", "--dir", d.dir)
	if err != nil || strings.Count(out, "milk") != 1 {
		t.Errorf("want only the records of the run that was entered, got %v:\n%s\n%s", err, out, w.text())
	}
}

// TestInspectorStaysLive follows a list of one of many users through a failover, an update and a scaling.
func TestInspectorStaysLive(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "deploy")
	d.startCluster(3)
	run := func(args ...string) {
		t.Helper()
		if out, err := d.run(append(args, "--dir", d.dir)...); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	const module, list = "TodoAppModule", "01941f29-7c00-7000-8000-000000007115"
	var users []byte
	for i := range 2000 {
		users = fmt.Appendf(users, `{"#__record": ["main.CreateUser", "registrationID", "username", "name"], `+
			`"registrationID": "#__U%s", "username": "user%d", "name": "N"}`+"\n", uuid.UUID{1}, i)
	}
	file, source := filepath.Join(t.TempDir(), "users.jsonl"), filepath.Join(t.TempDir(), "main.go")
	code := exercises.All().Find("remove-list").Solution
	if err := errors.Join(os.WriteFile(file, users, 0o600), os.WriteFile(source, code, 0o600)); err != nil {
		t.Fatal(err)
	}
	run("deploy", "--action=launch", "--source", source, "--tasks=4", "--threads=2", "--replication-factor=3")
	run("append", module, "*userDepot", "--file", file)
	run("append", module, "*listDepot", "CreateList{"+list+`, "user942", "Home"}`)

	w := openWindow(t, "ramaworkshop", "inspect", "--read-only", "--dir", d.dir)
	w.expect("", "sampled at")
	w.expect("2", `"user0"`)
	w.expect("/user942\rjjj", "id7115", "enter: $$lists on task")
	w.expect("\r", `"Home"`, "live")
	node := regexp.MustCompile(`node\d`).FindString(w.text())
	for i, args := range [][]string{
		{"cluster", "kill", node}, {"cluster", "start", node}, {"deploy", "--action=update", "--source", source},
		{"scale", "--module", module, "--threads=4", "--workers=2"},
	} {
		run(args...)
		run("append", module, "*listDepot", fmt.Sprintf(`AddTodo{%s, NewUUID(), "item%d"}`, list, i))
		w.expect("", fmt.Sprintf("+     %d  TodoItem", i), "live")
		if i == 0 {
			w.expect("", "!"+node)
		}
	}
	w.expect("8"+`select $$profiles Key("user77", "name")`+"\r", `$$profiles["user77"]`, `▸  "name"`)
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
		Name: "secure", Data: filepath.Join(dir, "data"), TLSDir: tlsDir, Expect: 1, Worker: []string{"ramaworkshop", newWorker().Name()},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	inspect := []string{"inspect", "--cluster", n.Address(), "--tls-dir", tlsDir}
	w := openWindow(t, "ramaworkshop", inspect...)
	w.expect("", "runs no module")
	w.expect("3", "● secure")
	w.expect("18", "REAL CLUSTER")
	w.expect("deploy --action launch --tasks 2 --threads 1 --workers 1 --source "+source+"\r", "task 1 · secure")
	w.expect(`append "zoe"`+"\r", `#0 "zoe"`, `"zoe": 1`)

	// The prompt of a project reaches the cluster only between connect and disconnect.
	w = openWindow(t, "ramaworkshop", "--no-motion", source)
	w.expect("", "Prompt")
	w.expect("8"+`append "simulated"`+"\r", `"simulated": 1`)
	w.expect("connect "+n.Address()+" --tls-dir "+tlsDir+"\r", "task 1 · secure", `"zoe": 1`)
	w.expect(`append "zoe"`+"\r", "stored and processed")
	w.expect("disconnect\r", `"simulated": 1`)
	w.expect("replay\r", "replayed")

	plain := exec.CommandContext(t.Context(), "ramaworkshop", append(inspect, "--plain")...)
	plain.Stdin = strings.NewReader("select Key(\"zoe\")\nselect Key(\"simulated\")\n")
	out, err := plain.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "\n2\n") || !strings.Contains(string(out), "\nnil\n") {
		t.Errorf("want 2 and nil, got %v:\n%s", err, out)
	}
}

func TestPromptKnowsClusterCommands(t *testing.T) {
	scope := syntax.Scope{Declares: func(string) bool { return false }, Connected: true}
	for _, c := range newRoot().Commands() {
		want := !slices.Contains([]string{"serve", "torture"}, c.Name())
		if c.GroupID == "cluster" && (scope.Classify(c.Name()) != syntax.Go) != want {
			t.Errorf("the prompt handles %s: %v, want %v", c.Name(), !want, want)
		}
	}
}
