package tui

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// misplacedList writes a list's name on the task of its user.
const misplacedList = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("user"))
	s := topologies.Stream("core")
	s.DeclarePState("$$users", MapSchema(String, SetSchema(String).Subindexed()))
	s.DeclarePState("$$lists", MapSchema(String, String))
	s.Source("*in", Keys("*user", "*list", "*name"),
		LocalTransform("$$users", Key("*user"), NoneElem, TermVal("*list")),
		// fix
		LocalTransform("$$lists", Key("*list"), TermVal("*name")))
})
`

func TestInspectorOnASimulation(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := startLive(t, 80, 24).open(countsID).save(countsID, misplacedList)
	// A save turns to the verdict, and 8 offers the inputs of a failed check from there.
	d.sees("▸2 Verdict", "• not yet · 3 of 8").press("3", "8").sees("App · simulated")
	d.press(`for i := range 200 { c.Depot("App", "*in").Append(ctx, `+
		`M{"user": fmt.Sprint("u", i), "list": fmt.Sprint("l", i), "name": "old"}) }`, "enter")
	d.press("\x0f").sees("$$lists · 2 of 2")
	d.press(`select $$users Key("u150"), All`, "enter").sees(`▸  "u150"  1 element`)
	d.press("esc").sees("/ find").press("/", "u77", "enter", "down").sees("enter: $$lists on task")
	d.press("enter").sees(`▸  "l77"`, "but clients ask task").golden("inspector-misplaced")
	d.press("8", `append M{"user": "u77", "list": "l77", "name": "new"}`, "enter").sees(`"new"  (was "old")`)
	d.save(countsID, strings.Replace(misplacedList, "// fix", `HashPartition("*list"),`, 1)).sees(`+ "l77"`)
	d.misses("but clients ask task")
	d.press("browse $$users u15, l15", "enter").sees(`$$users["u15"]`, `▸  "l15"`, "/ find")
	d.press("8", "browse $$lists l9:", "enter").sees("Not found on any task: l9:")
	d.press("8", "browse *in 0, 3", "enter").sees("▸3 Partitions", "▸  #3")
}

func TestPlainBrowse(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	f, env := newFolder(t)
	// Each line is a separate argument, because typing waits for one prompt after each.
	lines := append([]string{"lesson hop", "sample 1", "prompt"}, slices.Repeat([]string{`append "a,  b"`}, 12)...)
	lines = append(lines, "browse", "browse $$visits nobody", "exit", `browse $$visits "a,  b"`, "browse *visits",
		"browse *visits 0", "browse previous", "browse next", "browse next", "quit")
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := Options{Folder: f, Grader: &fakeGrader{}, Env: env, Plain: true, In: in, Out: out, Console: realConsoles()}
		withSampleLesson(t, `HashPartition("*name"),`)(&o)
		return Run(t.Context(), o)
	}, lines...)
	_, got, _ = strings.Cut(got, `Type "browse $$`)
	compareGolden(t, "plain-browse", got)
}
