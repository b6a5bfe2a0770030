package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func TestFailedAttemptsAreReported(t *testing.T) {
	w, _ := onTwoWorkers(t, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		fails := []Stmt{DirectPartition(0), Throw("bad record")}
		topologies.Stream("retried").Source("*in", "*v", fails...)
		topologies.Stream("once").SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*v", fails...)
		topologies.Microbatch("batched").Source("*in", "%mb", Invoke("%mb").Out("*v"), Throw("bad record"))
	})
	w.Send(&task.Append{Task: 1, Value: "x", Reply: task.NewFuture()})
	for _, want := range []string{
		"retried *in 1/0, microbatch 0, attempt 1, final false", "retried *in 1/0, microbatch 0, attempt 2, final false",
		"once *in 1/0, microbatch 0, attempt 1, final true",
		"batched  0/0, microbatch 1, attempt 1, final false", "batched  0/0, microbatch 1, attempt 2, final false",
	} {
		w.runUntil("this is reported: "+want, func() bool {
			return slices.ContainsFunc(w.failed, func(f task.FailedAttempt) bool {
				return strings.Contains(f.Why.Text, "bad record") && want == fmt.Sprintf(
					"%s %s %d/%d, microbatch %d, attempt %d, final %v",
					f.Topology, f.Depot, f.Partition, f.Offset, f.Microbatch, f.Attempt, f.Final)
			})
		})
	}
}
