package tui

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// programWithIDs generates a Main that assigns UUIDs to variables with clashing names, and stores a number under each.
func programWithIDs(r *rand.Rand) []exercises.File {
	names := []string{"cart", "cart_2", "bag", "new", "newID", "query", "wait"}
	forms := []string{
		"V := NewUUID()\nput(V)", "var V = NewUUID()\nput(V)\nV = NewUUID()\nput(V)",
		"for range 2 {\nV := NewUUID()\nput(V)\n}", "V, other := NewUUID(), NewUUID()\nput(other)\nput(V)", "put(NewUUID())",
	}
	body := ""
	for range 6 {
		body += "{\n" + strings.ReplaceAll(forms[r.IntN(len(forms))], "V", names[r.IntN(len(names))]) + "\n}\n"
	}
	return []exercises.File{{Name: "main.go", Text: []byte(`package main
import ("context"; . "github.com/ramaworkshop/ramaworkshop/rama")
var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("id"))
	s := topologies.Stream("core")
	s.DeclarePState("$$p", MapSchema(UUID, SetSchema(Long).Subindexed()))
	s.Source("*in", Keys("*id", "*n"), LocalTransform("$$p", Key("*id"), NoneElem, TermVal("*n")),
		LocalSelect("$$p", Key("*id")).Out("*set"))
})
func Main(ctx context.Context) error {
	c, n := NewCluster(), 0
	c.Launch(ctx, Shop, Launch{Tasks: 2})
	put := func(id UUIDValue) { n++; c.Depot("Shop", "*in").Append(ctx, M{"id": id, "n": n}) }
` + body + "return nil\n}")}}
}

// A name in the panes selects the same data at the prompt, and is the one that errors and references show.
func TestNameStandsForOneID(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for seed := range suite.Size(4, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkNames(t, programWithIDs(rand.New(rand.NewPCG(uint64(seed), 0)))) })
	}
}

func checkNames(t *testing.T, files []exercises.File) {
	var last string
	run, err := live.Open(t.Context(), live.Options{
		Files: files, Simulated: true, Interactive: true, Emit: func(o live.Output) { last = o.String() },
	})
	if err != nil {
		t.Fatal(err, last)
	}
	defer run.Close()
	enter := func(text string) live.State {
		if _, err := run.Enter(t.Context(), text); err != nil {
			t.Fatal(err)
		}
		s, _ := run.State()
		return s
	}
	entries := enter("load").Entries
	panes := stepper.NewTravel(entries)
	panes.NameIDs(program.ObserveMain(t.Context(), files).IDs)
	name, references := "", 0
	for _, e := range entries {
		switch {
		case e.Kind == journal.Write && e.Container == journal.InSet:
			id := fmt.Sprint(e.Path[0])
			name = panes.Keys.Abbreviate(id)
			s := enter("select Key(" + name + "), All")
			if last != fmt.Sprint(e.Path[1]) || s.Names.Apply(id) != name {
				t.Errorf("%s is %s at the prompt, and selects %s instead of %v", name, s.Names.Apply(id), last, e.Path[1])
			}
			s = enter("select Key(" + name + ")")
			if text := panes.Describer().Describe(s.Entries[len(s.Entries)-1]); !strings.Contains(text, "["+name+"]") {
				t.Errorf("the error about %s is: %s", name, text)
			}
		case e.Kind == journal.Bind && e.Names[0] == "*set":
			references++
			if text := (brief.Printer{Names: panes.Keys.Abbreviate}).Value(e.Vals[0], 36); !strings.Contains(text, "["+name+"]") {
				t.Errorf("the reference to %s is %s", name, text)
			}
		}
	}
	if references == 0 {
		t.Error("no record was processed")
	}
}
