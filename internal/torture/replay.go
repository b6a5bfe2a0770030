package torture

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// replayDialTimeout limits one connection attempt in the "replay" fault. The test must reach a new leader right after
// the election, so it gives up and redials quickly instead of waiting for the link's own backoff.
const replayDialTimeout = 250 * time.Millisecond

// replay tests fencing: once a worker's leader has been replaced, the other workers must refuse connections
// from the old leader. With workers A and B, the steps are:
// 1. Replace A's leader, and wait until B has accepted a message from the new one.
// 2. Kill the leaders of both workers.
// 3. During the elections, connect to B, posing as A's original leader. B's new leader must refuse.
func (r *run) replay(ctx context.Context, s step, node, what string) error {
	l, other := r.loads[s.workload], (s.worker+1)%layout.Workers
	deposed := r.instance(l.module).Workers[s.worker].Incarnation
	if err := r.kill(ctx, s, node, what); err != nil {
		return err
	}
	probe := session{l, probeClient, r.clients[0].Router}
	if err := await(ctx, "a hop between the workers", func(ctx context.Context) error {
		if o := l.write(ctx, probe, other, l.idOn(s.worker)); o.Error != "" {
			return errors.New(o.Error)
		}
		return nil
	}); err != nil {
		return err
	}
	if err := r.awaitHealthy(ctx); err != nil {
		return err
	}
	instance := r.instance(l.module)
	hello, err := workerGreeting(ctx, l.module, instance, s.worker)
	if err != nil {
		return err
	}
	r.logf("replay the connection of that leader, and kill the leaders of both workers")
	var targets []target
	for worker, w := range instance.Workers {
		p, err := r.workerProcesses(ctx, w.Node, l.module, worker)
		if err == nil {
			err = r.cluster.KillWorker(ctx, w.Node, p.Processes[len(p.Processes)-1].PID)
		}
		if err != nil {
			return err
		}
		targets = append(targets, target{l, worker})
	}

	self := link.Peer{ID: client.WorkerID(instance.Number, s.worker), Incarnation: deposed}
	host := link.New(link.Options{Self: self, Dial: client.Dial(r.nodeTLS)})
	defer host.Close()
	dialing, stop := context.WithCancel(ctx)
	var dialers sync.WaitGroup
	var accepted atomic.Bool
	for _, replica := range instance.Replicas[other] {
		dialers.Go(func() {
			if acceptsLink(dialing, host, replica.Address, client.WorkerID(instance.Number, other), hello) {
				accepted.Store(true)
			}
		})
	}
	_, err = r.awaitFailover(ctx, targets)
	stop()
	if dialers.Wait(); accepted.Load() {
		return violation("unfenced", "worker %d of %s accepted a connection from a deposed leader of worker %d, after it "+
			"had accepted a message from that leader's successor", other, l.module, s.worker)
	}
	return err
}

// workerGreeting returns the handshake that a worker sends to the other workers of its module. The handshake includes a
// checksum of the compiled module. To compute the checksum, workerGreeting launches the module in memory.
func workerGreeting(ctx context.Context, module string, instance *meta.Instance, worker int) ([]byte, error) {
	source, err := sourceOf(module)
	if err != nil {
		return nil, err
	}
	m, err := source.Load("", io.Discard)
	if err != nil {
		return nil, err
	}
	c, err := engine.New(engine.Config{})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	launch := engine.Launch{Tasks: layout.Tasks, Threads: layout.Threads, ID: uint32(instance.Number)}
	if err := c.Launch(ctx, m, launch); err != nil {
		return nil, err
	}
	part, err := c.Part(module)
	if err != nil {
		return nil, err
	}
	return json.Marshal(client.Greeting{
		Module: module, Instance: instance.Number, Worker: &worker, Sum: part.Program.Sum(),
	})
}

// acceptsLink dials a worker until the worker accepts or refuses the link, or ctx is done. It reports whether the
// worker accepted.
func acceptsLink(ctx context.Context, host *link.Host, address, id string, hello []byte) bool {
	for ctx.Err() == nil {
		l := host.Dial(address, id, hello, nopHandler{})
		attempt, cancel := context.WithTimeout(ctx, replayDialTimeout)
		err := l.Ready(attempt)
		cancel()
		if l.Close(); err == nil || errors.Is(err, link.ErrRefused) {
			return err == nil
		}
	}
	return false
}

// nopHandler is a link.Handler that ignores everything.
type nopHandler struct{}

func (nopHandler) Receive(*link.Link, [][]byte) {}

func (nopHandler) Gone(*link.Link, error) {}
