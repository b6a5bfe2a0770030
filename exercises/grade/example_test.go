package grade_test

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// clicksModule stands in for a learner's code. It has a deliberate bug: a retried record is counted twice.
var clicksModule = rama.Module("Clicks", func(setup *rama.Setup, topologies *rama.Topologies) {
	setup.DeclareDepot("*clicks", rama.Random)
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", rama.MapSchema(rama.String, rama.Long))
	s.Source("*clicks", "*page",
		rama.HashPartition("*page"),
		rama.LocalTransform("$$counts", rama.Key("*page"), rama.NilToVal(0), rama.Term(ops.Inc)),
	)
})

func gradeClicks(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), clicksModule, rama.Launch{Tasks: 2, Threads: 2}))
	// Ignore the error, because the topology retries the record after a fault.
	_, _ = t.Deliver(c.Depot("Clicks", "*clicks"), "home")
	t.Settle()
	t.Check("a click is counted once", func(k *grade.C) {
		n, err := c.PState("Clicks", "$$counts").SelectOne(t.Context(), rama.Key("home"))
		k.NoError(err)
		k.Equal(n, 1, "The count must equal the number of clicks.")
	})
}

func ExampleRun() {
	result := grade.Run(context.Background(), gradeClicks, grade.Options{Seeds: []uint64{1, 2, 3}})
	fmt.Println(result.Status)
	// Output: passed
}

func ExampleT_Check() {
	result := grade.Run(context.Background(), func(t *grade.T) {
		t.Check("the total includes shipping", func(k *grade.C) {
			k.Equal(40, 45, "Add the shipping cost to the total.")
		})
	}, grade.Options{})
	check := result.Checks[0]
	fmt.Printf("%s: got %s, want %s\n", check.Status, check.Got, check.Want)
	// Output: not-yet: got 40, want 45
}

// Explore repeats the scenario with a fault at each possible point. This reveals that the counter is not idempotent.
func ExampleT_Explore() {
	result := grade.Run(context.Background(), func(t *grade.T) { t.Explore("rerun", 1, gradeClicks) }, grade.Options{})
	for _, check := range result.Checks {
		if check.Status != grade.Passed {
			fmt.Printf("%s: got %s, want %s\n", check.Name, check.Got, check.Want)
		}
	}
	// Output: a click is counted once: got 2, want 1
}
