package live_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// BenchmarkReplay replays inputs like those of the App pane: lists of items, each of which is completed.
func BenchmarkReplay(b *testing.B) {
	text, err := os.ReadFile("../../exercises/content/06-todo-app/09-remove-list/solution.go")
	if err != nil {
		b.Fatal(err)
	}
	for _, size := range []struct{ lists, items int }{{10, 24}, {100, 24}, {1, 249}} {
		b.Run(fmt.Sprintf("lists=%d/items=%d", size.lists, size.items), func(b *testing.B) {
			run, err := live.Open(b.Context(), live.Options{
				Files: []exercises.File{{Name: "main.go", Text: text}}, Simulated: true, Emit: func(o live.Output) {
					if o.Kind == live.Problem || o.Kind == live.Error {
						b.Error(o.Text)
					}
				},
			})
			if err != nil {
				b.Fatal(err)
			}
			defer run.Close()
			enter := func(format string, args ...any) {
				state, _ := run.State()
				if _, err := run.Enter(b.Context(), state.Names.Apply(fmt.Sprintf(format, args...))); err != nil {
					b.Fatal(err)
				}
			}
			for range size.lists {
				list := uuid.New()
				enter(`append *listDepot CreateList{ListID: %v, Username: "alice", Name: "Home"}`, list)
				enter(`append *userDepot ShareList{Username: "alice", ListID: %v, ToUsername: "bob"}`, list)
				for range size.items {
					item := uuid.New()
					enter(`append *listDepot AddTodo{ListID: %v, TodoID: %v, Content: "milk"}`, list, item)
					enter(`append *listDepot EditTodo{ListID: %v, TodoID: %v, Field: "completed", Value: true}`, list, item)
				}
			}
			for b.Loop() {
				enter("replay")
			}
		})
	}
}

const literalSource = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Label string

type Item struct {
	ID    UUIDValue
	Text  string
	N     int
	Value any
}

var Items = Module("Items", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*in", HashBy(func(i Item) int { return 1 / (len(i.Text) - 9) }))
	s := t.Stream("s")
	s.DeclarePState("$$p", MapSchema(UUID, Object))
	s.Source("*in", "*item", Call(func(i Item) (UUIDValue, error) { _ = 1 / (i.N - 13); return i.ID, nil }, "*item").Out("*id"),
		HashPartition("*id"), LocalTransform("$$p", Key("*id"), TermVal("*item")), AckReturn("*item"))
})
`

// A replay does not compile literal records, but must have the journal and the results of typing them.
func TestReplayOfLiteralsEqualsTyping(t *testing.T) {
	t.Parallel()
	inputs := []string{
		`append *in Item{ID: 01941f29-7c00-7000-8000-000000007115, Text: "a,   b: \"}", N: -3, Value: true}`,
		`append Item{ID: id7115, N: 010, Value: 5}`, `append Item{Value: id7115}`, `append Item{Value: 1.0}`, `append Item{}`,
		"own := NewUUID()", `append Item{ID: own, Value: "*x"}`, "own = id7115", `append Item{ID: own, Value: 7}`,
		"lose", `append Item{ID: id7115, Text: "held"}`, "wait 2m", `append Item{Text: "123456789"}`, `append Item{N: 13}`,
		"type Item struct{ N int }", `append Item{N: 1}`,
	}
	entries := func(u *user) (text string) {
		state, err := u.State()
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range state.Entries {
			text += fmt.Sprintln(e.Kind, e.Task, e.Millis, e.At, e.Text, value.Exact(e.New))
		}
		return text
	}
	replayed := open(t, literalSource).enter(inputs...).enter("replay").sees("16 inputs replayed, no result changed")
	edits := [][2]string{{"", ""}, {"N     int", "N int8"}, {"Text  string", "Text Label"}, {"Value any", "Value int"}}
	for _, edit := range edits[:suite.Few(t, 1, len(edits))] {
		source := strings.Replace(literalSource, edit[0], edit[1], 1)
		if got, want := entries(replayed.save(source)), entries(open(t, source).enter(inputs...)); got != want {
			t.Errorf("with %q, the replay has\n%s\nwant\n%s", edit[1], got, want)
		}
	}
}
