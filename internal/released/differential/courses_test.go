//go:build unix && medium

package differential

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// openingProgram has a function Open that returns a cluster with the module Log. The verbs are for an expression that
// opens the cluster, and for the declaration of Open.
const openingProgram = `package main

import ("context"; . "github.com/ramaworkshop/ramaworkshop/rama")

var Log = Module("Log", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*entries", Random) })

func launched(c *Cluster) (*Cluster, error) { return c, c.Launch(context.Background(), Log, Launch{Tasks: 1}) }

func open() *Cluster {
	c, err := %s
	if err != nil {
		panic(err)
	}
	return c
}

%s
`

// In an opening, DATA stands for a new directory, and ADDRESS for a node.
var (
	openings = []string{
		`launched(NewCluster(OnDisk("DATA")))`, `OpenCluster(context.Background(), "ADDRESS")`, "launched(NewCluster())",
	}
	openers = []string{
		"func Open() *Cluster { return open() }",
		"var first = open()\nfunc Open() *Cluster { c := first; first = nil; if c == nil { c = open() }; return c }",
		"func init() { open().Close() }\nvar Open = open",
	}
)

// restartGrader checks whether a record survives a restart. The verbs are for the expression that opens the
// cluster again, and for the expected outcome.
const restartGrader = `package main

import ("context"; "github.com/ramaworkshop/ramaworkshop/exercises/grade"; . "github.com/ramaworkshop/ramaworkshop/rama")

func Grade(t *grade.T) {
	ctx, c := context.Background(), Open()
	_, err := c.Depot("Log", "*entries").Append(ctx, M{"key": "a"})
	t.NoError("it appends", err)
	t.NoError("it closes", c.Close())
	c, err = %s
	t.NoError("it opens again", err)
	defer c.Close()
	info, err := c.Depot("Log", "*entries").PartitionInfo(ctx, 0)
	t.Check("the depot is as expected", func(k *grade.C) { k.True(err == nil && info.End > 0 == %t, "It is not.") })
}
`

// startLog starts a node with the module Log. The function completes the openings in a program.
func startLog(t *testing.T, v *version) (*node, func(program string) string) {
	n := startNode(t, v)
	mustRun(t, n.cli("deploy", "--action", "launch", "--source", "log", "--tasks", "1"))
	return n, func(program string) string {
		return strings.NewReplacer("DATA", t.TempDir(), "ADDRESS", n.address(1)).Replace(program)
	}
}

// courseProbes generates third-party courses of one exercise, and grades its start file and its solution.
func courseProbes(g generator, n int) family {
	const separator, tag, exercise = "-- grader.go --\n", "//go:build exercise\n\n", "course/01-basics/01-restart"
	probes := map[string]string{}
	for i := range n {
		opening := openings[i%len(openings)]
		persists := opening != openings[len(openings)-1]
		probes[fmt.Sprint("course", i)] = fmt.Sprintf(openingProgram, opening, pick(g, openers...)) + separator +
			fmt.Sprintf(restartGrader, pick(g, "Open(), nil", opening), persists)
	}
	start := fmt.Sprintf(openingProgram, "NewCluster(), error(nil)", openers[0])
	return family{"courses", probes, func(t *testing.T, v *version) results {
		node, complete := startLog(t, v)
		defer node.stop()
		all := results{}
		for id, probe := range probes {
			answer, grader, _ := strings.Cut(complete(probe), separator)
			dir := writeFiles(t, map[string]string{
				"course/01-basics/chapter.md": "# Basics\n\nA chapter.\n",
				exercise + ".md":              "# Restart\n\n<!-- exercises: restart -->\n\nA lesson.\n",
				exercise + "/exercise.md":     "# Restart\n\nA task.\n\n## Hint\n\nOne.\n\n## Hint\n\nTwo.\n",
				exercise + "/start.go":        tag + start,
				exercise + "/solution.go":     tag + answer,
				exercise + "/grader.go":       tag + grader,
			})
			mustRun(t, command(t, dir, v.binary, "--dir", "w", "course", "course"))
			check := command(t, dir, v.binary, "--dir", "w", "check", "restart")
			all.set(id, "start", fmt.Sprint(check.Run()))
			if err := os.WriteFile(dir+"/w/01-basics/restart/main.go", []byte(answer), 0o644); err != nil {
				t.Fatal(err)
			}
			if verdict, _, err := output(command(t, dir, v.binary, check.Args[1:]...)); err != nil {
				all[id] = result{Err: err.Error() + verdict}
			}
		}
		return all
	}}
}
