//go:build exercise

package main

import (
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	p := inspect(t)
	if !p.replicated() || !p.complete() {
		return
	}
	var replaced time.Time
	for _, c := range p.Changes(app) {
		if strings.HasPrefix(c.What, "replace the damaged replica") {
			replaced = c.At
		}
	}
	if !p.check("the cluster has replaced a replica that lost its data", func() (code, why string) {
		if replaced.IsZero() {
			return "nothing-replaced", "The app's operations include no replacement of a damaged replica. A node that " +
				"restarts with its data only catches up. Kill a node, and delete its directory in .cluster before you start it."
		}
		return "", ""
	}) || !p.keptAlice("the loss of the disk", replaced) {
		return
	}
	t.Check("you know where the data came from", func(k *grade.C) {
		k.Choose("CopiedFrom", CopiedFrom, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The app has all its replicas again. To finish, answer the question in your file by setting CopiedFrom."},
			{Name: "Conductors", Text: Conductors, Code: "only-metadata",
				Why: "The conductors record which replicas should exist, but their log contains no records and no PStates."},
			{Name: "Leaders", Text: Leaders},
			{Name: "Clients", Text: Clients, Code: "clients-forget",
				Why: "A client keeps a record only until it is acknowledged. The command that signed up alice exited long ago."},
		})
	})
}
