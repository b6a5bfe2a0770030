package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

// factor is both the replication factor and the number of nodes in the replication benchmarks.
const factor = 3

// replicationSize sets the workload of the replication benchmarks. Tests use a small workload.
type replicationSize struct {
	appends        int           // appends per round of the benchmark "replicated"
	clients        int           // clients per system in the benchmark "todo-replicated"
	round          time.Duration // duration of one round of "todo-replicated"
	idle           time.Duration // duration of the benchmark "replica-idle"
	elections      time.Duration // duration of the benchmark "false-elections"
	balanceTimeout time.Duration // how long to wait for the preferred replicas to become leaders
}

var fullSize = replicationSize{
	appends: 40_000, clients: 64, round: loadFor, idle: 30 * time.Second, elections: 10 * time.Minute,
	balanceTimeout: time.Minute,
}

// wordsLayout returns the launch options of the module Words. The number of workers is always three, because that is
// the deploy command's default at replication factor 3.
func wordsLayout(replication int) deploy.Launched {
	return deploy.Launched{Tasks: 8, Threads: 4, Workers: 3, Replication: replication}
}

// withReplicas starts a three-node cluster that runs the module Words at replication factor 3, and passes the cluster
// to the callback.
func (s replicationSize) withReplicas(ctx context.Context, use func(c *nodeCluster) error) (err error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return err
	}
	c := &nodeCluster{}
	defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
	if err := c.start(ctx, dir, node.Config{}, factor); err != nil {
		return err
	}
	if err := c.launch(ctx, wordsSource, "Words", wordsLayout(factor)); err != nil {
		return err
	}
	if _, err := c.awaitReplicas(ctx, "Words", s.balanceTimeout); err != nil {
		return err
	}
	return use(c)
}

// unreplicated is the module name for a second copy of Words. That copy runs at replication factor 1.
const unreplicated = "Unreplicated"

func (c *nodeCluster) launchUnreplicated(ctx context.Context) error {
	return c.launch(ctx, strings.ReplaceAll(wordsSource, "Words", unreplicated), unreplicated, wordsLayout(1))
}

// replicatedAppends compares the append throughput of two copies of one module, at replication factors 3 and 1.
func (s replicationSize) replicatedAppends(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "replicated", Unit: "/s", AtLeast: 0.4,
		What: "appends/s with full ack, two hops, 1,024 in flight, to 3 workers at replication factor 3 on one disk",
		Peer: "the same module, threads and workers at factor 1 on the same three nodes",
	}
	err := s.withReplicas(ctx, func(c *nodeCluster) error {
		if err := c.launchUnreplicated(ctx); err != nil {
			return err
		}
		return f.alternate(
			func() (float64, error) { return flood(ctx, c.client, s.appends) },
			func() (float64, error) { return floodDepot(ctx, c.client.Depot(unreplicated, "*words"), s.appends) })
	})
	return f, err
}

// todoCluster runs todoApp at replication factor 3. It uses one worker, to match the single primary of the PostgreSQL
// baseline. The worker gets only one thread, because the replicas and the clients compete for the same cores.
type todoCluster struct{ nodeCluster }

func (c *todoCluster) start(ctx context.Context, dir string) error {
	if err := c.nodeCluster.start(ctx, dir, node.Config{}, factor); err != nil {
		return err
	}
	layout := deploy.Launched{Tasks: 16, Threads: 1, Workers: 1, Replication: factor}
	if err := c.launch(ctx, todoSource, "todoApp", layout); err != nil {
		return err
	}
	_, err := c.awaitReplicas(ctx, "TodoApp", 0)
	return err
}

func (c *todoCluster) connect(context.Context) (todoConn, error) {
	return &engineConn{depot: c.client.Depot("TodoApp", "*commands")}, nil
}

func (c *todoCluster) stop() error { return c.close() }

// todoReplicated compares the throughput of the to-do app at replication factor 3 with that of replicated PostgreSQL.
// Both systems acknowledge a write when two of its three copies are durable.
func (s replicationSize) todoReplicated(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "todo-replicated", Unit: "/s", AtLeast: 2,
		What: fmt.Sprintf("TodoApp commands/s at replication factor 3 on one disk, %d clients in a closed loop", s.clients),
		Peer: fmt.Sprintf("PostgreSQL with two streaming standbys and quorum commit, %d connections", s.clients),
	}
	ours := &todoSetup{name: "ours", system: &todoCluster{}, clients: s.clients, flight: 1}
	systems := []*todoSetup{ours}
	var quorum *postgresQuorum
	pg := withPostgres(&f, s.clients, 1)
	if pg != nil {
		quorum = newPostgresQuorum(pg.system.(*postgres))
		pg.system, systems = quorum, append(systems, pg)
	}
	for _, system := range systems {
		system.lasts = s.round
		defer func() { err = errors.Join(err, system.end()) }()
		if err := system.begin(ctx, false); err != nil {
			return f, fmt.Errorf("%s: %w", system.name, err)
		}
	}
	if err := rotate(ctx, systems); err != nil {
		return f, err
	}
	f.Value = ours.loads.rate()
	f.note("%s", ours.loads.latencies())
	if pg != nil {
		if err := quorum.verify(ctx); err != nil {
			return f, fmt.Errorf("%s: %w", pg.name, err)
		}
		f.PeerValue, f.Ratio = pg.loads.rate(), ours.loads.ratio(pg.loads)
		f.note("%s: %s", pg.name, pg.loads.latencies())
	}
	return f, nil
}
