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

// target identifies a worker whose leader is hit by a fault, and a workload that uses that worker.
type target struct {
	*load
	worker int
}

// targetsLedBy finds, for each workload, a worker whose leader runs on the given node. The search starts at the
// preferred worker index. Workloads that have no leader on the node are omitted.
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
		return r.crash(ctx, nodes...)
	case oneWay:
		what += map[bool]string{true: ", which cannot receive", false: ", which cannot send"}[s.variant]
		fallthrough
	case "pause", "partition", "depose":
		r.logf("%s %s", s.fault, what)
		return r.silence(ctx, s, node)
	}

	// For the remaining faults, log only the current leaders here. Each of these faults logs its own actions.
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
		return r.overlap(ctx, s, node)
	case overlapUpdate, overlapScale, overlapBackup:
		return r.disrupt(ctx, s, node, r.operation(s, strings.TrimPrefix(s.fault, overlap+"-"), module))
	}
	if err := r.operate(ctx, r.operation(s, s.fault, module)); err != nil {
		return err
	}
	return r.restoreLayout(ctx, module)
}

// awaitFailover retries an append to each target's worker until the append is acknowledged. It returns the acknowledged
// appends.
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

// maxStarts limits how often the "kill" fault forces the same replica to restart, because the supervisor doubles its
// restart delay each time. Beyond the limit, the fault kills the whole node, which resets the delay.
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
		if s.fault == "kill" { // other faults that begin with a kill do not count toward Options.Kills
			t.pauses = append(t.pauses, acks[i].Return-killed)
		}
		pauses = append(pauses, fmt.Sprintf("%s %.2fs", t.name, (acks[i].Return-killed).Seconds()))
	}
	r.logf("  acknowledged after: %s", strings.Join(pauses, ", "))
	if wholeNode {
		return r.start(ctx, node)
	}
	return nil
}

// workerProcesses asks a node for the process history of its replica of the given worker. It retries until the history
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

// start restarts nodes. A failure to start is reported as a violation, because these nodes have started successfully
// before.
func (r *run) start(ctx context.Context, names ...string) error {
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
	// Wait until the other nodes have noticed that the wiped node is down. It cannot rejoin the cluster while any of
	// them still lists it as alive.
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
			if slices.ContainsFunc(seen, func(n api.Node) bool { return n.Name == node && n.State == "alive" }) {
				return errors.New("it lists the node as alive")
			}
			return err
		}); err != nil {
			return err
		}
	}
	return r.start(ctx, node)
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
		if err := r.start(ctx, node); err != nil {
			return err
		}
		if err := r.awaitHealthy(ctx); err != nil {
			return err
		}
	}
	return nil
}

const (
	// quietTime is how long to wait for microbatches to finish after the clients have stopped.
	quietTime = 500 * time.Millisecond
	// staleWindow is how long a deposed leader gets to answer a read.
	staleWindow = time.Second
)

// silence tests for stale reads. It pauses or partitions a node, so that the leaders on that node are replaced while
// they are still alive. After the new leaders have acknowledged a write, it reads the written key from the old leaders.
//
// The fault "depose" makes a stale read as likely as possible. First, it stops the clients, because a thread that is
// waiting for a commit serves no reads. Then it pauses the node during the election, so that the old leaders' timers do
// not expire. Finally, it resumes the node while the node is still partitioned, so that the old leaders do not learn of
// the new term.
func (r *run) silence(ctx context.Context, s step, node string) error {
	stale, closeStale := pinnedClient(r.state, r.report.injected(), r.cluster.TLS)
	defer closeStale()
	targets := r.targetsLedBy(node, s.worker)
	// Read once before the fault, to open connections to the current leaders. This client is pinned: it keeps using
	// these leaders after they have been replaced.
	for _, t := range targets {
		session{t.load, "pinned", stale}.read(ctx, keyOn(t.worker, t.lastID.Load(), itself))
	}
	partitions, pauses := s.fault != "pause", s.fault == "pause" || s.fault == "depose"
	if s.fault == "depose" {
		r.clientGate.Lock()
		defer r.clientGate.Unlock()
		if err := sleep(ctx, quietTime); err != nil {
			return err
		}
	}
	began := time.Now()
	if partitions {
		if err := r.partition(ctx, node, s.fault != oneWay || s.variant, s.fault != oneWay || !s.variant); err != nil {
			return err
		}
	}
	if pauses {
		if err := r.cluster.Pause(ctx, node); err != nil {
			return err
		}
	}
	acks, err := r.awaitFailover(ctx, targets)
	if err != nil {
		return err
	}
	reading, stopReading := context.WithCancel(ctx)
	var readers sync.WaitGroup
	defer readers.Wait()
	defer stopReading()
	// Close the client to cancel its reads, because a read that is waiting for a connection ignores its context.
	context.AfterFunc(reading, closeStale)
	for i, t := range targets {
		readers.Go(func() { session{t.load, "pinned", stale}.read(reading, acks[i].Key) })
	}
	// Skip the availability check for "depose", because the clients are stopped and the old leaders are resumed soon.
	if s.fault == "depose" {
		err = sleep(ctx, s.linger)
	} else {
		err = r.requireService(ctx, s.fault, began, trueFor(s.linger))
	}
	if err != nil {
		return err
	}
	if pauses {
		if err := r.cluster.Resume(ctx, node); err != nil {
			return err
		}
	}
	defer time.AfterFunc(staleWindow, stopReading).Stop()
	readers.Wait()
	if partitions {
		return r.heal(ctx, node)
	}
	return nil
}

// partition blocks a node's incoming traffic from the other nodes, its outgoing traffic to them, or both. Blocking a
// single direction requires network namespaces. Without them, the partition is simulated by refusing connections in
// both directions.
func (r *run) partition(ctx context.Context, node string, inbound, outbound bool) error {
	if r.network == nil {
		return r.cluster.Partition(ctx, node)
	}
	var errs []error
	for _, other := range nodes {
		if other != node && inbound {
			errs = append(errs, r.network.block(other, node))
		}
		if other != node && outbound {
			errs = append(errs, r.network.block(node, other))
		}
	}
	return errors.Join(errs...)
}

func (r *run) heal(ctx context.Context, node string) error {
	if r.network == nil {
		return r.cluster.Heal(ctx, node)
	}
	return r.network.unblock()
}

// awaitHealthy waits until the cluster is healthy, and stores its state in r.state.
func (r *run) awaitHealthy(ctx context.Context) error {
	return await(ctx, "the cluster to recover", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		return r.checkHealth(ctx)
	})
}

// checkHealth checks that all nodes are conductors, that every worker has a leader, and that all followers have caught
// up.
func (r *run) checkHealth(ctx context.Context) error {
	c := r.clients[0]
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	r.state = seen.State
	for name, m := range r.state.Modules {
		i := m.Now()
		if i == nil || m.State != meta.Running {
			return fmt.Errorf("module %s is %s: %s", name, m.State, m.Reason)
		}
		for n, w := range i.Workers {
			if w.State != meta.Serving {
				return fmt.Errorf("worker %d of %s is %s: %s", n, name, w.State, w.Reason)
			}
			if up, all := i.Voters(n, meta.Serving), len(i.Processes(n)); up != i.Replication || all != i.Replication {
				return fmt.Errorf("worker %d of %s has %d replicas, of which %d are running voters", n, name, all, up)
			}
		}
	}
	members, err := c.Node().Nodes(ctx)
	if err != nil {
		return err
	}
	if len(members) != len(nodes) {
		return fmt.Errorf("the cluster lists %d nodes", len(members))
	}
	for _, n := range members {
		if n.State != "alive" || !n.Voter {
			return fmt.Errorf("%s is %s (voter: %t)", n.Name, n.State, n.Voter)
		}
		if n.Leader {
			r.conductor = n.Name
		}
	}
	replicated := func(m *meta.Module, _ meta.Worker) bool { return m.Now().Replicated() }
	// The conductors' view may be outdated, so also ask each worker's leader about its followers.
	for _, w := range c.Telemetry(ctx, r.state, replicated) {
		if w.Group == nil || len(w.Group.Followers) != len(nodes)-1 ||
			w.Incarnation != r.instance(w.Module).Workers[w.Worker].Incarnation {
			return fmt.Errorf("the leader of worker %d of %s does not report two followers", w.Worker, w.Module)
		}
		for _, f := range w.Group.Followers {
			if !f.Voter || !f.Current {
				return fmt.Errorf("replica %d of worker %d of %s has not caught up", f.ID, w.Worker, w.Module)
			}
		}
	}
	return nil
}
