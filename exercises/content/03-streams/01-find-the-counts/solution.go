//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Item struct{ K1, K2 string }

// StreamModule has a bug. Do not change it; you will fix it in the next exercise.
var StreamModule = Module("StreamModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*depot", Random)

	s := topologies.Stream("core")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*depot", Keys("*k1", "*k2"),
		LocalTransform("$$counts", Key("*k1"), NilToVal(0), Term(ops.Inc)),
		LocalTransform("$$counts", Key("*k2"), NilToVal(0), Term(ops.Inc)),
	)
})

// Everywhere returns each task's count for a key, omitting tasks that have no count.
func Everywhere(ctx context.Context, counts *PState, tasks int, key string) (map[int]any, error) {
	out := map[int]any{}
	for task, probe := range HashingKeys("probe-", tasks) {
		vs, err := counts.PKey(probe).Select(ctx, Must(key))
		if err != nil {
			return nil, err
		}
		for _, v := range vs {
			out[task] = v
		}
	}
	return out, nil
}

// Possible explanations for the wrong counts.
const (
	NotAnswered   = ""
	Lost          = "some increments are lost when records arrive concurrently"
	Late          = "the counts are correct, but the client reads them before they are written"
	InOtherPlaces = "each increment runs on the task where its record was appended, but the client reads " +
		"only from the task that the key hashes to"
	Twice = "some records are processed twice"
)

// 2. Choose one of the constants above.
var Why = InOtherPlaces

// Main appends records and reads the counts: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	const tasks = 16
	if err := c.Launch(ctx, StreamModule, Launch{Tasks: tasks, Threads: 2}); err != nil {
		return err
	}
	depot, counts := c.Depot("StreamModule", "*depot"), c.PState("StreamModule", "$$counts")
	for range 40 {
		if _, err := depot.Append(ctx, Item{"a", "b"}); err != nil {
			return err
		}
	}
	for _, key := range []string{"a", "b"} {
		n, err := counts.SelectOne(ctx, Key(key))
		if err != nil {
			return err
		}
		all, err := Everywhere(ctx, counts, tasks, key)
		if err != nil {
			return err
		}
		fmt.Println(key, "is counted", n, "times; by task:", all)
	}
	return nil
}

//review:accept-file wrong-task the next exercise fixes this bug

//review:accept-file not-idempotent a later chapter teaches exact counts
