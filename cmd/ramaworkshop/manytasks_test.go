//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// wideSource is the source of a module with two PStates. $$all has data on every task, and $$one has data on only one
// task.
const wideSource = `package wide

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Wide = Module("Wide", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*texts", HashBy(ops.Identity))
	setup.DeclareDepot("*lists", Random)
	all := topologies.Stream("all")
	all.DeclarePState("$$all", MapSchema(String, String))
	all.DeclarePState("$$one", MapSchema(String, Long))
	all.Source("*lists", "*list",
		HashPartition("alone"),
		LocalTransform("$$one", Key("alone"), TermVal(ops.Count("*list"))),
		AllPartition(),
		ops.Explode("*list").Out("*text"),
		LocalTransform("$$all", Key("*text"), TermVal("*text")),
	)
})
`

// TestManyTasks checks that web UI pages stay small for a module with thousands of tasks that all hold long strings. It
// also checks that the UI finds a value that is stored on only one task.
func TestManyTasks(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "wide.go")
	if err := os.WriteFile(source, []byte(wideSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running: 4096 tasks", "deploy", "--action", "launch", "--source", source, "--tasks", "4096",
		"--threads", "2")
	c, err := rama.OpenCluster(t.Context(), l.nodes()[0].Address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	long := func(i int) string { return fmt.Sprint(i, strings.Repeat(`<"שלום">`, 100)) }
	var list []any
	for i := range 20 {
		list = append(list, long(i))
	}
	if _, err := c.Depot("Wide", "*lists").Append(t.Context(), list); err != nil {
		t.Fatal(err)
	}
	for i := range 2000 {
		if i%10 == 0 {
			i = 0
		}
		if _, err := c.Depot("Wide", "*texts").Append(t.Context(), long(i), rama.AppendAck); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]string{
		"":                         "4\u2009096 tasks",
		"/topologies/all":          "A stream topology",
		"/depots/*texts":           "Showing 64 of the ",
		"/depots/*texts?task=4095": "Task 4095",
		"/pstates/$$all":           ">Next</a>",
		"/pstates/$$one":           "&#34;alone&#34;",
		"/workers/0":               "and 2032 more",
	} {
		// Send X-Again to mark the request as an automatic page refresh. The server waits longer for the workers on a
		// refresh than on an initial page load.
		var answer string
		eventually(func() bool { // a busy machine can exceed even that limit
			answer = l.get("/modules/Wide"+path, "X-Again", "1")
			return strings.Contains(answer, want)
		})
		if !strings.HasPrefix(answer, "200") || !strings.Contains(answer, want) || len(answer) > 150_000 {
			t.Errorf("%s has %d bytes, and should have %q:\n%.3000s", path, len(answer), want, answer)
		}
	}
}
