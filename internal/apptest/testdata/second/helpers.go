package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const nameTaken = "User already exists"

// position returns the index of an item, or -1 if it is missing.
func position(todos []TodoItem, id UUIDValue) int {
	for i, todo := range todos {
		if todo.TodoID == id {
			return i
		}
	}
	return -1
}

// without returns the items that have a different ID.
func without(todos []TodoItem, id UUIDValue) []TodoItem {
	var rest []TodoItem
	for _, todo := range todos {
		if todo.TodoID != id {
			rest = append(rest, todo)
		}
	}
	return rest
}

// moved returns the items with one of them at a new index. Both indexes must be valid.
func moved(todos []TodoItem, from, to int) []TodoItem {
	rest := without(todos, todos[from].TodoID)
	result := append([]TodoItem{}, rest[:to]...)
	result = append(result, todos[from])
	return append(result, rest[to:]...)
}

// isOwner reports whether a user owns a list. Call it on the list's task.
var isOwner = RamaFn("isOwner", In("$$all", "*id", "*person"),
	LocalSelect("$$all", Key("*id", "owners"), View(ops.Contains, "*person")).Out("*found"),
	Emit("*found"),
)

// syncProfile makes a user's profile agree with the owners of a list.
func syncProfile(list, user string) Stmt {
	return Do(
		isOwner.Call("$$lists", list, user).Out("*owns"),
		HashPartition(user),
		If("*owns",
			LocalTransform("$$profiles", Key(user, "lists"), NoneElem, TermVal(list)),
		).Else(
			LocalTransform("$$profiles", Must(user), Must("lists"), SetElem(list), None),
		),
	)
}

// findTodo binds *todos and the item's position, *at. It stops if the list is missing.
func findTodo(list, todo string) Stmt {
	return Do(
		LocalSelect("$$lists", Must(list), Key("items"), NilToVal(L{})).Out("*todos"),
		Call(position, "*todos", todo).Out("*at"),
	)
}

// setTodoField sets a field of an item, if the item exists.
func setTodoField(list, todo, field, value string) Stmt {
	return Do(
		findTodo(list, todo),
		Filter(ops.Ge("*at", 0)),
		LocalTransform("$$lists", Key(list, "items"), Nth("*at"), Key(field), TermVal(value)),
	)
}
