//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const tagsSource = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Tags = Module("Tags", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := t.Stream("core")
	s.DeclarePState("$$tags", MapSchema(String, SetSchema(Long).Subindexed()))
	s.Source("*in", "*name", HashPartition("*name"), LocalTransform("$$tags", Key("*name"), NoneElem, TermVal(1)))
})
`

// TestBrowseHintOnACluster checks that each front end names only its own way to see a subindexed collection.
func TestBrowseHintOnACluster(t *testing.T) {
	suite.OnlyMedium(t)
	source := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(source, []byte(tagsSource), 0o600); err != nil {
		t.Fatal(err)
	}
	n, err := node.Open(node.Config{
		Name: "only", Data: t.TempDir(), Expect: 1, Worker: []string{"ramaworkshop", newWorker().Name()},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	w := openWindow(t, "ramaworkshop", "inspect", "--cluster", n.Address())
	w.expect("", "runs no module")
	w.expect("8deploy --action launch --source "+source+"\r", "task 0 · only", "!◌ deploy")
	w.expect(`append "ann"`+"\r", "stored and processed")
	w.expect(`select Key("ann")`+"\r", "go to the PStates pane")
	w.expect("history $$tags ann\r", `Records that contain "ann"`, "1 found · done", "Newest first", "!time unknown")

	for command, hints := range map[string]int{"inspect --plain": 2, "repl": 0} {
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", append(strings.Fields(command), "--cluster", n.Address())...)
		cmd.Stdin = strings.NewReader(`select Key("ann")` + "\n" + `c.PState("Tags", "$$tags").Select(ctx, Key("ann"))` + "\n")
		output, _ := cmd.CombinedOutput() // the inputs fail
		out := string(output)
		if !strings.Contains(out, "subindexed") || strings.Count(out, "enter browse") != hints || strings.Contains(out, "pane") {
			t.Errorf("%s: want the error and %d hints, got:\n%s", command, hints, out)
		}
	}
}
