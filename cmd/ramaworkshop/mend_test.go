//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A module that cannot run any more when its node comes back, as some things change that it depends on, is mended by an
// update, and has its data. Until a certain time this one runs.
func TestMendWhatCannotRun(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	file := filepath.Join(t.TempDir(), "pages.go")
	write := func(until time.Time) {
		t.Helper()
		text := fmt.Sprintf(`package pages

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Pages = Module("Pages", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*pages", Random)
	setup.DeclareTaskGlobal("*cache", func(task int) any {
		if time.Now().UnixMilli() > %d {
			panic("too late")
		}
		return task
	})
	s := topologies.Stream("count")
	s.DeclarePState("$$pages", MapSchema(String, Long))
	s.Source("*pages", "*page", LocalTransform("$$pages", Key("*page"), NilToVal(0), Term(ops.Inc)))
})
`, until.UnixMilli())
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.up(1)
	until := time.Time{}
	for after := 3 * time.Second; ; after *= 2 { // as long as this machine needs
		until = time.Now().Add(after)
		write(until)
		out, err := l.types("deploy", "--action", "launch", "--source", file, "--tasks", "1", "--dir", l.dir)
		if err == nil {
			break
		}
		if !strings.Contains(out, "too late") {
			t.Fatal(out)
		}
	}
	l.sees("processed", "append", "Pages", "*pages", `"a"`)
	l.sees("Killed ", "cluster", "kill", "node1")
	time.Sleep(time.Until(until))
	l.sees("Started node", "cluster", "start", "node1")
	write(time.Now().Add(time.Hour))
	l.sees("Module Pages is running", "deploy", "--action", "update", "--source", file)
	l.sees("processed", "append", "Pages", "*pages", `"a"`)
	l.sees("2", "select", "Pages", "$$pages", `Key("a")`)
}
