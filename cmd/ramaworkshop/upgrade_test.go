//go:build unix

package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// These tests run the real v0.12.0, the last release with an earlier protocol, on one workshop folder with this one.

// counterSource declares a module that counts words in a stream topology and in a microbatch topology.
const counterSource = `package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Counter = Module("Counter", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", HashBy(ops.Identity))
	s := topologies.Stream("live")
	s.DeclarePState("$$live", MapSchema(String, Long))
	s.Source("*words", "*word", LocalTransform("$$live", Key("*word"), NilToVal(0), Term(ops.Inc)))
	mb := topologies.Microbatch("late")
	mb.DeclarePState("$$late", MapSchema(String, Long))
	mb.Source("*words", "%words", Invoke("%words").Out("*word"),
		LocalTransform("$$late", Key("*word"), NilToVal(0), Term(ops.Inc)))
})
`

// appendingClient appends a word for each line of its input, and prints the error.
const appendingClient = `package main

import (
	"bufio"
	"context"
	"fmt"
	"os"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

func main() {
	c, err := rama.OpenCluster(context.Background(), os.Args[1])
	if err != nil {
		panic(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		_, err := c.Depot("Counter", "*words").Append(context.Background(), lines.Text())
		fmt.Println(err)
	}
}
`

// countedWords fall on every task of a module with four tasks.
var countedWords = strings.Fields("a b c d e f g h")

// newUpgrade returns two learners who share a folder: one with v0.12.0, and one with this release.
func newUpgrade(t *testing.T) (old, current *learner) { return newUpgradeFrom(t, "v0.12.0") }

// newUpgradeFrom is newUpgrade for any release.
func newUpgradeFrom(t *testing.T, release string) (old, current *learner) {
	suite.OnlyLong(t)
	executable := released.Executable(t, release)
	suite.ShareBuildCache(t)
	shareGoCaches(t)
	current = newLearner(t)
	old = new(*current)
	old.executable = executable
	return old, current
}

// requireRelease makes dir a Go module that uses the library in the directory root.
func requireRelease(t *testing.T, dir, root string) {
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	const goMod = "module example.org/app\ngo 1.26.0\nrequire %s v0.0.0\nreplace %[1]s => %q\n"
	writeFiles(t, dir, map[string]string{
		"go.mod": fmt.Sprintf(goMod, "github.com/ramaworkshop/ramaworkshop", root), "go.sum": string(sums),
	})
	if out, err := exec.Command("go", "-C", dir, "list", "-mod=mod", "-deps").CombinedOutput(); err != nil {
		t.Fatalf("%s%v", out, err)
	}
}

func sourceFile(t *testing.T, name, text string) string {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{name: text})
	return filepath.Join(dir, name)
}

// appendWords appends each of the words once.
func (l *learner) appendWords(module string) {
	l.Helper()
	l.expect("", "append", module, "*words", "--file", sourceFile(l.T, "words.jsonl",
		`"`+strings.Join(countedWords, "\"\n\"")+"\"\n"))
}

// expectCounts waits until a PState has the given count for each of the words.
func (l *learner) expectCounts(module, pstate string, want int) {
	l.Helper()
	for _, word := range countedWords {
		var out string
		if !eventually(func() bool {
			out, _ = l.run("select", module, pstate, fmt.Sprintf("Key(%q)", word), "--dir", l.dir)
			return strings.TrimSpace(out) == fmt.Sprint(want)
		}) {
			l.Fatalf("%s of %s has %q for %q, want %d", pstate, module, out, word, want)
		}
	}
}

// upgrade restarts the folder's cluster with the learner's release.
func (l *learner) upgrade() {
	l.Helper()
	l.expect("", "cluster", "stop")
	l.expect("node1 ", "cluster", "up")
}

// remedyCommand returns the arguments of the command that status names for a module's only problem.
func (l *learner) remedyCommand(module string, kind status.Kind) []string {
	l.Helper()
	var s status.Module
	if !eventually(func() bool { // workers that are still starting are a problem too
		out, _ := l.run("status", module, "--json", "--dir", l.dir)
		s = status.Module{}
		return json.Unmarshal([]byte(out), &s) == nil && len(s.Problems) == 1
	}) || s.Problems[0].Kind != kind || len(s.Problems[0].Remedies) != 1 {
		l.Fatalf("%s has the problems %+v, want one %s with one remedy", module, s.Problems, kind)
	}
	return s.Problems[0].Remedies[0].Command[1:]
}

// startOldClient starts a Go client of v0.12.0. The result appends a word, and returns the error as text.
func startOldClient(t *testing.T, address string) func(word string) string {
	dir := filepath.Dir(sourceFile(t, "main.go", appendingClient))
	requireRelease(t, dir, released.Source(t, "v0.12.0"))
	if out, err := exec.Command("go", "-C", dir, "build", "-o", "client").CombinedOutput(); err != nil {
		t.Fatalf("%s%v", out, err)
	}
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "client"), address)
	cmd.Stderr = os.Stderr
	in, _ := cmd.StdinPipe() // the pipes fail only after Start
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	lines := bufio.NewScanner(out)
	return func(word string) string {
		fmt.Fprintln(in, word)
		lines.Scan()
		return lines.Text()
	}
}

func TestUpgradeOfRunningCluster(t *testing.T) {
	old, current := newUpgrade(t)
	old.startCluster(3)
	old.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "counter.go", counterSource),
		"--threads", "2", "--replication-factor", "3")
	old.expect("is running", "deploy", "--action", "launch", "--system-module", "monitoring", "--tasks", "1")
	old.appendWords("Counter")
	old.expectCounts("Counter", "$$late", 1)
	old.expect("", "pause-topology", "Counter", "late")
	oldAppend := startOldClient(t, old.nodes()[0].Address)
	if got := oldAppend("before"); got != "<nil>" {
		t.Fatalf("the old client cannot append to its own release: %s", got)
	}

	t.Log("this release's commands and nodes are refused, and change nothing")
	restart := fmt.Sprintf("!the node runs ramaworkshop v0.12.0 or earlier and this program runs %v, but these releases "+
		`are incompatible: stop all nodes, and start them with the new release. For a workshop folder's cluster, run `+
		`"ramaworkshop cluster stop" and "ramaworkshop cluster up"`, protocol.Own)
	for _, args := range [][]string{
		{"nodes"}, {"destroy", "Counter", "--yes"}, {"append", "Counter", "*words", `"a"`}, {"cluster", "up"},
		{"token", "create", "--role", "read", "--name", "x"},
	} {
		current.expect(restart, args...)
	}
	old.expect("", "cluster", "kill", "node3")
	current.expect(restart, "cluster", "start", "node3")
	out, err := current.run("serve", "--name", "node3", "--data", old.dataOf("node3"), "--bind", "127.0.0.1:0", "--rpc",
		"127.0.0.1:0", "--http", "127.0.0.1:0")
	namesBoth := regexp.MustCompile(`node3 runs .* and the node at \S+ runs v0.12.0 or earlier.*: stop all nodes`)
	if err == nil || !namesBoth.MatchString(out) {
		t.Errorf("the new node prints %q, %v", out, err)
	}
	old.expect("", "cluster", "start", "node3")
	old.appendWords("Counter")
	old.expectCounts("Counter", "$$live", 2)

	t.Log("the restarted cluster has each record once")
	current.upgrade()
	current.expectCounts("Counter", "$$live", 2)
	current.expectCounts("Counter", "$$late", 1)
	current.expect("", "resume-topology", "Counter", "late")
	current.expectCounts("Counter", "$$late", 2)
	current.expectEventually(`"problems": []`, "status", "Monitoring", "--json")

	t.Log("the old release's commands, clients and nodes are refused, and change nothing")
	refusal := fmt.Sprintf("runs ramaworkshop %v and this program runs v0.12.0 or earlier", protocol.Own)
	for _, args := range [][]string{{"nodes"}, {"destroy", "Counter", "--yes"}, {"append", "Counter", "*words", `"a"`}} {
		old.expect("!"+refusal, args...)
	}
	// A call that had waited for its timeout would report that instead.
	if got := oldAppend("a"); !strings.Contains(got, "runs v0.12.0 or earlier, but these releases are incompatible") {
		t.Errorf("the client that has outlived the upgrade prints %q", got)
	}
	current.expect("", "cluster", "kill", "node3")
	// The old node cannot decrypt the refusal, so it keeps running outside the cluster.
	old.expect("!did not become ready", "cluster", "start", "node3")
	current.appendWords("Counter")
	current.expect("", "cluster", "kill", "node3")
	current.expect("", "cluster", "start", "node3")
	current.expectCounts("Counter", "$$live", 3)
	current.expectCounts("Counter", "$$late", 3)
	current.expectEventually(`"condition": "running"`, "status", "Counter", "--json")
	current.expect("", "verify", "Counter")
}

// TestUpgradeOfInterpretedModules covers a module with a name that a dot import also declares, and the monitoring
// module of v0.2.0.
func TestUpgradeOfInterpretedModules(t *testing.T) {
	old, current := newUpgrade(t)
	monitoring, err := os.ReadFile(filepath.Join(released.Source(t, "v0.2.0"), "cluster/monitoring/module/module.go"))
	if err != nil {
		t.Fatal(err)
	}
	clashing := sourceFile(t, "counter.go", counterSource+"\nfunc GroupBy() {}\n")
	backups := t.TempDir()
	old.startCluster(1)
	old.expect("is running", "deploy", "--action", "launch", "--source", clashing)
	old.expect("is running", "deploy", "--action", "launch", "--tasks", "1", "--source",
		sourceFile(t, "monitoring.go", string(monitoring)))
	old.appendWords("Counter")
	old.expect("", "append", "Monitoring", "*reports", `M{"test": L{4242}}`)
	old.expectEventually("4242", "query", "Monitoring", "series", `"test"`, "60000", "60")
	old.expect("", "backup", "Counter", "--to", backups)
	current.upgrade()

	current.expect("is running", current.remedyCommand("Monitoring", status.ModuleOutdated)...)
	current.expect("4242", "query", "Monitoring", "series", `"test"`, "60000", "60")
	current.expectEventually(`"problems": []`, "status", "Monitoring", "--json")

	current.expectEventually("GroupBy", "status", "Counter")
	current.expectEventually(`"ramaworkshop deploy --action update" with its source. The data is kept.`, "status", "Counter")
	current.expect("!GroupBy", "deploy", "--action", "update", "--source", clashing)
	fixed := sourceFile(t, "counter.go", counterSource)
	current.expect("is running", "deploy", "--action", "update", "--source", fixed)
	current.expectCounts("Counter", "$$live", 1)
	current.expectCounts("Counter", "$$late", 1)

	current.expect("", "destroy", "Counter", "--yes")
	current.expect("!repeat the command with --source PATH", "restore", "Counter", "--from", backups)
	current.expect("is running", "restore", "Counter", "--from", backups, "--source", fixed)
	current.expectCounts("Counter", "$$live", 1)
	current.expectCounts("Counter", "$$late", 1)
}

// mirrorsSource declares three modules that count their own words in $$own, and another module's in $$other. Ping and
// Pong mirror each other, and Tail mirrors Ping.
const mirrorsSource = `package app

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Ping, Pong, Tail = counter("Ping"), counter("Pong"), counter("Tail")

func counter(name string) *ModuleDef {
	return Module(name, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", HashBy(ops.Identity))
		if setup.Setting("start", "") == "fails" {
			setup.DeclareTaskGlobal("*fails", func(int) any { panic("cannot start") })
		}
		s := topologies.Stream(setup.Setting("stream", "own"))
		if setup.Setting("own", "") == "strings" {
			s.DeclarePState("$$own", MapSchema(String, String))
		} else {
			s.DeclarePState("$$own", MapSchema(String, Long))
		}
		setup.DeclareDepot("*notes", Random)
		notes := topologies.Stream("notes")
		if setup.Setting("notes", "") == "migrating" { // this migration never finishes
			notes.DeclarePState("$$notes", MapSchema(String, Migrated(Long, "m", func(int64) int64 { panic("no") })))
		} else {
			notes.DeclarePState("$$notes", MapSchema(String, Long))
		}
		notes.Source("*notes", "*note", LocalTransform("$$notes", Key("*note"), TermVal(1)))
		from := SourceOptions{Depot: "*words"}
		if setup.Setting("stream", "") != "" {
			from.StartFrom = Beginning
		}
		s.SourceWith(from, "*word", LocalTransform("$$own", Key("*word"), NilToVal(0), Term(ops.Inc)))
		if other := setup.Setting("other", ""); other != "" {
			setup.MirrorDepot("*other", other, "*words")
			if setup.Setting("extra", "") != "" {
				topologies.Stream("extra").Source("*other", "*word")
			}
			mb := topologies.Microbatch("other")
			mb.DeclarePState("$$other", MapSchema(String, Long))
			mb.Source("*other", "%words", Invoke("%words").Out("*word"), HashPartition("*word"),
				LocalTransform("$$other", Key("*word"), NilToVal(0), Term(ops.Inc)))
		}
	})
}
`

func TestUpgradeOfCompiledModules(t *testing.T) {
	old, current := newUpgrade(t)
	app, backups := filepath.Dir(sourceFile(t, "app.go", mirrorsSource)), t.TempDir()
	requireRelease(t, app, released.Source(t, "v0.12.0"))
	old.startCluster(3)
	launch := []string{"deploy", "--action", "launch", "--native", "--source", app, "--module"}
	old.expect("is running", append(launch, "Ping", "--threads", "2", "--replication-factor", "3")...)
	old.expect("is running", append(launch, "Pong", "--set", "other=Ping", "--threads", "2", "--workers", "2")...)
	old.expect("is running", append(launch, "Tail", "--set", "other=Ping")...)
	old.expect("is running", "deploy", "--action", "update", "--module", "Ping", "--set", "other=Pong")
	old.expect("", "append", "Tail", "*notes", `"a"`)
	old.expect("is running", "deploy", "--action", "update", "--module", "Tail", "--set", "notes=migrating")
	modules := []string{"Ping", "Pong", "Tail"}
	old.expect("", "pause-topology", "Pong", "other") // Pong keeps a backlog in Ping's depot
	for _, m := range modules {
		old.appendWords(m)
	}
	for _, m := range modules {
		old.expect("", "backup", m, "--to", backups)
	}
	checkData := func() {
		t.Helper()
		current.expect("", "resume-topology", "Pong", "other")
		for count := 1; count <= 2; count++ {
			for _, m := range modules {
				current.expectCounts(m, "$$own", count)
				current.expectCounts(m, "$$other", count)
			}
			for _, m := range modules {
				current.appendWords(m)
			}
		}
	}
	current.upgrade()

	t.Log("the modules are down until they are updated")
	current.expect("!compiled with ramaworkshop v0.12.0 or earlier", "select", "Tail", "$$own", `Key("a")`)
	update := func(module string, more ...string) []string {
		args := current.remedyCommand(module, status.WorkerUnavailable)
		for i := range args {
			args[i] = strings.Replace(args[i], "PATH", app, 1)
		}
		return append(args, more...)
	}
	current.expect("!the module was compiled with v0.12.0 or earlier: require the node's release", update("Ping")...)
	requireRelease(t, app, repositoryPath(t, "."))
	current.expect("!$$own", update("Ping", "--set", "own=strings")...)
	var plan deploy.Plan
	out, _ := current.run(update("Ping", "--set", "stream=renamed", "--dry-run", "--json", "--dir", current.dir)...)
	if err := json.NewDecoder(strings.NewReader(out[max(0, strings.Index(out, "{")):])).Decode(&plan); err != nil {
		t.Fatal(out, err)
	}
	for _, want := range []string{"would receive an unknown number of records of *words again", "with its backlog"} {
		refuses := func(c engine.Change) bool {
			return c.Action == engine.ActionRefuse && c.Damage && strings.Contains(c.Detail, want)
		}
		if !slices.ContainsFunc(plan.Changes, refuses) {
			t.Errorf("no refusal of damage says %q: %s", want, out)
		}
	}
	out, err := current.run(update("Ping", "--unset", "other", "--objects-to-delete", "$$other", "--dir", current.dir)...)
	if err == nil || strings.Count(out, "is not running: delete no objects") != 2 { // for Pong and for Tail
		t.Errorf("the deletion prints %q, %v", out, err)
	}
	current.expect("!has a new source on *words of module Pong", update("Ping", "--set", "extra=yes")...)
	current.expect(`!"ramaworkshop status Ping" shows how to update it`, update("Tail")...)
	current.expect("!The module stays down until an update succeeds", update("Ping", "--set", "start=fails")...)
	current.expect("is running", update("Ping")...)
	current.expect("is running", update("Pong")...)
	current.expect("the migration of $$notes counts as unfinished", update("Tail")...)
	checkData()
	current.expect("", "verify", "Ping")

	t.Log("the backups are restored with new code")
	current.expect("", "cluster", "down")
	current.startCluster(3)
	restore := func(module string, more ...string) []string {
		return append([]string{"restore", module, "--from", backups}, more...)
	}
	const advice = "restore it with --native --source PATH"
	current.expect(advice, restore("Ping", "--check")...)
	current.expect("!"+advice, restore("Ping")...)
	current.expect("!$$own", restore("Ping", "--native", "--source", app, "--set", "own=strings")...)
	current.expect("!defines module Tail", restore("Ping", "--native", "--source", app, "--module", "Tail")...)
	for _, m := range modules {
		current.expect("is running", restore(m, "--native", "--source", app)...)
	}
	checkData()
}
