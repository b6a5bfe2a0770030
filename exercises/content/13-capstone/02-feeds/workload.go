//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Workload(w *grade.Workload) {
	w.Launch(Blog, "posts of one user")
	send := func(r record) { w.Append(depotOf(r), r) }
	id := func(i int) string { return fmt.Sprint("p", i) }
	send(rename("r", "star", "star"))
	// The feed has more than 1,000 posts in the largest run. Many of the newest are deleted.
	n := w.Size + w.Size/3
	w.Load(n, func(i int) { send(post(id(i), "star", "go")) })
	w.Load(w.Size/16, func(i int) { send(remove(id(n-2-i), "star")) })
	w.Probe("*deletes", "deletion", func(i int) { send(remove(id(i), "star")) })
	w.Probe("query feed", "page", func(int) {
		want := []any{"text of " + id(n-1)}
		for i := range pageSize - 1 {
			want = append(want, "text of "+id(n-2-w.Size/16-i))
		}
		w.Equal(textsOf(w.Query("feed", "star", nil)), want, "the first page of a long feed")
	})
	w.Probe("*posts", "post", func(i int) { send(post(id(n+i), "star", "go")) })
	w.Load(1, func(int) { send(post(id(grade.Probes), "star", "go")) }) // a duplicate of the oldest remaining post
	w.Probe("query count", "call of count", func(int) { w.Equal(w.Query("count", "go"), n-w.Size/16, "count(go)") })
	user := func(i int) string { return fmt.Sprint("user ", i) }
	if w.Tasks > 8 {
		w.Load(grade.SpreadKeys, func(i int) { send(rename(user(i), user(i), user(i))) })
	}
	w.Spread(func(i int) { send(post(fmt.Sprint("hot ", i), user(i), "hot")) })
}
