//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const again = "To try again, restart the stopped nodes with \"ramaworkshop cluster up\", start the load, and kill one " +
	"node that leads a worker while the load is running."

func Grade(t *grade.T) {
	p := inspect(t)
	if !p.replicated() {
		return
	}
	o, ok := p.lastLoad()
	if !ok || !p.check("a node was killed", func() (code, why string) {
		for _, f := range p.Faults(app, "kill") {
			if f.At.After(o.start) {
				return "", ""
			}
		}
		return "nothing-killed", `No node has been killed with "ramaworkshop cluster kill" since the last complete load ` +
			"began. " + again
	}) {
		return
	}
	if !p.failedOver(o, "kill", again) || !p.served(o, again) {
		return
	}
	t.Check("you know what the client observed", func(k *grade.C) {
		k.Choose("ClientSaw", ClientSaw, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered", Why: fmt.Sprintf("The app survived, and "+
				"acknowledged %d appends. To finish, answer the question in your file by setting ClientSaw.", o.acknowledged)},
			{Name: "Errors", Text: Errors, Code: "client-retries",
				Why: "The report counts no failed call, and the program has no retry loop. The client library retries by itself."},
			{Name: "LostWrites", Text: LostWrites, Code: "nothing-lost", Why: fmt.Sprintf("All %d acknowledged appends are in "+
				"the depot. A majority had stored each of them, so the new leader had them too.", o.acknowledged)},
			{Name: "Pause", Text: Pause},
		})
	})
}
