package workshop

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// FailingRecords describes the records that are failing on a workshop folder's cluster. It returns nil if the cluster
// does not respond, which the graders report.
func FailingRecords(ctx context.Context, dir string) []exercises.Failing {
	ctx, cancel := context.WithTimeout(ctx, 2*status.Answers)
	defer cancel()
	cluster, err := local.At(dir)
	if err != nil {
		return nil
	}
	address, err := cluster.Address()
	if err != nil {
		return nil
	}
	c, err := client.Open(ctx, address, nil)
	if err != nil {
		return nil
	}
	defer c.Close()
	seen, err := c.Node().StateNow(ctx, api.StateQuery{})
	if err != nil {
		return nil
	}
	return failingRecords(ctx, c, seen.State)
}

// failingRecords omits the module of a drill, whose fault the learner is meant to find.
func failingRecords(ctx context.Context, c *client.Opened, state *meta.State) (all []exercises.Failing) {
	for _, name := range slices.Sorted(maps.Keys(state.Modules)) {
		if m := state.Modules[name]; name != local.DrillModule && status.Checkable(m) {
			h := status.HealthOf(ctx, c, m)
			if f, ok := describeFailing(m, &h); ok {
				all = append(all, f)
			}
		}
	}
	return all
}

// describeFailing leaves out attempts and ages, so that a verdict does not change with every retry.
func describeFailing(m *meta.Module, h *status.Health) (f exercises.Failing, ok bool) {
	if records := lists.Filter(h.Failing, status.Failing.Skippable); len(records) > 0 && h.OtherCause() == "" {
		subject := "A record is failing in " + m.Name + ":"
		if len(records) > 1 {
			subject = fmt.Sprintf("%d records are failing in %s. The first error is:", len(records), m.Name)
		}
		return exercises.Failing{
			Text: subject + " " + records[0].Reason(),
			Advice: "If your code is at fault, deploy a fix. If the record is a mistake, skip it, which discards its " +
				"remaining effects:",
			Command: lists.Join(records[0].SkipCommand(m.Name), " ", cliargs.Quote),
		}, true
	}
	for _, p := range h.Evidence(m, false).Problems(m, h) {
		if p.Kind == status.RecordsFailing || p.Kind == status.MicrobatchFailing {
			return exercises.Failing{
				Text:    "Topology " + p.Topology + " of " + m.Name + " keeps failing.",
				Advice:  "To see the error and its remedies, run:",
				Command: "ramaworkshop status " + cliargs.Quote(m.Name),
			}, true
		}
	}
	return f, false
}
