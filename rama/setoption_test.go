package rama_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const optionTasks = 4

// alwaysFailing returns a module whose depot *in takes the number of a task, on which the record then fails. A record
// of *block occupies task 0 for five seconds.
func alwaysFailing() *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", PartitionBy(func(v any, _ int) int { return int(v.(int64)) }))
		setup.DeclareDepot("*block", Random, Global)
		topologies.Stream("t").Source("*in", "*n", Throw("invalid"))
		topologies.Stream("block").Source("*block", "*n", Call(func() { time.Sleep(5 * time.Second) }))
	})
}

// retriesOfTasks returns the value of topology.max.retries that each task acts on.
func retriesOfTasks(t *testing.T, c *Cluster) (retries []int) {
	for n := range optionTasks {
		_, err := c.Depot("M", "*in").Append(t.Context(), n, AppendAck)
		noError(t, err)
	}
	time.Sleep(10 * time.Minute) // virtual time
	records, err := Engine(c).Failing(t.Context(), "M", "t")
	noError(t, err)
	for _, r := range records {
		retries = append(retries, r.Attempts-1)
	}
	return retries
}

func onFailingModule(t *testing.T, test func(t *testing.T, c *Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		noError(t, c.Launch(t.Context(), alwaysFailing(), Launch{Tasks: optionTasks, Threads: optionTasks}))
		test(t, c)
	})
}

func TestInterruptedSetOptionReachesAllTasks(t *testing.T) {
	onFailingModule(t, func(t *testing.T, c *Cluster) {
		_, err := Engine(c).Append("M", "*block", int64(0), task.NoAck)
		noError(t, err)
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err = Engine(c).SetOption(ctx, "M", "t", "topology.max.retries", int64(2))
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "the option is stored") {
			t.Errorf("got %v", err)
		}
		if err := Engine(c).SetOption(ctx, "M", "t", "topology.max.retries", int64(5)); err == nil {
			t.Error("a call whose context has ended sets an option")
		}
		if got := fmt.Sprint(retriesOfTasks(t, c)); got != "[2 2 2 2]" {
			t.Errorf("the tasks allow %s retries", got)
		}
	})
}

func TestConcurrentSetOptionsAgree(t *testing.T) {
	onFailingModule(t, func(t *testing.T, c *Cluster) {
		var calls sync.WaitGroup
		for n := range 8 {
			target := []string{"", "t"}[n%2]
			calls.Go(func() {
				if err := Engine(c).SetOption(t.Context(), "M", target, "topology.max.retries", int64(n)); err != nil {
					t.Error(err)
				}
			})
		}
		calls.Wait()
		got := retriesOfTasks(t, c)
		if want := fmt.Sprint([]int{got[0], got[0], got[0], got[0]}); fmt.Sprint(got) != want {
			t.Errorf("the tasks allow %v retries", got)
		}
	})
}
