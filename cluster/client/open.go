package client

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Dial returns a function that dials workers. Pass a nil configuration to connect without TLS.
func Dial(tlsConfig *tls.Config) func(ctx context.Context, addr string) (link.Conn, error) {
	return link.Network(tlsConfig)
}

// An Opened value is a connection to a remote cluster, as returned by Open.
type Opened struct {
	*engine.Router
	modules *Cluster
	host    *link.Host
	nodes   *failover
	// commands sends an operator's commands over the connections of commandModules. A worker stops reading from a
	// connection whose appends have filled its inbox, so the commands would otherwise wait for this client's backlog.
	commands       *engine.Router
	commandModules *Cluster
}

var _ engine.Client = (*Opened)(nil)

// bootstrapTimeout is how long Open waits for a cluster that is still bootstrapping.
const bootstrapTimeout = 10 * time.Second

// Open connects to a cluster through the node at address. Pass a nil TLS configuration if the nodes do not use TLS.
func Open(ctx context.Context, address string, tlsConfig *tls.Config) (*Opened, error) {
	return open(ctx, address, tlsConfig, defaultTiming)
}

func open(ctx context.Context, address string, tlsConfig *tls.Config, timing failoverTiming) (*Opened, error) {
	nodes, err := newFailover(address, tlsConfig, timing)
	if err != nil {
		return nil, err
	}
	startCtx, cancel := context.WithTimeout(ctx, bootstrapTimeout)
	defer cancel()
	if err := nodes.start(startCtx); err != nil {
		// Ignore the error from close. With errors.Join, the CLI would print only the two errors, without the context
		// that callers wrap around them.
		_ = nodes.close()
		return nil, err
	}
	o := &Opened{nodes: nodes}
	self := link.Peer{ID: "client " + uuid.NewString(), Incarnation: 1}
	o.host = link.New(link.Options{Self: self, Dial: Dial(tlsConfig)})
	o.modules = New(Nodes{Client: o.Node()}, o.host)
	o.modules.outage = nodes.outage
	o.Router = engine.NewRouter(o.modules)
	o.commandModules = New(Nodes{Client: o.Node()}, o.host)
	o.commandModules.outage = nodes.outage
	o.commands = engine.NewRouter(o.commandModules)
	return o, nil
}

// deployError returns the error for Launch and Update. These methods take a module as a Go value, but a remote cluster
// needs the module's source code.
func deployError(operation, module, action string) error {
	return fmt.Errorf(`%s %s: modules must be deployed to a remote cluster as source code: run "ramaworkshop deploy `+
		`--action %s --source DIR --module NAME"`, operation, module, action)
}

// Launch implements engine.Client. It always fails, because a remote cluster needs the module's source code.
func (o *Opened) Launch(_ context.Context, m *engine.Module, _ engine.Launch) error {
	return deployError("launch", m.Name, "launch")
}

// Update implements engine.Client. It always fails, because a remote cluster needs the module's source code, and m does
// not provide that.
func (o *Opened) Update(_ context.Context, m *engine.Module, _ []string) error {
	return deployError("update", m.Name, "update")
}

// Destroy implements engine.Client.
func (o *Opened) Destroy(ctx context.Context, module string) error {
	done, err := o.Node().Do(ctx, &meta.Destroy{Module: module})
	if err == nil {
		o.ForgetAppends(module)
		_, err = o.Node().Settled(ctx, module, done)
	}
	return changeError(ctx, destroyError(err))
}

// changeError says that the outcome of a change is unknown if the change may have been sent, but got no answer.
func changeError(ctx context.Context, err error) error {
	interrupted := ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)))
	unanswered := interrupted || errors.Is(err, api.ErrUnreachable)
	if !unanswered || errors.Is(err, errNotSent) {
		return err
	}
	if cause := context.Cause(ctx); interrupted && !errors.Is(err, cause) {
		err = fmt.Errorf("%w (%w)", cause, err)
	}
	return fmt.Errorf("%w; the request may or may not have taken effect", err)
}

// destroyError wraps an error from destroying a remote module, so that errors.Is gives the same results as for an
// in-process cluster.
func destroyError(err error) error {
	switch {
	case errors.Is(err, meta.ErrNotFound):
		return notFoundError{err}
	case errors.Is(err, meta.ErrNeeded):
		return inUseError{err}
	}
	return err
}

// inUseError wraps an error so that it also matches engine.ErrInUse. The message stays the same.
type inUseError struct{ error }

func (m inUseError) Unwrap() []error { return []error{m.error, engine.ErrInUse} }

// SetOption implements engine.Client. The command to the conductors is the commit point: every worker applies what they
// have stored, whatever happens to this call afterwards. It returns nil once every task has the option.
func (o *Opened) SetOption(ctx context.Context, module, target, name string, v any) error {
	if err := o.commands.CheckOption(ctx, module, engine.Option{Target: target, Name: name, Value: v}); err != nil {
		return err
	}
	b, err := json.Marshal(value.JSON(v))
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if _, err := o.Node().Do(ctx, &meta.SetOption{Module: module, Target: target, Name: name, Value: b}); err != nil {
		return changeError(ctx, err)
	}
	if err := o.confirmOptions(ctx, module); err != nil {
		return engine.UnconfirmedOption(ctx, module, err)
	}
	return nil
}

// confirmOptions waits until every task of a module has the options that are stored now.
func (o *Opened) confirmOptions(ctx context.Context, module string) error {
	seen, err := o.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	m, err := seen.State.Module(module)
	if err != nil {
		return notFoundError{err}
	}
	options, err := StoredOptions(m)
	if err != nil {
		return err
	}
	return o.commands.Configure(ctx, module, seen.State.Version, options)
}

// Failing implements engine.Client.
func (o *Opened) Failing(ctx context.Context, module, topology string) ([]task.FailingRecord, error) {
	return o.commands.Failing(ctx, module, topology)
}

// PauseMicrobatch pauses a microbatch topology if on is true, and resumes it otherwise. The change is recorded in the
// operation log.
func (o *Opened) PauseMicrobatch(ctx context.Context, module, topology string, on bool) error {
	if err := o.commands.PauseMicrobatch(ctx, module, topology, on); err != nil {
		return changeError(ctx, err)
	}
	what := "resume"
	if on {
		what = "pause"
	}
	o.logOperation(ctx, module, what+" "+topology)
	return nil
}

// Skip makes a stream topology skip a failing record. It also adds an entry to the operation log.
func (o *Opened) Skip(
	ctx context.Context, module, topology, depot, source string, partition int, offset int64,
) error {
	if err := o.commands.Skip(ctx, module, topology, depot, source, partition, offset); err != nil {
		return changeError(ctx, err)
	}
	o.logOperation(ctx, module, fmt.Sprintf("skip record %d in partition %d of depot %s for topology "+
		"%s", offset, partition, depot, topology))
	return nil
}

// logOperation records a completed operation in the cluster's operation log. A failure to record it is ignored, because
// the operation has already taken effect.
func (o *Opened) logOperation(ctx context.Context, module, what string) {
	_, _ = o.Node().Do(ctx, &meta.Note{Module: module, What: what})
}

// Node returns an API client for cluster-wide requests. Its calls go to the node that was passed to Open, or to another
// node if that one stops answering. To query one particular node, use api.Dial.
func (o *Opened) Node() *api.Client { return o.nodes.currentNode().Client }

// Program is ProgramContext for a caller that has no context.
func (o *Opened) Program(module string) (*task.Program, error) {
	p, _, err := o.modules.Module(context.Background(), module)
	return p, err
}

// ModuleMetadata returns the metadata of a running module, which is needed to check that an update is compatible.
func (o *Opened) ModuleMetadata(ctx context.Context, module string) ([]byte, error) {
	return o.modules.ModuleMetadata(ctx, module)
}

// Busy returns the module's events that have been running for longer than LongTurn.
func (o *Opened) Busy(ctx context.Context, module string) ([]task.Busy, error) {
	return o.modules.Busy(ctx, module)
}

// Telemetry collects the metrics of the workers in s that match the filter. See Cluster.Telemetry.
func (o *Opened) Telemetry(
	ctx context.Context, s *meta.State, filter func(m *meta.Module, w meta.Worker) bool,
) []telemetry.Worker {
	return o.modules.Telemetry(ctx, s, filter)
}

// Profile returns a profile of a worker's process. kind is one of telemetry.Profiles.
func (o *Opened) Profile(
	ctx context.Context, module string, worker int, kind string, duration time.Duration,
) ([]byte, error) {
	return o.modules.Profile(ctx, module, worker, kind, duration)
}

// Close implements engine.Client. It first waits for the asynchronous appends.
func (o *Opened) Close() error {
	return o.Shutdown(func() error {
		o.modules.Close()
		o.commandModules.Close()
		o.host.Close()
		return errors.Join(o.Router.Close(), o.commands.Close(), o.nodes.close())
	})
}
