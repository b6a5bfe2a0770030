package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

const (
	drillModule  = local.DrillModule
	drillTasks   = 4
	drillTimeout = 2 * time.Minute
)

// The faults that a drill (a troubleshooting practice run) can inject. The exercise "diagnose" uses the same names.
const (
	poisonRecord     = "poison record"
	hotPartition     = "hot partition"
	pausedNode       = "paused node"
	networkPartition = "network partition"
)

// drillSeed determines which fault a drill injects, and where.
type drillSeed uint32

func (s drillSeed) cause() string {
	return []string{poisonRecord, hotPartition, pausedNode, networkPartition}[s%4]
}

// targetIndex picks which of n candidates, such as nodes, gets the fault. The result is from 0 to n-1.
func (s drillSeed) targetIndex(n int) int { return int(s/4) % n }

func newClusterDrill(f *flags) *cobra.Command {
	var seed drillSeed
	cmd := &cobra.Command{
		Use: "drill", Short: "Inject a secret fault for you to diagnose", Args: cobra.NoArgs,
		Long: `Inject a secret fault into the local cluster: a poison record, a hot partition,
a paused node or a network partition. The exercise "diagnose" checks your
diagnosis and your repair.

The command first starts, resumes and reconnects all nodes, and adds nodes if
there are fewer than three. It then launches the module DrillOrders, deleting
any module of that name. Other modules keep their data, but a fault of a node
affects them too.`,
		Example: "  ramaworkshop cluster drill\n  ramaworkshop cluster drill --seed 7",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := f.open(cmd); err != nil {
				return err
			}
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			previous, _ := c.Drill() // ignore an unreadable drill file, because it will be overwritten
			for chosen := cmd.Flags().Changed("seed"); !chosen; chosen = seed.cause() != previous.Cause {
				seed = drillSeed(rand.Uint32())
			}
			w := cmd.OutOrStdout()
			fmt.Fprintf(w, "Launching %s and injecting a fault...\n", drillModule)
			ctx, cancel := context.WithTimeout(cmd.Context(), drillTimeout)
			defer cancel()
			nodes, started, err := restoreNodes(ctx, c)
			if err == nil {
				err = f.warnMissingSecrets(cmd, c, started)
			}
			if err != nil {
				return err
			}
			if err := (drill{c, seed}).run(ctx); err != nil {
				return fmt.Errorf("the drill did not start: %w\nCheck \"ramaworkshop nodes%s\", and repeat the command", err,
					f.dirFlag())
			}
			t := newTable(w, "NAME", "ADDRESS", "WEB UI")
			for _, n := range nodes {
				t.row(n.Name, n.RPC, "http://"+n.HTTP)
			}
			if err := t.Flush(); err != nil {
				return err
			}
			_, err = fmt.Fprintf(w, "The cluster now has one fault. Start with:\n  ramaworkshop status %s%s\n", drillModule,
				f.dirFlag())
			return err
		},
	}
	cmd.Flags().Uint32Var((*uint32)(&seed), "seed", 0, "the same seed gives the same fault (default: a new, random fault)")
	return cmd
}

// restoreNodes resumes paused nodes, heals network partitions and starts stopped nodes. It returns all nodes, and the
// names of the nodes that it started.
func restoreNodes(ctx context.Context, c *local.Cluster) (nodes []*local.Node, started []string, err error) {
	nodes, err = c.Nodes()
	for _, n := range nodes {
		if n.Paused {
			err = errors.Join(err, c.Resume(ctx, n.Name))
		}
		if n.Cut {
			err = errors.Join(err, c.Heal(ctx, n.Name))
		}
	}
	if err != nil {
		return nil, nil, err
	}
	return c.Up(ctx, max(3, len(nodes)))
}

// drill sets up a troubleshooting exercise. It starts with all nodes running, and injects one fault for the learner to
// diagnose.
type drill struct {
	*local.Cluster
	seed drillSeed
}

// run launches the module, injects the fault and waits for the symptoms. It then saves the correct diagnosis, so that
// the grader can check the learner's answer.
func (d drill) run(ctx context.Context) error {
	if err := d.SetDrill(local.Drill{At: time.Now()}); err != nil {
		return err
	}
	if err := d.await(ctx, "all nodes to be alive", func(c *client.Opened) bool {
		nodes, err := c.Node().Nodes(ctx)
		return err == nil && !status.Nodes(nodes).NoLeader() &&
			!slices.ContainsFunc(nodes, func(n api.Node) bool { return n.State == api.NodeFailed })
	}); err != nil {
		return err
	}
	address, err := d.Address()
	if err != nil {
		return err
	}
	c, err := client.Open(ctx, address, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Destroy(ctx, drillModule); err != nil && !errors.Is(err, engine.ErrModuleNotFound) {
		return err
	}
	source := &bundle.Source{Files: []bundle.File{{Name: "main.go", Text: string(exercises.All().Find("diagnose").Start)}}}
	m, err := (&deploy.Cluster{Opened: c, Stdout: io.Discard}).Launch(ctx, source, "",
		deploy.Launched{Tasks: drillTasks, Threads: 2, Workers: 1, Replication: 3})
	if err != nil {
		return err
	}
	if err := d.awaitStatus(ctx, "all replicas to start", func(s status.Module) bool {
		return s.Condition == status.Condition(meta.Running)
	}); err != nil {
		return err
	}
	busiest, err := d.sendOrders(ctx, address)
	if err != nil {
		return err
	}
	where, err := d.inject(ctx, m.Now().Nodes(), busiest)
	if err != nil {
		return err
	}
	return d.SetDrill(local.Drill{Cause: d.seed.cause(), Where: where, At: time.Now()})
}

// sendOrders appends sample orders to the drill's module, and returns the task that received the most orders. Depending
// on the drill, the orders also create a hot partition or include a poison record.
func (d drill) sendOrders(ctx context.Context, address string) (busiest int, err error) {
	const orders, stores = 400, 100
	c, err := rama.OpenCluster(ctx, address)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	depot := c.Depot(drillModule, "*orders")
	var appends []*rama.Future
	for n := range orders {
		store, quantity := n%stores, any(1+n%3)
		switch cause := d.seed.cause(); {
		case cause == hotPartition && n%10 != 0:
			store = d.seed.targetIndex(stores)
		case cause == poisonRecord && n == orders-1:
			store, quantity = d.seed.targetIndex(stores), "two"
		}
		appends = append(appends, depot.AppendAsync(ctx, rama.M{
			"id": fmt.Sprint("order-", n), "store": fmt.Sprint("store-", store), "quantity": quantity, "price": 100 + n,
		}, rama.AppendAck))
	}
	for _, a := range appends {
		if _, err := a.Wait(ctx); err != nil {
			return 0, err
		}
	}
	var sizes []int64
	for task := range drillTasks {
		info, err := depot.PartitionInfo(ctx, task)
		if err != nil {
			return 0, err
		}
		sizes = append(sizes, info.End)
	}
	return slices.Index(sizes, slices.Max(sizes)), nil
}

// inject starts the drill's fault, and returns its location: a node's name, or a string such as "task 2".
//
//   - For a node fault, it pauses or disconnects the node, and waits until the status shows the fault.
//   - For a poison record, it only waits for the status. sendOrders has already sent the record.
//   - For a hot partition, it returns immediately. sendOrders has already created the imbalance.
func (d drill) inject(ctx context.Context, nodes []string, busiest int) (where string, err error) {
	const what = "the fault to take effect"
	switch where = nodes[d.seed.targetIndex(len(nodes))]; d.seed.cause() {
	case hotPartition:
		return fmt.Sprint("task ", busiest), nil
	case poisonRecord:
		err = d.awaitStatus(ctx, what, func(s status.Module) bool {
			if len(s.Failing) != 1 || s.Failing[0].Blame != status.BlameRecord || len(s.Problems) == 0 {
				return false
			}
			where = fmt.Sprint("task ", s.Failing[0].Partition)
			return true
		})
		return where, err
	case pausedNode:
		err = d.Pause(ctx, where)
	case networkPartition:
		err = d.Partition(ctx, where)
	}
	if err != nil {
		return "", err
	}
	return where, d.awaitStatus(ctx, what, func(s status.Module) bool {
		lost := func(r status.Replica) bool { return r.Node == where && r.Condition == status.Condition(meta.Lost) }
		return !s.NoLeader && s.Condition == status.UnderReplicated && slices.ContainsFunc(s.Groups[0].Replicas, lost)
	})
}

func (d drill) awaitStatus(ctx context.Context, what string, cond func(status.Module) bool) error {
	return d.await(ctx, what, func(c *client.Opened) bool {
		ctx, cancel := context.WithTimeout(ctx, 2*status.Answers)
		defer cancel()
		s, err := status.Of(ctx, c, drillModule)
		return err == nil && cond(s)
	})
}

// await polls a healthy node until a condition holds.
func (d drill) await(ctx context.Context, what string, cond func(*client.Opened) bool) error {
	address, err := d.Address()
	if err != nil {
		return err
	}
	c, err := client.Open(ctx, address, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	for !cond(c) {
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		case <-time.After(200 * time.Millisecond):
		}
	}
	return nil
}
