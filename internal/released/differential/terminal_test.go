//go:build unix && medium

package differential

import (
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"
)

// deployScript returns shell commands that deploy a module with the given body, which can use package time.
func deployScript(module, body, command string) string {
	return fmt.Sprintf(`mkdir -p %[1]s
cat >%[1]s/main.go <<'END'
package main

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var _ time.Duration

var App = Module(%[1]q, func(setup *Setup, topologies *Topologies) {
%[2]s
})
END
%[3]s --source %[1]s
`, module, body, command)
}

const (
	launchCommand = "ramaworkshop deploy --action launch"
	updateCommand = "ramaworkshop deploy --action update"
)

// scriptFamily runs shell scripts against one node. A script stops at its first error, and prints its values as lines
// of the form "value KEY VALUE".
func scriptFamily(name string, scripts map[string]string, run func(*exec.Cmd) ([]byte, error)) family {
	return family{name, scripts, func(t *testing.T, v *version) results {
		n, all := startNode(t, v), results{}
		defer n.stop()
		for _, id := range slices.Sorted(maps.Keys(scripts)) {
			cmd := command(t, n.dir, "sh", "-ec", "PATH=$BIN:$PATH\n"+scripts[id])
			cmd.Env = append(n.cli().Env, "BIN="+filepath.Dir(v.binary))
			out, err := run(cmd)
			if err != nil {
				all[id] = result{Err: fmt.Sprintf("%v\n%s", err, out)}
				continue
			}
			for line := range strings.Lines(string(out)) {
				if words := strings.Fields(line); len(words) > 2 && words[0] == "value" {
					all.set(id, words[1], strings.Join(words[2:], " "))
				}
			}
		}
		return all
	}}
}

// runOnTerminal runs a process on a terminal at which nobody answers: a question receives the end of the input.
func runOnTerminal(cmd *exec.Cmd) ([]byte, error) {
	tty, err := pty.Start(cmd)
	if err != nil {
		return nil, err
	}
	defer tty.Close()
	_, _ = tty.WriteString("\x04") // both calls fail when the process has exited
	out, _ := io.ReadAll(tty)
	return out, cmd.Wait()
}

// terminalProbes generates release scripts that lose no data, and so must run on a terminal without a question.
func terminalProbes(g generator) family {
	const (
		body = `setup.DeclareDepot("*in", Random)
s := topologies.Stream("core")
s.DeclarePState("$$seen", MapSchema(Long, Long))
steps := []Stmt{HashPartition("*n"), LocalTransform("$$seen", Key("*n"), TermVal("*n"))}
%s
s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*n", steps...)`
		reader      = `topologies.Stream("mail").Source("*in", "*n")`
		partitioned = `s.DeclarePState("$$other", MapSchema(Long, Long), KeyPartitioner(func(n int, key any) int { return 0 }))`
	)
	scripts := map[string]string{}
	for i, edit := range []struct{ before, after string }{
		{"", ""},
		{"", `setup.DeclareDepot("*other", Random)`},
		{reader, ""},
		{"", pick(g, reader, `topologies.Microbatch("mail").Source("*in", "%batch")`)},
		{reader, `topologies.Stream("mail")`},
		{"", `s.DeclarePState("$$last", Long); steps = append(steps, LocalTransform("$$last", TermVal("*n")))`},
		{partitioned, partitioned + " // unchanged"},
	} {
		module := fmt.Sprint("Terminal", i)
		other := pick(g, "status %s", "verify %s", "scale --module %s --threads 2", "backup %s --to backups",
			"set-option %s topology.max.retries 3")
		scripts[module] = deployScript(module, fmt.Sprintf(body, edit.before), launchCommand+" --tasks "+pick(g, "2", "4")) +
			fmt.Sprintf("ramaworkshop append %s '*in' %d\n", module, g.IntN(100)) +
			deployScript(module, fmt.Sprintf(body, edit.after), updateCommand) +
			fmt.Sprintf("ramaworkshop "+other+"\n", module) +
			fmt.Sprintf("echo value seen $(ramaworkshop export %s '$$seen')\n", module)
	}
	return scriptFamily("terminal", scripts, runOnTerminal)
}
