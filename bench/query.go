package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gomodule/redigo/redis"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// pointQuery measures a query topology that reads one key.
func pointQuery(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "point-query", What: "median latency of an in-process query topology that reads one key",
		Unit: "µs", RatioAtMost: 6, Peer: "a client that selects the key directly",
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
	names := make([]string, users)
	for i := range names {
		names[i] = fmt.Sprint("u", i)
	}
	latency := func(ask func(name string) (any, error)) func() (float64, error) {
		return medianLatency(4000, func(i int) error {
			v, err := ask(names[i%users])
			if err == nil && !Equal(v, i%users) {
				err = fmt.Errorf("the age of %s is %v, want %d", names[i%users], v, i%users)
			}
			return err
		})
	}
	age, ages := c.Query("Users", "age"), c.PState("Users", "$$ages")
	err := f.alternate(
		latency(func(name string) (any, error) { return age.Invoke(ctx, name) }),
		latency(func(name string) (any, error) { return ages.SelectOne(ctx, Key(name)) }))
	return f, err
}

// queryTasks measures how the latency of a small aggregating query depends on the number of tasks.
func queryTasks(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "query-tasks", What: "median latency of a query that aggregates rows of one of 1,024 partitions",
		Unit: "µs", RatioAtMost: 1.2, Peer: "the same with 16 partitions",
	}
	m := Module("Carts", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*carts", HashBy("id"))
		s := topologies.Stream("carts")
		s.DeclarePState("$$prices", MapSchema(Long, ListSchema(Long)))
		s.Source("*carts", Keys("*id", "*prices"), LocalTransform("$$prices", Key("*id"), TermVal("*prices")))
		topologies.Query("total", In("*id"), "*total", HashPartition("*id"),
			LocalSelect("$$prices", Key("*id"), All).Out("*price"), OriginPartition(), aggs.Sum("*price").Out("*total"))
	})
	const carts = 1000
	var rounds []func() (float64, error)
	for _, tasks := range []int{1024, 16} {
		c := NewCluster()
		defer c.Close()
		if err := c.Launch(ctx, m, Launch{Tasks: tasks, Threads: 2}); err != nil {
			return f, err
		}
		for id := range carts {
			if _, err := c.Depot("Carts", "*carts").Append(ctx, M{"id": id, "prices": L{1, 2, 3, id}}); err != nil {
				return f, err
			}
		}
		rounds = append(rounds, medianLatency(4*carts, func(i int) error {
			v, err := c.Query("Carts", "total").Invoke(ctx, i%carts)
			if err == nil && !Equal(v, 6+i%carts) {
				err = fmt.Errorf("the total of cart %d is %v, want %d", i%carts, v, 6+i%carts)
			}
			return err
		}))
	}
	err := f.alternate(rounds[0], rounds[1])
	return f, err
}

// medianLatency returns a function that makes n sequential requests and returns their median
// latency in microseconds.
func medianLatency(n int, request func(i int) error) func() (float64, error) {
	return func() (float64, error) {
		times := make([]float64, n)
		for i := range times {
			start := time.Now()
			if err := request(i); err != nil {
				return 0, err
			}
			times[i] = float64(time.Since(start).Nanoseconds()) / 1000
		}
		return median(times), nil
	}
}

// selectOutside measures the latency of reading one value from a worker in another process. The baseline is a Redis
// GET.
func selectOutside(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "select-outside", What: "median latency of selecting one value from a worker in another process",
		Unit: "µs", RatioAtMost: 1.5, Peer: "a Redis GET of the same value on loopback",
	}
	c, cleanup, err := deployWords(ctx, 1)
	defer func() { err = errors.Join(err, cleanup()) }()
	if err != nil {
		return f, err
	}
	const count, requests = 10, 2000
	keys := make([]string, 1000) // the keys that the flood function writes
	for i := range keys {
		keys[i] = fmt.Sprint("word-", i)
	}
	if _, err := flood(ctx, c, count*len(keys)); err != nil {
		return f, err
	}
	latency := func(get func(key string) (any, error)) func() (float64, error) {
		return medianLatency(requests, func(i int) error {
			v, err := get(keys[i%len(keys)])
			if err == nil && v != int64(count) {
				err = fmt.Errorf("the count of %s is %v, want %d", keys[i%len(keys)], v, count)
			}
			return err
		})
	}
	counts := c.PState("Words", "$$counts")
	selects := latency(func(key string) (any, error) { return counts.SelectOne(ctx, Key(key)) })
	server := findRedis()
	if server == nil {
		f.skipPeer(noRedis)
		f.Value, err = selects()
		return f, err
	}
	defer func() { err = errors.Join(err, server.stop()) }()
	if err := server.start(ctx, ""); err != nil {
		return f, err
	}
	conn, err := server.dial(ctx)
	if err != nil {
		return f, err
	}
	defer conn.Close()
	for _, key := range keys {
		if _, err := conn.Do("SET", key, count); err != nil {
			return f, err
		}
	}
	err = f.alternate(selects, latency(func(key string) (any, error) { return redis.Int64(conn.Do("GET", key)) }))
	return f, err
}
