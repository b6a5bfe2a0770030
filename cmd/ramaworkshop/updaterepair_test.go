//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestUpdateRepairsModuleThatCannotStart uses a module that fails to start after a node restart. An update must repair
// the module and keep its data.
func TestUpdateRepairsModuleThatCannotStart(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := newLearner(t)
	file := filepath.Join(t.TempDir(), "pages.go")
	write := func(password string) {
		t.Helper()
		text := fmt.Sprintf(`package pages

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Pages = Module("Pages", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*pages", Random)
	password := setup.Secret("PASSWORD")
	setup.DeclareTaskGlobal("*cache", func(task int) any {
		if password.Reveal() != %q {
			panic("access denied")
		}
		return task
	})
	s := topologies.Stream("count")
	s.DeclarePState("$$pages", MapSchema(String, Long))
	s.Source("*pages", "*page", LocalTransform("$$pages", Key("*page"), NilToVal(0), Term(ops.Inc)))
})
`, password)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.env = []string{"RAMAWORKSHOP_SECRET_PASSWORD=old-password"}
	l.startCluster(1)
	write("old-password")
	l.expect("Module Pages is running", "deploy", "--action", "launch", "--source", file, "--tasks", "1")
	l.expect("processed", "append", "Pages", "*pages", `"a"`)
	l.expect("Killed ", "cluster", "kill", "node1")
	l.env = []string{"RAMAWORKSHOP_SECRET_PASSWORD=new-password"}
	l.expect("Started node", "cluster", "start", "node1")
	write("new-password")
	l.expect("Module Pages is running", "deploy", "--action", "update", "--source", file)
	l.expect("processed", "append", "Pages", "*pages", `"a"`)
	l.expect("2", "select", "Pages", "$$pages", `Key("a")`)
}

// Nobody can count the backlogs of a module that is down. That must not prevent going back to the previous version.
func TestUpdateRollsBackModuleThatCannotStart(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	update := func(want, source string, flags ...string) {
		t.Helper()
		l.expect(want, append([]string{"deploy", "--action", "update", "--source", sourceFile(t, "words.go", source)},
			flags...)...)
	}
	l.env = []string{"RAMAWORKSHOP_SECRET_PASSWORD=old-password"}
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "words.go", words))
	update("is running", strings.Replace(words, "s := ", `password := setup.Secret("PASSWORD")
	setup.DeclareTaskGlobal("*cache", func(task int) any {
		if password.Reveal() != "old-password" {
			panic("access denied")
		}
		return task
	})
	topologies.Stream("mail").Source("*words", "*word")
	last := topologies.Stream("last")
	last.DeclarePState("$$last", String)
	last.Source("*words", "*word", LocalTransform("$$last", TermVal("*word")))
	s := `, 1))
	l.expect("processed", "append", "Words", "*words", `"a"`)
	l.expect("Killed ", "cluster", "kill", "node1")
	l.env = []string{"RAMAWORKSHOP_SECRET_PASSWORD=new-password"}
	l.expect("Started node", "cluster", "start", "node1")
	l.expectEventually("access denied", "status", "Words")

	deletion := []string{"--objects-to-delete", "$$last"}
	update("!or pass --yes", strings.Replace(words, `Stream("count")`, `Stream("renamed")`, 1), deletion...)
	update("is running", words, deletion...)
	l.expect("processed", "append", "Words", "*words", `"a"`)
	l.expect("2\n", "select", "Words", "$$counts", `Key("a")`)
}
