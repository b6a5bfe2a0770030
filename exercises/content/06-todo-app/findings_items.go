//go:build exercise

package main

import (
	"fmt"
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// explainItems names the mistake that leaves wrong items.
func (r *run) explainItems(f fault) (code, text string) {
	got, want, id := itemIDs(f.got), itemIDs(f.want), r.idOf()
	if f.field != "items" {
		return "something-else", "has changed, but " + r.handler + " should change only the items."
	}
	switch c := r.command.(type) {
	case AddTodo:
		return r.explainAdd(c, f, got, want)
	case EditTodo:
		return r.explainEdit(c, f, got, want)
	case MoveTodo:
		return r.explainMove(c, got, want)
	}
	switch {
	case len(got) == 0:
		return "all-removed", "have all been deleted."
	case count(got, "<nil>") > 0:
		return "nil-for-item", "contain nil in place of the item. Writing nil does not delete anything, because nil is " +
			"stored like any other value."
	case count(got, id) > count(want, id) && len(got) > len(want):
		return "not-removed", "still include the item."
	case !slices.ContainsFunc(want, func(id string) bool { return count(got, id) == 0 }):
		return "unexpected-items", "are not the expected ones. The other items must keep their order and their values."
	}
	return "another-item", "are missing an item that should not have been deleted. Delete only the item with the " +
		"command's todoID."
}

func (r *run) explainAdd(c AddTodo, f fault, got, want []string) (code, text string) {
	id := r.idOf()
	switch {
	case count(got, id) > 1:
		return "todo-twice", fmt.Sprintf("include <%s> twice. The handler must be idempotent. A client resends a "+
			"command if it gets no response, and the topology retries a failed record. The item's ID is the same in every "+
			"attempt.", id)
	case count(got, id) == 0 && len(got) == len(want):
		return "another-id", "include an item whose ID is not the one in the record."
	case count(got, id) == 0 && len(got) == len(want)-1 && r.hasContent(f.got, c.Content):
		return "same-content", "do not include the new item, which has the same content as an existing one. Duplicate " +
			"content is allowed: two items are the same only if their IDs are equal."
	case count(got, id) == 0 && len(got) == 1 && len(want) == 2:
		return "only-first", fmt.Sprintf("do not include <%s>, although the first item was added.", id)
	case len(got) == 1 && len(want) > 1:
		return "items-replaced", "have been replaced by the newest item."
	case count(got, id) == 0:
		return "nothing-written", "do not include the new item."
	case !Equal(got, want):
		return "out-of-order", "are in the wrong order. Add the new item at the end."
	}
	return "item-fields", "include the new item, but its fields are wrong. It should have the command's content and " +
		"should not be completed."
}

func (r *run) hasContent(items any, content string) bool {
	l, _ := items.(L)
	for _, it := range l {
		if it.(M)["content"] == content {
			return true
		}
	}
	return false
}

func (r *run) explainEdit(c EditTodo, f fault, got, want []string) (code, text string) {
	gotItems, _ := f.got.(L)
	wantItems, _ := f.want.(L)
	if !Equal(got, want) {
		return "out-of-order", "have been replaced or reordered. The item should keep its position, and only one of its " +
			"fields should change."
	}
	wrong, wrongField, own := 0, "", false
	for i := range wantItems {
		g, w := gotItems[i].(M), wantItems[i].(M)
		if Equal(g, w) {
			continue
		}
		wrong++
		own = own || want[i] == r.idOf()
		for _, field := range []string{"content", "completed"} {
			if !Equal(g[field], w[field]) && field != c.Field {
				wrongField = field
			}
		}
	}
	switch {
	case wrongField != "":
		return "another-field", fmt.Sprintf("include an item whose field %q has changed, but the command edits the field "+
			"%q.", wrongField, c.Field)
	case own && wrong == 1 && f.unchanged:
		return "nothing-written", "do not show the edit: the item is unchanged."
	case own && wrong == 1 && r.resent:
		return "edit-not-idempotent", "have changed again, although they were correct after the first delivery. The " +
			"handler must be idempotent: set the field to *value, regardless of its old value."
	case own && wrong == 1:
		return unexpected(f)
	case wrong > 1 && !own:
		return "all-edited", "show edits to other items. Edit only the item with the command's todoID."
	}
	return "another-item", "show an edit to the wrong item. Find the item by its todoID."
}

func (r *run) explainMove(c MoveTodo, got, want []string) (code, text string) {
	id := r.idOf()
	switch {
	case count(got, id) > 1:
		return "item-twice", "include the item twice."
	case len(got) < len(want):
		return "item-lost", "are missing an item."
	case len(got) > len(want):
		return "item-made", "include an extra item."
	case c.Index < 0:
		return "below-the-first", "have changed, but the index is negative, so the handler should ignore this command."
	case c.Index == len(want):
		return "index-at-size", fmt.Sprintf("have changed, but the index is out of range. The list has length %d, so the "+
			"last valid index is %d.", len(want), len(want)-1)
	case c.Index > len(want):
		return "out-of-bounds", fmt.Sprintf("have changed, but the list has length %d, so index %d is out of range. The "+
			"handler should ignore this command.", len(want), c.Index)
	case count(want, id) == 0:
		return "another-item", "have changed, but the item to move is not in the list, so the handler should ignore this " +
			"command."
	case len(got) > c.Index && got[c.Index] != id:
		return "not-moved", fmt.Sprintf("do not have the moved item at index %d.", c.Index)
	}
	return "others-moved", "have the moved item at the right index, but the list differs in another way. The other " +
		"items must keep their order, and all items must keep their values."
}
