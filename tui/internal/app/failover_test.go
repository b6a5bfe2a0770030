package app

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestSelectedList(t *testing.T) {
	l := open(t, solution(t, "remove-list")).signUp().sees("Alice")
	if got := l.Selected(); got != (List{}) {
		t.Errorf("without lists: got %+v", got)
	}
	l.act(alice, "+ list", "", "Home").act(alice, "+ item", "", "milk").act(alice, "+ list", "", "Work\x1b[2J").sees("Work")
	// The rows are the profile, Home with milk and "+ item", Work with "+ item", and "+ list".
	for row, want := range []string{"Home", "Home", "Home", "Home", "Work", "Work", "Work"} {
		l.sides[alice].cursor = row
		got := l.Selected()
		if !strings.HasPrefix(got.Name, `"`+want) || strings.Contains(got.Name, "\x1b") {
			t.Errorf("row %d: got %q, want %s", row, got.Name, want)
		}
	}
	l.SwitchUser()
	if got := l.Selected(); got.Name != `"Home"` {
		t.Errorf("Bob has no list: got %+v, want Alice's first", got)
	}
}

func TestCompareAfterKill(t *testing.T) {
	suite.OnlyMedium(t)
	l := open(t, solution(t, "remove-list")).signUp()
	compare := func(want string, change func()) {
		t.Helper()
		before := l.sees("Bob").snapshot
		change()
		if got := before.CompareAfterKill(l.sees("Bob").snapshot); !strings.Contains(got+"$", want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	act := func(user int, row, label, text string) func() { return func() { l.act(user, row, label, text) } }
	nothing := func() {}
	compare("The profile of alice differs from the last read before the kill (0 lists then, 1 now)", act(alice, "+ list", "", "Home"))
	compare(`"Home" differs from the last read before the kill (0 items then, 1 now)`, act(alice, "+ item", "", "milk"))
	compare(`"Home" differs`, act(alice, "milk", "complete", ""))
	compare(`"Home" differs`, act(alice, "milk", "edit", "eggs"))
	compare(`"Home" differs`, act(alice, "Home", "share with bob", ""))
	compare("1 list and 1 item.$", nothing)
	compare("The profile of bob differs", act(bob, "Bob", "edit location", "Oslo"))

	l.enter(`big, d := NewUUID(), c.Depot("TodoAppModule", "*listDepot")
		d.Append(ctx, CreateList{big, "bob", "big"})
		for i := range 120 { d.Append(ctx, AddTodo{big, NewUUID(), fmt.Sprint("item", i)}) }`)
	const rest = ". The other pages were not compared."
	compare("2 lists and 51 items"+rest, nothing)
	compare("not compared, because", act(bob, "70 items", "", ""))
	compare("(120 items then, 121 now)", func() { l.enter(`append AddTodo{big, NewUUID(), "hidden"}`) })
	l.act(bob, "21 items", "", "") // to the last page
	compare("(121 items then, 120 now)", act(bob, "hidden", "delete", ""))

	l.enter(`for range 12 { d.Append(ctx, CreateList{NewUUID(), "alice", "more"}) }`)
	compare("12 lists and 51 items"+rest, nothing)
	compare("not compared, because", act(alice, "lists not shown", "", ""))
}
