//go:build unix

package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDeployAsksOnATerminal(t *testing.T) {
	l := ledgerCluster(t)
	l.expectShell(`ramaworkshop append Ledger '*in' 'Deposit{"ann", 5, nil}'`, 0)
	const update, question = "ramaworkshop deploy --action update --source ", `Type "yes" to update: `
	// Each new name of the topology replays the deposit.
	write := func(topology string) {
		source := strings.NewReplacer(`"keep"`, `"`+topology+`"`,
			`Source("*in",`, `SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning},`).Replace(ledger)
		if err := os.WriteFile(filepath.Join(l.dir, topology+".go"), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(script string, status int, want string, answers ...func() string) {
		t.Helper()
		cmd := l.shellCommand(script)
		tty, output, wait := startInTerminal(t, cmd)
		for _, answer := range answers {
			output.expect("Warning: ")
			output.expect(question)
			if _, err := io.WriteString(tty, answer()); err != nil {
				t.Fatal(err)
			}
		}
		output.expect(want)
		wait()
		if got := cmd.ProcessState.ExitCode(); got != status || output.has(question) {
			t.Fatalf("%s: status %d, want %d\n%s", script, got, status, <-output.text)
		}
	}
	typing := func(text string) func() string { return func() string { return text } }
	for _, name := range strings.Fields("a b c d") {
		write(name)
	}
	run(update+"a.go", 2, "nothing was changed", typing("\n"))
	run(update+"a.go", 2, "nothing was changed", typing("\x04"))
	run("exec "+update+"a.go", 130, "ramaworkshop: ", typing("\x03"))
	run(update+"a.go --refuse-warnings", 2, "ConfirmTypeChange")
	run(update+"a.go --dry-run", 2, "would be refused")
	run(update+"a.go --json", 2, "or pass --yes")
	l.expectShell(`ramaworkshop select Ledger '$$cents' 'Key("ann"), View(ops.Count)' | grep -x 1`, 0)
	run(update+"a.go", 0, "is running", typing("yes\n"))
	l.expectEventually("2\n", "select", "Ledger", "$$cents", `Key("ann"), View(ops.Count)`)
	run(update+"a.go", 0, "is running")
	// Neither adding nor removing these declarations endangers the stored data.
	for _, added := range []string{
		`topologies.Stream("mail").Source("*in", "*r")`,
		`topologies.Stream("mail").SourceWith(SourceOptions{Depot: "*in", ID: "other"}, "*r")`,
	} {
		l.expectShell(`sed 's/s := /`+added+`; &/' a.go >added.go`, 0)
		run(update+"added.go", 0, "Warning: topology mail would skip")
	}
	run(update+"a.go", 0, "is running")
	run(update+"b.go --yes", 0, "is running")
	// A command that cannot ask refuses.
	run(update+"c.go | cat", 0, "or pass --yes")
	run(update+"c.go </dev/null", 2, "or pass --yes")
	run("set -m; "+update+"c.go & wait $!", 2, "or pass --yes")
	run(update+"c.go --yes </dev/null", 0, "is running")

	// The update is checked again after the answer.
	run(update+"d.go", 2, "*more was declared but is now missing", func() string {
		l.expectShell(`sed 's/s := /setup.DeclareDepot("*more", Random); &/' c.go >more.go && `+update+"more.go", 0)
		return "yes\n"
	})
}
