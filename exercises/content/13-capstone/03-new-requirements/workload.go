//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Workload(w *grade.Workload) {
	w.Launch(Blog, "old posts of one user")
	send := func(r record) { w.Append(depotOf(r), r) }
	tag := func(i int) string { return fmt.Sprint("tag ", i%2*i) } // half of the posts have a tag of their own
	send(rename("r", "star", "star"))
	w.Load(w.Size, func(i int) { send(post(fmt.Sprint("p", i), "star", tag(i))) })
	w.Update(NewBlog)
	w.Probe("*posts", "post with two tags", func(i int) { send(tagged(fmt.Sprint("q", i), "star", tag(0), tag(1))) })
	w.Probe("query countOf", "call of countOf", func(int) {
		w.Equal(w.Query("countOf", "star", tag(0)), w.Size/2+grade.Probes, "countOf(star, %q)", tag(0))
	})
	user := func(i int) string { return fmt.Sprint("user ", i) }
	if w.Tasks > 8 {
		w.Load(grade.SpreadKeys, func(i int) { send(rename(user(i), user(i), user(i))) })
	}
	w.Spread(func(i int) { send(tagged(fmt.Sprint("hot ", i), user(i), "hot", "hotter")) })
}
