package bench

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// pointQuery measures a query topology that reads one key.
func pointQuery(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "point-query", What: "median latency of an in-process query topology that reads one key",
		Unit: "µs", AtMost: 60, Peer: "a client that selects the key directly",
	}
	c := NewCluster()
	defer c.Close()
	m := Module("Users", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*users", HashBy("name"))
		s := topologies.Stream("users")
		s.DeclarePState("$$ages", MapSchema(String, Long))
		s.Source("*users", Keys("*name", "*age"), LocalTransform("$$ages", Key("*name"), TermVal("*age")))
		topologies.Query("age", In("*name"), "*age",
			HashPartition("*name"), LocalSelect("$$ages", Key("*name")).Out("*age"), OriginPartition())
	})
	if err := c.Launch(ctx, m, Launch{Tasks: 16, Threads: 2}); err != nil {
		return f, err
	}
	const users = 1000
	for i := range users {
		if _, err := c.Depot("Users", "*users").Append(ctx, M{"name": fmt.Sprint("u", i), "age": i}); err != nil {
			return f, err
		}
	}
	times := func(ask func(name string) (any, error)) (float64, error) {
		var out []float64
		for i := range 20_000 {
			start := time.Now()
			v, err := ask(fmt.Sprint("u", i%users))
			if err != nil || !Equal(v, i%users) {
				return 0, fmt.Errorf("query for u%d returned %v: %w", i%users, v, err)
			}
			out = append(out, float64(time.Since(start).Nanoseconds())/1000)
		}
		return median(out), nil
	}
	var err error
	age := c.Query("Users", "age")
	if f.Value, err = times(func(name string) (any, error) { return age.Invoke(ctx, name) }); err != nil {
		return f, err
	}
	ages := c.PState("Users", "$$ages")
	f.PeerValue, err = times(func(name string) (any, error) { return ages.SelectOne(ctx, Key(name)) })
	return f, err
}
