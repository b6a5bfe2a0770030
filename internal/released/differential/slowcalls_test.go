//go:build unix && medium

package differential

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

// slowCallProbe is a program whose topology calls a module that is busy. Its parameters are the seconds for which the
// module is busy, the statements that select the module, and the call.
const slowCallProbe = `package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var (
	once sync.Once
	busy = make(chan bool)
	Back = module("Back", func() {})
	size = Launch{Tasks: 2, Threads: 2}
)

func work() { once.Do(func() { close(busy); time.Sleep(%d * time.Second) }) }

func module(name string, call func()) *ModuleDef {
	return Module(name, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*front", PartitionBy(func(v any, n int) int { return 0 }))
		setup.DeclareDepot("*back", PartitionBy(func(v any, n int) int { return 1 }))
		topologies.Stream("front").Source("*front", "*v", Call(call))
		topologies.Stream("back").Source("*back", "*v", Call(work))
	})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func Main(context.Context) error {
	ctx, c, result := context.Background(), NewCluster(), make(chan error, 100)
	target, name := c, "Back"
	%s
	back := target.Depot(name, "*back")
	go func() {
		<-busy
		back.PartitionInfo(ctx, 1) // an unrelated request waits for the busy thread
	}()
	forward := func() error {
		if _, err := back.Append(ctx, "payment"); err != nil {
			return err
		}
		info, err := back.PartitionInfo(ctx, 1)
		fmt.Println("records:", info.End)
		return err
	}
	closeTarget := func() error {
		go back.Append(ctx, "payment")
		<-busy
		return target.Close()
	}
	call := map[string]func() error{"append": forward, "close": closeTarget}[%q]
	must(c.Launch(ctx, module("Front", func() {
		go c.Depot("Front", "*front").PartitionInfo(ctx, 0) // an unrelated request waits for this thread
		result <- call()
	}), size))
	go c.Depot("Front", "*front").Append(ctx, "order")
	return <-result
}
`

// slowCallProbes returns programs in which a topology waits for a call that does not need its thread.
func slowCallProbes() family {
	const (
		launch       = "must(target.Launch(ctx, Back, size))"
		otherCluster = "target = NewCluster(); " + launch
	)
	probes := map[string]string{}
	for _, seconds := range []int{1, 24} { // a call must not time out, even after 20 seconds
		for name, p := range map[string]struct{ target, call string }{
			"thread":  {`name = "Front"`, "append"},
			"module":  {launch, "append"},
			"cluster": {otherCluster, "append"},
			"close":   {otherCluster, "close"},
		} {
			probes[fmt.Sprint(name, seconds)] = fmt.Sprintf(slowCallProbe, seconds, p.target, p.call)
		}
	}
	probes["remote"] = fmt.Sprintf(slowCallProbe, 24, `target, err := OpenCluster(ctx, ""); must(err)`, "append")
	return family{"slow-calls", probes, func(t *testing.T, v *version) results {
		node, all := startNode(t, v), results{}
		defer node.stop()
		source := func(id string) string { return writeFiles(t, map[string]string{"main.go": probes[id]}) + "/main.go" }
		mustRun(t, node.cli("deploy", "--action", "launch", "--source", source("remote"), "--tasks", "2"))
		var mu sync.Mutex
		var running sync.WaitGroup
		for id := range probes {
			cmd := node.cli("run", source(id), "--timeout", timeLimit.String())
			running.Go(func() {
				stdout, _, err := output(cmd)
				mu.Lock()
				defer mu.Unlock()
				if err != nil {
					all[id] = result{Err: err.Error() + stdout}
				} else {
					all.set(id, "stored once", fmt.Sprint(strings.Contains(stdout, "records: 1\n")))
				}
			})
		}
		running.Wait()
		return all
	}}
}
