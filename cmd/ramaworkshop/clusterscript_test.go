//go:build unix

package main

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestInterruptedClient checks that a command can be interrupted while it waits for unresponsive workers.
func TestInterruptedClient(t *testing.T) {
	t.Parallel()
	node := startNode(t, "node1")
	file := filepath.Join(t.TempDir(), "silent.go")
	if err := os.WriteFile(file, []byte(`package silent

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Silent = Module("Silent", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*d", Random) })
`), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := node.command(t, "deploy", "--action", "launch", "--source", file).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v", out, err)
	}
	worker, err := exec.Command("pgrep", "-P", strconv.Itoa(node.cmd.Process.Pid)).Output()
	if err != nil {
		t.Skip("install pgrep, which finds the worker, to run this test:", err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(worker)))
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer syscall.Kill(pid, syscall.SIGCONT)
	if out := interrupt(t, node, "append", "Silent", "*d", "1", "--json"); !strings.Contains(out, `"stored": false`) {
		t.Errorf("it prints %q: nothing was sent", out)
	}
}

// command prepares a ramaworkshop command that connects to this node's cluster.
func (s *nodeProcess) command(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "ramaworkshop", args...)
	cmd.Env = append(os.Environ(), "RAMAWORKSHOP_CLUSTER="+s.address)
	return cmd
}

// interrupt starts a command that blocks, interrupts it with a signal, and returns its output. If the signal arrives
// before the command has installed its handler, interrupt retries with a longer delay.
func interrupt(t *testing.T, node *nodeProcess, args ...string) string {
	t.Helper()
	for delay := 300 * time.Millisecond; ; delay *= 2 {
		cmd := node.command(t, args...)
		var out strings.Builder
		cmd.Stdout = &out
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(delay)
		start := time.Now()
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
		if !cmd.ProcessState.Exited() && delay < waitLimit/4 {
			continue
		}
		// Check that the command exited promptly. The exit status alone proves nothing, because a command that ignores
		// the signal also exits with 130 after shutdownTimeout.
		if took := time.Since(start); cmd.ProcessState.ExitCode() != 130 || took > shutdownTimeout/2 {
			t.Errorf("it leaves with %v after %v", cmd.ProcessState, took)
		}
		return out.String()
	}
}

// TestInterruptedDeploy checks that "deploy" can be interrupted while it runs module code that loops forever.
func TestInterruptedDeploy(t *testing.T) {
	t.Parallel()
	node := startNode(t, "node1")
	file := filepath.Join(t.TempDir(), "endless.go")
	if err := os.WriteFile(file, []byte(`package endless

import . "github.com/ramaworkshop/ramaworkshop/rama"

func init() {
	for {
	}
}

var Endless = Module("Endless", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*d", Random) })
`), 0o600); err != nil {
		t.Fatal(err)
	}
	interrupt(t, node, "deploy", "--action", "launch", "--source", file)
}

// TestOperatingProgram checks that the programs in docs/cluster/clients.md run exactly as written.
func TestOperatingProgram(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/cluster/clients.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllSubmatch(text, -1)
	if len(blocks) != 2 {
		t.Fatalf("%d programs", len(blocks))
	}
	node := startNode(t, "node1")
	dir := t.TempDir()
	for name, text := range map[string]string{
		"words.go": `package words

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", Random, DepotMigration("no booleans", func(v any) any {
		if v == true {
			panic("a boolean")
		}
		return v
	}))
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*words", "*word", HashPartition("*word"), LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)))
})
`,
		"main.go": strings.Replace(string(blocks[0][1]), "localhost:1973", node.address, 1),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	deploy := node.command(t, "deploy", "--action", "launch", "--source", filepath.Join(dir, "words.go"))
	if out, err := deploy.CombinedOutput(); err != nil {
		t.Fatalf("%s %v", out, err)
	}
	out, err := node.command(t, "run", filepath.Join(dir, "main.go")).CombinedOutput()
	if err != nil || string(out) != "1 <nil>\n" {
		t.Errorf("it prints %q, %v", out, err)
	}
	for _, c := range [][2]string{{"true", "not stored: "}, {"7", "stored, so do not resend it: "}} {
		file := filepath.Join(t.TempDir(), "main.go")
		edit := strings.NewReplacer("localhost:1973", node.address, `ctx, "hello"`, "ctx, "+c[0])
		if err := os.WriteFile(file, []byte(edit.Replace(string(blocks[0][1]))), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, err := node.command(t, "run", file).Output(); err != nil || !strings.HasPrefix(string(out), c[1]) {
			t.Errorf("with the record %s, it prints %q, %v", c[0], out, err)
		}
	}
	// The second program appends a batch. Of the edited batch, only the boolean is not stored.
	batch := strings.Replace(string(blocks[1][1]), "localhost:1973", node.address, 1)
	edited := strings.NewReplacer("[]string", "[]any", `"one"`, "true, 7").Replace(batch)
	for program, want := range map[string]string{batch: "[] []\n<nil>\n", edited: "[true] []\n<nil>\n"} {
		file := filepath.Join(t.TempDir(), "main.go")
		if err := os.WriteFile(file, []byte(program), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, err := node.command(t, "run", file).Output(); err != nil || string(out) != want {
			t.Errorf("the batch prints %q, %v; want %q", out, err, want)
		}
	}
}

// TestClusterScripts runs the scripts in testdata/cluster against a cluster. The scripts share one node, so each script
// uses its own modules. Scripts can use the "edit" command and the [long] condition of TestScripts, and the two
// commands below.
//
// "eventually PATTERN ARGS..." repeats "ramaworkshop ARGS..." until the output matches PATTERN. "! eventually" waits
// for output that does not match.
//
// "outrun FILE ARGS..." repeats "ramaworkshop ARGS..." until that command succeeds. After each failure, outrun doubles
// the duration of the time.Sleep call in FILE.
func TestClusterScripts(t *testing.T) {
	t.Parallel()
	node := startNode(t, "node1")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { silent.Close() })
	examples, err := filepath.Abs("../../examples")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata/cluster",
		Setup: func(e *testscript.Env) error {
			if filepath.Base(e.WorkDir) == "script-held" && !suite.Long() {
				e.T().Skip("part of the long suite, because its workers spin until updates time out: set " + suite.Variable + "=1")
			}
			sizeScript(t, e, "append", "tokens")
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("RAMAWORKSHOP_CLUSTER", node.address)
			e.Setenv("EXAMPLES", examples)
			e.Setenv("SILENT", silent.Addr().String()) // accepts connections, but never responds
			return nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"edit": edit, "eventually": eventuallyPrints, "outrun": outrun,
		},
		Condition:     scriptCondition,
		UpdateScripts: *rewrite,
	})
}

func eventuallyPrints(ts *testscript.TestScript, neg bool, args []string) {
	want := regexp.MustCompile("(?m)" + args[0])
	var err error
	if !eventually(func() bool {
		err = ts.Exec("ramaworkshop", args[1:]...)
		return err == nil && want.MatchString(ts.ReadFile("stdout")) != neg
	}) {
		ts.Fatalf("after %v, stdout matches %#q: %v; error: %v", waitLimit, args[0], neg, err)
	}
}

// outrun implements the script command "outrun FILE ARGS...", which retries "ramaworkshop ARGS..." until it succeeds.
//
// It is for commands that fail if a time.Sleep in FILE ends too soon, so each retry doubles the sleep.
func outrun(ts *testscript.TestScript, _ bool, args []string) {
	for range 6 {
		// Treat an "already exists" error as success, because it means that an earlier attempt launched the module.
		if ts.Exec("ramaworkshop", args[1:]...) == nil || strings.Contains(ts.ReadFile("stderr"), "already exists") {
			return
		}
		edit(ts, false, []string{args[0], "time.Sleep(", "time.Sleep(2 * "})
	}
	ts.Fatalf("the command fails however long %s sleeps", args[0])
}
