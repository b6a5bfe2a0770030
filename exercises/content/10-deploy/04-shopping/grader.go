//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	d, ok := look(t)
	if !ok {
		return
	}
	var names []any
	items, shopping := 0, false
	for _, id := range d.all("$$profiles", Key("alice", "lists"), All) {
		name := d.one("$$lists", Key(id, "name"))
		names = append(names, name)
		if name != "Shopping" {
			continue
		}
		shopping = true
		for _, item := range d.all("$$lists", Key(id, "items"), All, Key("content")) {
			if items++; item == "milk" {
				t.Check("alice has a list with milk on it", func(*grade.C) {})
				return
			}
		}
	}
	t.Check("alice has a list with milk on it", func(k *grade.C) {
		for _, r := range d.records("*userDepot") {
			if len(names) == 0 && (isA(r, "CreateList") || isA(r, "AddTodo")) {
				k.Fail("other-depot", "*userDepot contains the record %v, but that depot handles only user commands. Append list "+
					"commands to *listDepot.", Value(r))
				return
			}
		}
		for _, r := range d.records("*listDepot") {
			text := fmt.Sprint(Value(r))
			switch owner, content := grade.Field(r, "username"), grade.Field(r, "content"); {
			case owner != nil && owner != "alice" && !shopping:
				k.Fail("list-of-another", "*listDepot contains the record %s, which is for a different user. The username must "+
					`be exactly "alice".`, text)
				return
			case content == "milk" && shopping && items == 0:
				k.Fail("other-id", "*listDepot contains the record %s, but the list \"Shopping\" is empty. An AddTodo must "+
					"follow the list's CreateList, and have the same listID.", text)
				return
			}
		}
		switch {
		case shopping && items > 0:
			k.Fail("other-item", `The list has items, but "milk" is not one of them.`)
		case shopping:
			k.Fail("no-item", `The list "Shopping" exists but is empty. Append an AddTodo record to add an item. Running the `+
				"program again creates a second list with the same name, which is fine.")
		case len(names) > 0:
			k.Fail("other-name", `alice's lists are %v; expected a list named "Shopping".`, Value(L(names)))
		default:
			k.Fail("no-list", "alice has no lists on the cluster yet. Run your program to create one. Press x, or run this in "+
				"a shell:\n  ramaworkshop run 10-deploy/shopping")
		}
	})
}
