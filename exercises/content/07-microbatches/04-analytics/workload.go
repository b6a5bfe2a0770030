//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Workload(w *grade.Workload) {
	w.Launch(TodoAppModule, "lists")
	add := func(i int) {
		w.Append("*listDepot", CreateList{ListID: UUIDValue{14: byte(i >> 8), 15: byte(i)}, Username: fmt.Sprint(i)})
	}
	const minute = 60_000
	first := NowMillis() / minute
	w.Load(w.Size, add)
	var total int64
	for m, last := first, NowMillis()/minute; m <= last; m++ {
		n, _ := w.Select("$$telemetry", Key(m, "CreateList"))[0].(int64)
		total += n
	}
	w.Equal(total, w.Size, "the number of CreateList commands in $$telemetry")
	w.Probe("*listDepot", "command", func(i int) { add(w.Size + i) })
	w.Spread(func(i int) { add(1000 + i) })
}
