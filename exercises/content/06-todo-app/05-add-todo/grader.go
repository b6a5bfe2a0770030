//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	gradeUpTo(t, "AddTodo")
	home := NewUUID()
	var ids []UUIDValue
	t.LateDuplicates("AddTodo ignores a late duplicate", grade.Duplicates{
		Module: TodoAppModule, Depot: "*listDepot",
		Prepare: func(c *Cluster) error {
			_, err := c.Depot("TodoAppModule", "*listDepot").Append(t.Context(),
				CreateList{ListID: home, Username: "alice", Name: "At home"})
			return err
		},
		Record: func(i int) any {
			for len(ids) <= i {
				ids = append(ids, NewUUID())
			}
			return AddTodo{ListID: home, TodoID: ids[i], Content: "milk"}
		},
		Read: func(c *Cluster) (any, error) {
			return c.PState("TodoAppModule", "$$lists").SelectOne(t.Context(), Key(home, "items"), View(ops.Count))
		},
	})
}
