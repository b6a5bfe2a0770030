//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Workload(w *grade.Workload) {
	w.Launch(Blog, "earlier requests")
	send := func(id, user, name string) { w.Append("*renames", rename(id, user, name)) }
	// One user has changed their name many times, and many others have asked for that user's name.
	w.Load(w.Size/2, func(i int) { send(fmt.Sprint("change ", i), "star", fmt.Sprint("star ", i%2)) })
	w.Load(w.Size/2, func(i int) { send(fmt.Sprint("try ", i), fmt.Sprint("fan ", i), "star 1") })
	w.Probe("*renames", "request", func(i int) { send(fmt.Sprint("probe ", i), "star", fmt.Sprint("star ", i%2)) })
	send("change 0", "star", "star 0") // a duplicate of the oldest request
	w.Probe("query nameOf", "call of nameOf", func(int) { w.Equal(w.Query("nameOf", "star"), "star 1", "nameOf(star)") })
	w.Probe("query ownerOf", "call of ownerOf", func(int) {
		w.Equal(w.Query("ownerOf", "star 1"), "star", `ownerOf("star 1")`)
	})
	w.Spread(func(i int) { send(fmt.Sprint("new ", i), fmt.Sprint("user ", i), fmt.Sprint("name ", i)) })
}
