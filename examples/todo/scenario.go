package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
)

func itemsAreUnique(s *invariant.State) error {
	for id, list := range invariant.PState[map[rama.UUIDValue]struct{ Items []TodoItem }](s, "$$lists") {
		seen := map[rama.UUIDValue]bool{}
		for _, item := range list.Items {
			if seen[item.TodoID] {
				return fmt.Errorf("list %v has %q twice", id, item.Content)
			}
			seen[item.TodoID] = true
		}
	}
	return nil
}

func commandsAreCounted(s *invariant.State) error {
	counted, sent := 0, 0
	for _, minute := range invariant.PState[map[int64]map[string]int](s, "$$telemetry") {
		for _, n := range minute {
			counted += n
		}
	}
	for _, r := range s.Records() {
		if r.Depot == "*listDepot" {
			sent++
		}
	}
	return invariant.Diff(counted, sent)
}

// Main is the scenario that ramaworkshop runs and reviews.
func Main(ctx context.Context) error {
	app, err := OpenApp(ctx, "")
	if err != nil {
		return err
	}
	app.cluster.Invariant("an item is listed once", itemsAreUnique)
	app.cluster.Invariant("every list command is counted", commandsAreCounted)
	app.cluster.Assume(func(e EditProfileField) bool { return e.Field == "location" && e.Value != nil })
	app.cluster.Assume(func(e EditTodo) bool { return e.Field == "completed" && e.Value != nil })
	var screen strings.Builder
	defer func() { fmt.Print(screen.String()) }()
	c := &client{app: app, out: &screen}
	return errors.Join(c.run(ctx, strings.NewReader(strings.Join([]string{
		"signup alice Alice", "signup bob Bob", "as alice", "locate Oslo", "new Home", "add milk", "add eggs",
		"move 2 1", "done 2", "delete 1", "share bob", "lists", "leave",
	}, "\n"))), app.Close())
}
