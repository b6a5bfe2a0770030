package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// nodeCluster is a cluster whose nodes run in this process. Its workers are child processes.
type nodeCluster struct {
	nodes  []*node.Node
	admin  *client.Opened
	client *rama.Cluster
}

func nodeName(index int) string { return fmt.Sprint("bench", index+1) }

// start starts the given number of nodes, and waits until they have formed a cluster. The nodes store their data in
// dir. The caller must call c.close even if start fails.
func (c *nodeCluster) start(ctx context.Context, dir string, cfg node.Config, count int) error {
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	cfg.Worker, cfg.Expect = []string{exe, WorkerArg}, count
	for i := range count {
		cfg.Name, cfg.Data = nodeName(i), filepath.Join(dir, nodeName(i))
		n, err := node.Open(cfg)
		if err != nil {
			return err
		}
		c.nodes, cfg.Join = append(c.nodes, n), append(cfg.Join, n.Gossip())
	}
	err = poll(ctx, "the nodes to form a cluster", func() (bool, error) {
		for _, n := range c.nodes {
			seen, err := n.Nodes(ctx, &api.NodesQuery{})
			ready := slices.DeleteFunc(seen, func(n api.Node) bool { return n.State != api.NodeAlive || !n.Voter })
			if err != nil || len(ready) < count {
				return false, err
			}
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	if c.admin, err = client.Open(ctx, c.nodes[0].Address(), nil); err != nil {
		return err
	}
	c.client, err = rama.OpenCluster(ctx, c.nodes[0].Address())
	return err
}

// launch deploys a module from Go source. varName is the variable that holds the module.
func (c *nodeCluster) launch(ctx context.Context, source, varName string, l deploy.Launched) error {
	deployer := &deploy.Cluster{Opened: c.admin, Stdout: io.Discard}
	_, err := deployer.Launch(ctx, &bundle.Source{Files: []bundle.File{{Name: "module.go", Text: source}}}, varName, l)
	return err
}

// close stops the nodes and their workers.
func (c *nodeCluster) close() (err error) {
	if c.client != nil {
		err = c.client.Close()
	}
	if c.admin != nil {
		err = errors.Join(err, c.admin.Close())
	}
	errs := make([]error, len(c.nodes))
	var closing sync.WaitGroup
	for i, n := range c.nodes {
		closing.Go(func() { errs[i] = n.Close() })
	}
	closing.Wait()
	return errors.Join(err, errors.Join(errs...))
}

// replicaProcess is a running replica. The term field is its Raft term if it is a leader, and 0 otherwise.
type replicaProcess struct {
	pid  int
	term uint64
}

// awaitReplicas waits until all replicas of a module are serving and every worker has a leader. It returns the
// replicas' processes.
//
// Leadership eventually moves to each worker's preferred replica, which would disturb a measurement. awaitReplicas
// therefore also waits for those moves, for up to balanceTimeout.
func (c *nodeCluster) awaitReplicas(
	ctx context.Context, module string, balanceTimeout time.Duration,
) (all []replicaProcess, err error) {
	began := time.Now()
	err = poll(ctx, "the replicas of module "+module+" to serve", func() (bool, error) {
		all = nil
		_, i, err := c.instance(ctx, module)
		if err != nil || !i.Serves() {
			return false, err
		}
		for w, group := range i.Replicas {
			leader := i.Leader(w)
			if leader == nil || i.Voters(w, meta.Serving) < i.Replication ||
				leader.ID != meta.Preferred(group) && time.Since(began) < balanceTimeout {
				return false, nil
			}
			for _, r := range group {
				pid, err := c.pid(ctx, r.Node, api.WorkerQuery{Module: module, Instance: i.Number, Worker: w})
				if err != nil {
					return false, err
				}
				p := replicaProcess{pid: pid}
				if r.ID == leader.ID {
					p.term = r.Leads.Term
				}
				all = append(all, p)
			}
		}
		return true, nil
	})
	return all, err
}

// workers returns the worker processes of an unreplicated module.
func (c *nodeCluster) workers(ctx context.Context, module string) (all []replicaProcess, err error) {
	_, i, err := c.instance(ctx, module)
	if err != nil {
		return nil, err
	}
	for n, w := range i.Workers {
		pid, err := c.pid(ctx, w.Node, api.WorkerQuery{Module: module, Instance: i.Number, Worker: n})
		if err != nil {
			return nil, err
		}
		all = append(all, replicaProcess{pid: pid})
	}
	return all, nil
}

// instance returns the cluster's current state and the module's running instance.
func (c *nodeCluster) instance(ctx context.Context, module string) (*meta.State, *meta.Instance, error) {
	seen, err := c.admin.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, nil, err
	}
	m, err := seen.State.Module(module)
	if err != nil {
		return nil, nil, err
	}
	if m.Now() == nil {
		return nil, nil, fmt.Errorf("module %s has no running instance", module)
	}
	return seen.State, m.Now(), nil
}

// pid returns the ID of a worker's process on the node with the given name.
func (c *nodeCluster) pid(ctx context.Context, name string, q api.WorkerQuery) (int, error) {
	for i, n := range c.nodes {
		if nodeName(i) != name {
			continue
		}
		w, err := n.Worker(ctx, &q)
		if err != nil {
			return 0, err
		}
		if last := len(w.Processes) - 1; last >= 0 && w.Processes[last].Ended == nil {
			return w.Processes[last].PID, nil
		}
	}
	return 0, fmt.Errorf("worker %d of module %s is not running on node %s", q.Worker, q.Module, name)
}

// pollLimit is the timeout of poll.
const pollLimit = 2 * time.Minute

// poll waits until cond returns true without an error. After pollLimit, it returns a timeout error joined with cond's
// last error.
func poll(ctx context.Context, what string, cond func() (bool, error)) error {
	for end := time.Now().Add(pollLimit); ; {
		ok, err := cond()
		if ok && err == nil {
			return nil
		}
		if time.Now().After(end) {
			return errors.Join(fmt.Errorf("timed out after %v waiting for %s", pollLimit, what), err)
		}
		if err := sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
