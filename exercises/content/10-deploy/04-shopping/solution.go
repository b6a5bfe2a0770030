//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Two of the app's commands. The app recognizes them by their type names and field names.
type (
	CreateList struct {
		ListID         UUIDValue
		Username, Name string
	}
	AddTodo struct {
		ListID, TodoID UUIDValue
		Content        string
	}
)

// Main is a client of the app: ramaworkshop run main.go
func Main(ctx context.Context) error {
	// "" selects this workshop folder's cluster. For another cluster, pass the address of any of its nodes.
	c, err := OpenCluster(ctx, "")
	if err != nil {
		return err
	}
	defer c.Close()

	// 1. Create a list named "Shopping", owned by alice.
	lists, shopping := c.Depot("TodoAppModule", "*listDepot"), NewUUID()
	if _, err := lists.Append(ctx, CreateList{ListID: shopping, Username: "alice", Name: "Shopping"}); err != nil {
		return err
	}
	// 2. Add "milk" to it.
	if _, err := lists.Append(ctx, AddTodo{ListID: shopping, TodoID: NewUUID(), Content: "milk"}); err != nil {
		return err
	}

	ids, err := c.PState("TodoAppModule", "$$profiles").Select(ctx, Key("alice", "lists"), All)
	if err != nil {
		return err
	}
	fmt.Println("alice has", len(ids), "lists")
	for _, id := range ids {
		list, err := c.PState("TodoAppModule", "$$lists").SelectOne(ctx, Key(id), Submap("name", "items"))
		if err != nil {
			return err
		}
		fmt.Println(Value(list))
	}
	return nil
}
