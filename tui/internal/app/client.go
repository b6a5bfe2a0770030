package app

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Client reads from the module. It is a [Simulation] or a [Cluster].
type Client interface {
	// describe stores the program and its sources in s, and the lastID of a simulation.
	describe(ctx context.Context, s *Snapshot) (nowMillis int64, err error)
	// run stores the outcome of each read in it. An error applies to all of them.
	run(ctx context.Context, reads []*read) error
}

// Simulation reads through the method Peek of a live.Run.
type Simulation func(context.Context, program.Peek) (*program.Peeked, error)

func (peek Simulation) describe(ctx context.Context, s *Snapshot) (int64, error) {
	got, err := peek(ctx, program.Peek{Module: Module})
	if err != nil {
		return 0, err
	}
	s.lastID, s.sources = got.LastUUID, got.Sources
	s.program, err = task.DecodeCatalog(got.Catalog)
	return got.NowMillis, err
}

func (peek Simulation) run(ctx context.Context, reads []*read) error {
	request := program.Peek{Module: Module}
	for _, r := range reads {
		encoded, err := path.Encode(nil, r.path.Nav(), func(f *path.Func) (string, error) { return f.Name, nil })
		if err != nil {
			return err
		}
		request.Reads = append(request.Reads, program.PeekRead{PState: r.pstate, Path: encoded})
	}
	got, err := peek(ctx, request)
	if err != nil {
		return err
	}
	for i, r := range reads {
		values, err := value.Decode(got.Values[i])
		if err != nil {
			return err
		}
		r.values = elements(values)
		if got.Errors[i] != "" {
			r.err = errors.New(got.Errors[i])
		}
	}
	return nil
}

// Cluster reads from a real cluster. It connects when necessary, and must be closed.
type Cluster struct {
	Target clustercmd.Target
	opened *client.Opened
	// sources caches the Go files of the bundle with the hash sourceHash.
	sources    []string
	sourceHash string
}

// answerTimeout bounds the time for which an unavailable task delays the data of the others.
const answerTimeout = 2 * time.Second

var (
	errNoAnswer = fmt.Errorf("no answer within %v", answerTimeout)
	errStopped  = errors.New("the cluster is stopped")
)

// Close closes the connection.
func (c *Cluster) Close() {
	if c.opened != nil {
		_ = c.opened.Close() // the client has only read
		c.opened = nil
	}
}

// use calls f with a connection and a time limit. After a failure, the next call connects again, to any node.
func (c *Cluster) use(ctx context.Context, f func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	defer func() { // a failure, or a timeout of any read, closes the connection
		if c.opened == nil && local.Stopped(c.Target.Dir) {
			err = errStopped
		}
	}()
	if c.opened == nil {
		if c.opened, err = c.Target.Open(ctx); err != nil {
			return orTimeout(ctx, err)
		}
	}
	opened := c.opened
	stop := context.AfterFunc(ctx, func() { _ = opened.Close() }) // nothing else interrupts the wait for a worker
	err = f(ctx)
	if !stop() || err != nil {
		c.Close()
	}
	return orTimeout(ctx, err)
}

// orTimeout replaces the error of a call that has run out of time.
func orTimeout(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return errNoAnswer
	}
	return err
}

func (c *Cluster) describe(ctx context.Context, s *Snapshot) (nowMillis int64, err error) {
	err = c.use(ctx, func(ctx context.Context) (err error) {
		s.program, err = c.opened.Program(Module)
		if err == nil {
			_ = c.updateSources(ctx) // the workers can serve the app without this node, and the next read retries
		}
		return err
	})
	if c.sources != nil {
		s.sources = c.sources
	}
	return time.Now().UnixMilli(), err
}

// updateSources fetches the code of the running module if it has changed.
func (c *Cluster) updateSources(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout/2)
	defer cancel()
	seen, err := c.opened.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return err
	}
	m, err := seen.State.Module(Module)
	if err != nil || m.Now() == nil || m.Now().Source == c.sourceHash {
		return err
	}
	packed, err := c.opened.Node().Source(ctx, api.SourceQuery{Hash: m.Now().Source})
	if err != nil {
		return err
	}
	source, err := bundle.Unpack(packed)
	if err != nil {
		return err
	}
	c.sourceHash, c.sources = m.Now().Source, nil
	for _, f := range source.Files {
		c.sources = append(c.sources, f.Text)
	}
	return nil
}

func (c *Cluster) run(ctx context.Context, reads []*read) error {
	return c.use(ctx, func(ctx context.Context) error {
		var wg sync.WaitGroup
		for _, r := range reads {
			wg.Go(func() {
				values, err := c.opened.Select(ctx, Module, r.pstate, r.path, nil)
				r.values, r.err = values, orTimeout(ctx, err)
			})
		}
		wg.Wait()
		return nil
	})
}
