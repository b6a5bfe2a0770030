//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Workload(w *grade.Workload) {
	w.Launch(Family, "people")
	add := func(name string, parents ...any) { w.Append("*people", M{"name": name, "parents": L(parents)}) }
	stranger := func(i int) { add(fmt.Sprint("person ", i), fmt.Sprint("person ", i+1), fmt.Sprint("spouse ", i)) }
	w.Load(w.Size, stranger)
	// Build eight generations in which the mother and the father are siblings. This gives only 16 ancestors, but there
	// are 510 paths to them. A search that does not skip duplicates follows every path.
	w.Load(8, func(i int) {
		add(fmt.Sprint("mother ", i), fmt.Sprint("mother ", i+1), fmt.Sprint("father ", i+1))
		add(fmt.Sprint("father ", i), fmt.Sprint("mother ", i+1), fmt.Sprint("father ", i+1))
	})
	w.Probe("*people", "person", func(i int) { add(fmt.Sprint("child ", i), "person 0", "spouse 0") })
	w.Probe("query ancestors", "call of ancestors with 16 results", func(int) { w.Query("ancestors", "mother 0") })
	w.Spread(func(i int) { add(fmt.Sprint("orphan ", i), fmt.Sprint("parent ", i)) })
}
