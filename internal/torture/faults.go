package torture

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Faults lists the names of all faults that a torture run can inject.
var Faults = []string{
	"kill", "pause", "partition", "depose", "wipe", "restart", replay, oneWay, killAll, cutLink, hangDisk, slowDisk,
	flipLog, shortenLog, deleteLog, flipTable, update, scale, factor, backUp, overlap, overlapUpdate,
	overlapScale, overlapBackup, failUpdate,
}

const (
	replay, oneWay, killAll, cutLink = "replay", "one-way", "kill-all", "cut-link"
	hangDisk, slowDisk               = "hang-disk", "slow-disk"

	flipLog, shortenLog, deleteLog, flipTable = "flip-log", "shorten-log", "delete-log", "flip-table"

	update, scale, factor, backUp = "update", "scale", "factor", "backup"
	failUpdate                    = "fail-update"

	overlap, overlapUpdate      = "overlap", "overlap-update"
	overlapScale, overlapBackup = "overlap-scale", "overlap-backup"
)

// A target is a worker that a fault affects, together with a workload that uses the worker.
type target struct {
	*load
	worker int
}

// targetsLedBy returns workers whose Raft leader runs on node, at most one per workload. The preferred worker is tried
// first.
func (r *run) targetsLedBy(node string, preferred int) (targets []target) {
	for _, l := range r.loads {
		for n := range layout.Workers {
			if worker := (preferred + n) % layout.Workers; r.instance(l.module).Workers[worker].Node == node {
				targets = append(targets, target{l, worker})
				break
			}
		}
	}
	return targets
}

func (r *run) instance(module string) *meta.Instance { return r.state.Modules[module].Now() }

// inject injects the fault of a step, and then undoes it. On entry, r.state must describe a healthy cluster.
func (r *run) inject(ctx context.Context, s step) error {
	if s.fault == replay {
		s.workload = slices.Index(r.Workloads, "set")
	}
	module := r.loads[s.workload].module
	node := r.instance(module).Workers[s.worker].Node
	what := fmt.Sprintf("%s, the leader of worker %d of %s", node, s.worker, module)
	switch s.fault {
	case "kill":
		return r.kill(ctx, s, node, what)
	case replay:
		return r.replay(ctx, s, node, what)
	case "wipe":
		r.logf("wipe %s", what)
		return r.wipe(ctx, node, r.targetsLedBy(node, s.worker))
	case "restart":
		return r.rollingRestart(ctx, slices.Index(nodes, node))
	case killAll:
		r.logf("kill all nodes")
		return r.killAndRestart(ctx, nodes...)
	case oneWay:
		what += map[bool]string{true: ", which cannot receive", false: ", which cannot send"}[s.variant]
		fallthrough
	case "pause", "partition", "depose":
		r.logf("%s %s", s.fault, what)
		return r.provokeStaleReads(ctx, s, node)
	}

	// Log the current leaders. The faults below log their own actions.
	r.logf("%s (%s leads worker %d of %s, and %s leads the conductors)", s.fault, node, s.worker, module, r.conductor)
	switch s.fault {
	case cutLink, hangDisk, slowDisk:
		return r.impairOne(ctx, s, node)
	case flipLog, shortenLog, deleteLog:
		return r.damageLog(ctx, s, node)
	case flipTable:
		return r.damageTable(ctx, s, node)
	case factor:
		return r.injectUnreplicated(ctx, s, module)
	case overlap:
		return r.impairTwo(ctx, s, node)
	case overlapUpdate, overlapScale, overlapBackup:
		return r.disruptOperation(ctx, s, node, r.newOperation(s, strings.TrimPrefix(s.fault, overlap+"-"), module))
	}
	if err := r.runOperation(ctx, r.newOperation(s, s.fault, module)); err != nil {
		return err
	}
	return r.restoreLayout(ctx, module)
}

// awaitFailover waits until the target workers accept appends again. It keeps appending to each worker until one append
// succeeds, and returns the successful appends.
func (r *run) awaitFailover(ctx context.Context, targets []target) ([]op, error) {
	ops, errs := make([]op, len(targets)), make([]error, len(targets))
	var probes sync.WaitGroup
	for i, t := range targets {
		probes.Go(func() {
			what := fmt.Sprintf("worker %d of %s to acknowledge an append of workload %s", t.worker, t.module, t.name)
			errs[i] = await(ctx, what, func(ctx context.Context) error {
				if ops[i] = (session{t.load, probeClient, r.clients[0].Router}).writeTo(ctx, t.worker); ops[i].Error != "" {
					return errors.New(ops[i].Error)
				}
				return nil
			})
		})
	}
	probes.Wait()
	for _, err := range errs {
		if err != nil {
			return nil, err
		}
	}
	return ops, nil
}

// maxStarts is how often a replica may be started before the "kill" fault switches from killing its process to killing
// its node. Killing the node resets the restart delay, which otherwise doubles with each kill.
const maxStarts = 4

// kill kills a leader's process or its node, and measures the time until the next acknowledged append.
func (r *run) kill(ctx context.Context, s step, node, what string) error {
	module := r.loads[s.workload].module
	process, err := r.workerProcesses(ctx, node, module, s.worker)
	if err != nil {
		return err
	}
	targets, wholeNode := r.targetsLedBy(node, s.worker), s.variant || process.Starts > maxStarts
	killed := time.Since(r.began)
	if wholeNode {
		r.logf("kill %s", what)
		err = r.cluster.Kill(ctx, node)
	} else {
		r.logf("kill the process on %s", what)
		targets = slices.DeleteFunc(targets, func(t target) bool { return t.module != module })
		err = r.cluster.KillWorker(ctx, node, process.Processes[len(process.Processes)-1].PID)
	}
	if err != nil {
		return err
	}
	acks, err := r.awaitFailover(ctx, targets)
	if err != nil {
		return err
	}
	var pauses []string
	for i, t := range targets {
		// Each entry in failoverTimes counts toward Options.Kills, so record only "kill" faults.
		if s.fault == "kill" {
			t.failoverTimes = append(t.failoverTimes, acks[i].Return-killed)
		}
		pauses = append(pauses, fmt.Sprintf("%s %.2fs", t.name, (acks[i].Return-killed).Seconds()))
	}
	r.logf("  acknowledged after: %s", strings.Join(pauses, ", "))
	if wholeNode {
		return r.startNodes(ctx, node)
	}
	return nil
}

// workerProcesses asks a node for the process history of the given worker. The request is repeated until the history
// lists at least one process.
func (r *run) workerProcesses(ctx context.Context, node, module string, worker int) (*api.Worker, error) {
	all, err := r.cluster.Nodes()
	if err != nil {
		return nil, err
	}
	c, err := api.Dial(all[slices.Index(nodes, node)].RPC, r.cluster.TLS)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var w *api.Worker
	err = await(ctx, node+" to list its processes", func(ctx context.Context) (err error) {
		w, err = c.Worker(ctx, api.WorkerQuery{Module: module, Instance: r.instance(module).Number, Worker: worker})
		if err == nil && len(w.Processes) == 0 {
			return fmt.Errorf("it has no process for worker %d of %s", worker, module)
		}
		return err
	})
	return w, err
}

// startNodes restarts nodes. A failure to start is reported as a violation, because these nodes have started
// successfully before.
func (r *run) startNodes(ctx context.Context, names ...string) error {
	for _, node := range names {
		if err := r.cluster.Start(ctx, node); ctx.Err() != nil {
			return context.Cause(ctx)
		} else if err != nil {
			return violation("hang", "%v", err)
		}
	}
	return nil
}

// wipe kills a node and restarts it without its data.
func (r *run) wipe(ctx context.Context, node string, targets []target) error {
	if err := r.cluster.Kill(ctx, node); err != nil {
		return err
	}
	if err := r.cluster.Wipe(ctx, node); err != nil {
		return err
	}
	if _, err := r.awaitFailover(ctx, targets); err != nil {
		return err
	}
	// Wait until all other nodes have noticed that the wiped node is down. Until then, the wiped node cannot rejoin the
	// cluster.
	all, err := r.cluster.Nodes()
	if err != nil {
		return err
	}
	for _, other := range all {
		if other.Name == node {
			continue
		}
		c, err := api.Dial(other.RPC, r.cluster.TLS)
		if err != nil {
			return err
		}
		defer c.Close()
		if err := await(ctx, other.Name+" to detect the failure of "+node, func(ctx context.Context) error {
			seen, err := c.Nodes(ctx)
			if slices.ContainsFunc(seen, func(n api.Node) bool { return n.Name == node && n.State == api.NodeAlive }) {
				return errors.New("it lists the node as alive")
			}
			return err
		}); err != nil {
			return err
		}
	}
	return r.startNodes(ctx, node)
}

// rollingRestart shuts down and restarts each node in turn.
func (r *run) rollingRestart(ctx context.Context, first int) error {
	for n := range nodes {
		node := nodes[(first+n)%len(nodes)]
		r.logf("restart %s", node)
		if err := r.cluster.Terminate(ctx, node); ctx.Err() != nil {
			return context.Cause(ctx)
		} else if err != nil {
			return violation("hang", "%v", err)
		}
		if _, err := r.awaitFailover(ctx, r.targetsLedBy(node, 0)); err != nil {
			return err
		}
		if err := r.startNodes(ctx, node); err != nil {
			return err
		}
		if err := r.awaitHealthy(ctx); err != nil {
			return err
		}
	}
	return nil
}
