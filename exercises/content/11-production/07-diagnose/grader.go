//go:build exercise

package main

import (
	"context"
	"fmt"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	drilled    = "DrillOrders"
	startDrill = "\n  ramaworkshop cluster drill"
	seeStatus  = "\n  ramaworkshop status DrillOrders"
)

func Grade(t *grade.T) {
	p := inspect(t)
	drill, err := p.Drill()
	if !p.check("a drill is in progress", func() (code, why string) {
		changes := p.Changes(drilled)
		switch {
		case err != nil:
			return "no-drill", err.Error()
		case drill.Cause == "":
			return "no-drill", "No fault has been injected yet. Run this command, and wait for it to finish:" + startDrill
		case p.Module(drilled) == nil || len(changes) == 0 || changes[0].At.After(drill.At):
			return "orders-lost", "DrillOrders has been destroyed, which deleted its orders. Repair the running module " +
				"instead. To start again, run:" + startDrill
		}
		return "", ""
	}) || !p.diagnosed(drill) || !p.complete(drilled) { // in this order, to avoid giving away the diagnosis
		return
	}
	if hot := drill.Cause == "hot partition"; hot || p.SourceChanged(drilled) {
		if c := t.Cluster(); !p.billsOrders(c) || hot && !p.spreadsOrders(c) || !p.runsFile() {
			return
		}
	}
	p.check("the module has its totals and no backlog", p.billed)
}

// diagnosed() checks whether the learner has identified the fault that the drill injected. If the guess is wrong, the
// learner is told what symptom that guess would have produced, but is never told the answer.
func (p production) diagnosed(drill grade.Drill) bool {
	const ask = ` "ramaworkshop nodes --cluster ADDRESS"`
	symptoms := map[string]string{
		"poison record":     `"ramaworkshop status DrillOrders" would list a record that fails on every attempt.`,
		"hot partition":     "One partition of *orders would have most of the records.",
		"paused node":       "A node would be listed as failed, and" + ask + " with its address would time out.",
		"network partition": "A node would be listed as failed, but would still answer" + ask + ".",
	}
	return p.check("you found the cause", func() (code, why string) {
		switch {
		case symptoms[Cause] == "":
			return "unanswered", "Investigate the cluster, and set Cause to one of the four causes in your file, without " +
				"quotes. Start with:" + seeStatus
		case Cause != drill.Cause:
			return "other-cause", fmt.Sprintf("The injected fault is not a %s. %s", Cause, symptoms[Cause])
		}
		return "", ""
	}) && p.check("you located the fault", func() (code, why string) {
		normal := strings.NewReplacer(" ", "", "task", "", "partition", "")
		if normal.Replace(strings.ToLower(Where)) == normal.Replace(drill.Where) {
			return "", ""
		}
		advice := `Set Where to the affected node, in the form "nodeN".`
		if strings.HasPrefix(drill.Where, "task") {
			advice = `Set Where to the task that has the affected partition of *orders, in the form "task N".`
		}
		if Where == "" {
			return "unanswered", "The cause is right. " + advice
		}
		return "other-place", fmt.Sprintf("The cause is right, but the fault is not on %q. %s", Where, advice)
	})
}

// sampleOrders is the number of orders that billsOrders simulates.
const sampleOrders = 64

// billsOrders sends orders from a single shop to the learner's module in the simulator. It checks that each order's
// total is its quantity times its price.
func (p production) billsOrders(c *Cluster) bool {
	const name = "the module in your file bills valid orders"
	ctx := p.t.Context()
	p.t.NoError(name, c.Launch(ctx, DrillOrders, Launch{Tasks: 4}))
	return p.check(name, func() (code, why string) {
		for n := range sampleOrders {
			id := fmt.Sprint("order-", n)
			_, err := c.Depot(drilled, "*orders").Append(ctx, M{"id": id, "store": "store-1", "quantity": 2, "price": 100 + n})
			p.t.NoError(name, err)
			got, err := c.PState(drilled, "$$totals").SelectOne(ctx, Key(id))
			p.t.NoError(name, err)
			if !Equal(got, 2*(100+n)) {
				return "totals-wrong", fmt.Sprintf("For %s, with quantity 2 and price %d, a client reads the total %v. "+
					"$$totals must have the product, on the task that the order's ID hashes to.", id, 100+n, Value(got))
			}
		}
		return "", ""
	})
}

// spreadsOrders checks that the simulated orders are spread across the tasks. It fails if the depot's partitioner, or a
// partitioner in the topology, sends more than half of them to one task.
func (p production) spreadsOrders(c *Cluster) bool {
	return p.check("new orders are spread across the tasks", func() (code, why string) {
		const text = "The grader sent %d orders from one store to the module in your file, and %s sent most of them to " +
			"one task. Partition by a field that has many different values."
		for task := range 4 {
			info, err := c.Depot(drilled, "*orders").PartitionInfo(p.t.Context(), task)
			// Ignore errors, because a global depot has no partitions 1 to 3.
			if err == nil && info.End > sampleOrders/2 {
				return "still-hot", fmt.Sprintf(text, sampleOrders, "the depot's partitioner")
			}
		}
		arrivals := map[string]int{}
		for _, hop := range p.t.Hops() {
			route := fmt.Sprint(hop.At, " ", hop.To)
			if arrivals[route]++; arrivals[route] > sampleOrders/2 {
				return "still-hot", fmt.Sprintf(text, sampleOrders, hop.Why)
			}
		}
		return "", ""
	})
}

func (p production) runsFile() bool {
	const name = "the cluster runs the module in your file"
	same, err := p.RunsSource(drilled, "11-production/diagnose")
	p.t.NoError(name, err)
	return p.check(name, func() (code, why string) {
		if !same {
			return "deploy-again", "Saving a file does not change a running module. Run:\n" +
				"  ramaworkshop deploy --action update --source 11-production/diagnose"
		}
		return "", ""
	})
}

// billed checks that the deployed module has processed all orders and still has its old totals. If not, it returns a
// finding code and an explanation.
func (p production) billed() (code, why string) {
	ctx, cancel := context.WithTimeout(p.t.Context(), readLimit)
	defer cancel()
	total, err := p.Cluster.PState(drilled, "$$totals").SelectOne(ctx, Key("order-0"))
	backlog := int64(0)
	if err == nil {
		backlog, err = p.Backlog(drilled)
	}
	switch {
	case err != nil:
		return "unreadable", fmt.Sprintf("The grader could not read DrillOrders: %v\nTo see why, run:%s", err, seeStatus)
	case backlog > 0:
		return "still-failing", fmt.Sprintf("DrillOrders still has a backlog of %d. To see the records that are failing, "+
			"run:%s", backlog, seeStatus)
	case total == nil:
		return "orders-lost", "$$totals no longer has the total of order-0. To start again, run:" + startDrill
	}
	return "", ""
}
