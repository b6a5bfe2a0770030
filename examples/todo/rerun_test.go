package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// rerunOutcomes returns the possible final states of a to-do list when a fault makes a record run twice. path selects
// the part of the list to return.
//
// The commands are run once for each possible fault. After every run, the list's owners must match the users' profiles.
func rerunOutcomes(t *testing.T, faults string, list UUIDValue, commands []any, path ...Nav) []string {
	t.Helper()
	outcomes := map[string]bool{}
	_, err := ExploreFaults(t.Context(), faults, 1, func(ctx context.Context, r *FaultRun) error {
		c := r.NewCluster()
		if err := c.Launch(ctx, TodoAppModule, Launch{Tasks: 1, Threads: 1}); err != nil {
			return err
		}
		for _, command := range commands {
			depot := "*listDepot"
			if _, ok := command.(ShareList); ok {
				depot = "*userDepot"
			}
			if _, err := c.Depot("TodoAppModule", depot).Append(ctx, command); err != nil {
				return err
			}
		}
		if err := r.Settle(); err != nil {
			return err
		}
		lists, profiles := c.PState("TodoAppModule", "$$lists"), c.PState("TodoAppModule", "$$profiles")
		for _, user := range []string{"alice", "bob"} {
			owns, err := lists.Select(ctx, Key(list, "owners"), SetElem(user))
			if err != nil {
				return err
			}
			has, err := profiles.Select(ctx, Key(user, "lists"), SetElem(list))
			if err != nil {
				return err
			}
			if len(owns) != len(has) {
				return fmt.Errorf("the list and the profile of %s disagree", user)
			}
		}
		got, err := lists.Select(ctx, append([]Nav{Key(list)}, path...)...)
		outcomes[fmt.Sprint(got)] = true
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return slices.Sorted(maps.Keys(outcomes))
}

// TestReruns checks the states that a list can end up in when commands are processed a second time. The README and the
// lesson "When the last owner leaves" describe these outcomes.
func TestReruns(t *testing.T) {
	list, milk, eggs, bread := UUIDValue{1}, UUIDValue{2}, UUIDValue{3}, UUIDValue{4}
	create := CreateList{ListID: list, Username: "alice", Name: "At home"}
	sharing := []any{create, ShareList{Username: "alice", ListID: list, ToUsername: "bob"}, RemoveList{list, "bob"}}
	moving := []any{
		create, AddTodo{list, milk, "milk"}, AddTodo{list, eggs, "eggs"}, AddTodo{list, bread, "bread"},
		MoveTodo{list, milk, 1}, DeleteTodo{list, eggs},
	}
	owners, items := Path(Key("owners"), All), Path(Key("items"), All, Key("content"))
	for _, c := range []struct {
		faults   string
		commands []any
		path     []Nav
		want     []string
	}{
		{"rerun 1 record", sharing, owners, []string{"[alice]"}},
		{"rerun 1 record", moving, items, []string{"[milk bread]"}},
		{"rerun", sharing, owners, []string{"[alice bob]", "[alice]"}},
		{"rerun", moving, items, []string{"[bread milk]", "[milk bread]"}},
	} {
		if got := rerunOutcomes(t, c.faults, list, c.commands, c.path...); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.faults, got, c.want)
		}
	}
}
