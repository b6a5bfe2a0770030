package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// All probes of one outage run at once, each with its own client. The driver prints "ready" when they are connected,
// and reads a line when the outage has begun. It prints "called" when the outage may end, and reads a line when it has.
var (
	connected, called sync.WaitGroup
	begun, ended      = make(chan bool), make(chan bool)
)

func runCalls(ctx context.Context, outage string) {
	var done sync.WaitGroup
	for id, f := range calls {
		if strings.HasPrefix(id, outage) {
			connected.Add(1)
			called.Add(1)
			done.Go(func() { (&probe{ctx: ctx, id: id}).try(f) })
		}
	}
	input := bufio.NewScanner(os.Stdin)
	connected.Wait()
	fmt.Println("ready")
	input.Scan()
	close(begun)
	returned := make(chan bool)
	go func() {
		called.Wait()
		close(returned)
	}()
	select {
	case <-returned:
	case <-time.After(5 * time.Second): // some calls block until the outage ends
	}
	fmt.Println("called")
	input.Scan()
	close(ended)
	done.Wait()
}

type client struct {
	p     *probe
	c     *Cluster
	depot *Depot
	// letEnd reports that the outage may end.
	letEnd func()
}

// open connects, and waits for the outage. A client that is not warm has not yet looked up the module.
func (p *probe) open(warm bool) *client {
	c, err := OpenCluster(p.ctx, "")
	if err == nil && warm {
		_, err = c.Depot("Log", "*entries").Append(p.ctx, M{"key": p.id, "value": "warm"})
	}
	connected.Done()
	check(err)
	<-begun
	return &client{p, c, c.Depot("Log", "*entries"), sync.OnceFunc(called.Done)}
}

func (c *client) close() {
	c.letEnd()
	c.c.Close()
}

// within calls f with a context that ends when f returns, or after the timeout if that is not 0.
func (c *client) within(timeout time.Duration, f func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(c.p.ctx)
	defer cancel()
	if timeout > 0 {
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	f(ctx)
}

// appendAsync sends records from requests that end at once, and reports those that are stored. It waits for them
// "never", "during" the outage or "after" it.
func (c *client) appendAsync(records int, level Option, wait string, request func(f func(ctx context.Context))) {
	var futures []*Future
	for i := range records {
		request(func(ctx context.Context) {
			futures = append(futures, c.depot.AppendAsync(ctx, M{"key": c.p.id, "value": i}, level))
		})
	}
	c.letEnd()
	if wait != "during" {
		<-ended
	}
	for i := 0; i < records && wait != "never"; i++ {
		_, err := futures[i].Wait(c.p.ctx)
		check(err)
	}
	c.p.show("stored", c.stored())
}

// stored returns the numbers among the values of the probe's records, in order.
func (c *client) stored() (values []any) {
	<-ended
	_, err := c.depot.AppendAtLeastOnce(c.p.ctx, M{"key": c.p.id, "value": "last"})
	check(err)
	for partition := range 2 {
		info, err := c.depot.PartitionInfo(c.p.ctx, partition)
		check(err)
		records, err := c.depot.Read(c.p.ctx, partition, 0, info.End)
		check(err)
		for _, r := range records {
			entry := r.(map[any]any)
			if _, isNumber := entry["value"].(int64); isNumber && entry["key"] == c.p.id {
				values = append(values, entry["value"])
			}
		}
	}
	return values
}

// call makes a blocking call.
func (c *client) call(ctx context.Context, method string) (v any, err error) {
	entry := M{"key": c.p.id, "value": 1}
	switch method {
	case "Append":
		return c.depot.Append(ctx, entry, AppendAck)
	case "AppendAtLeastOnce":
		return c.depot.AppendAtLeastOnce(ctx, entry, AppendAck)
	case "Wait":
		return c.depot.AppendAsync(ctx, entry, AppendAck).Wait(ctx)
	case "SelectOne":
		return c.c.PState("Log", "$$latest").SelectOne(ctx, Key(c.p.id))
	case "Invoke":
		return c.c.Query("Log", "echo").Invoke(ctx, c.p.id)
	case "Read":
		return c.depot.Read(ctx, 0, 0, 0)
	}
	return c.depot.Info(ctx)
}

// patient makes a call that outlasts the outage.
func (c *client) patient(method string) {
	time.AfterFunc(100*time.Millisecond, c.letEnd)
	v, err := c.call(c.p.ctx, method)
	check(err)
	c.p.show("result", v)
	c.p.show("stored", c.stored())
}

// impatient makes a call whose context ends during the outage. The probe counts as a success only if the call ends with
// its context. It then reports whether the error told the truth about the record.
func (c *client) impatient(method string, timeout time.Duration) {
	var err error
	c.within(timeout, func(ctx context.Context) { _, err = c.call(ctx, method) })
	c.letEnd()
	if !errors.Is(err, context.DeadlineExceeded) {
		panic(fmt.Sprint("the call did not end with its context: ", err))
	}
	isStored, known := c.depot.Stored(err)
	if copies := len(c.stored()); known && isStored != (copies > 0) {
		panic(fmt.Sprint(copies, " copies are stored after the error: ", err))
	}
	c.p.show("ended", true)
}

var calls probes
