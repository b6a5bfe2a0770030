package process

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A Loader loads a module from its packed source code. varName is the package-level variable that holds the module. The
// module's output goes to log.
type Loader func(source []byte, varName string, d ramabridge.Deployment, log io.Writer) (*engine.Module, error)

// Main is the main function of a worker process. It talks to its supervisor through stdin and stdout (see package
// supervisor for the protocol), and writes all other output to log.
func Main(ctx context.Context, load Loader, stdin io.Reader, stdout, log io.Writer) error {
	lines := bufio.NewReader(stdin)
	first, err := lines.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("cannot read the worker's configuration (a worker must be started by a node): %w", err)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stdout = &syncWriter{w: stdout}
	// Give the channel room for both commands that the supervisor sends, "run" and "leave". The goroutine below then
	// never blocks on the channel, and can keep answering heartbeats.
	p := &process{log: &syncWriter{w: log}, orders: make(chan string, 2)}
	err = json.Unmarshal(first, &p.spec)
	fmt.Fprintln(stdout, "pong")
	go func() {
		for {
			order, err := lines.ReadString('\n')
			if err != nil {
				cancel(errors.New("lost the connection to the node"))
				return
			}
			if order = strings.TrimSpace(order); order == "ping" {
				fmt.Fprintln(stdout, "pong")
			} else {
				p.orders <- order
			}
		}
	}()
	if err == nil {
		err = p.run(ctx, load, stdout)
	}
	if err != nil {
		fmt.Fprintln(stdout, exitKeyword(err), strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return nil
}

type process struct {
	spec      supervisor.Spec
	args      meta.Args
	log       io.Writer
	orders    chan string
	serverTLS *tls.Config // nil without certificates
	clientTLS *tls.Config
	node      *api.Client
	failures  *failureLog
	// identity holds the IDs of the worker's cluster and store.
	identity client.Identity
}

// run runs the worker until it is asked to stop.
func (p *process) run(ctx context.Context, load Loader, out io.Writer) error {
	if err := json.Unmarshal(p.spec.Args, &p.args); err != nil {
		return fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
	}
	// During scaling, a new worker reads the old workers' data. For that, it needs the module's metadata (args.After).
	if p.spec.Before != nil && p.args.After == nil {
		return errors.New("the request to scale the module does not include the module's metadata: retry the command")
	}
	deployment := ramabridge.Deployment{Settings: p.spec.Settings, Node: p.spec.NodeName}
	engine.AdoptTypeNames(p.args.After)
	m, err := load(p.spec.Source, p.args.Module, deployment, p.log)
	if err != nil {
		return err
	}
	if len(m.Errs) > 0 {
		// Report errors such as a missing secret now, so that an update fails before the old workers stop.
		return dataflow.Join(m.Errs...)
	}
	budget := worker.Budget(p.spec.Memory)
	rowCache := worker.KeepHeadroom(budget)
	if p.spec.TLSDir != "" {
		if p.serverTLS, p.clientTLS, err = certs.Node(p.spec.TLSDir); err != nil {
			return err
		}
	}
	if p.node, err = api.Dial(p.spec.Node, p.clientTLS); err != nil {
		return err
	}
	defer p.node.Close()
	if p.identity, err = p.identify(ctx); err != nil {
		return err
	}
	launch := engine.Launch{
		Tasks: p.spec.Tasks, Threads: p.spec.Threads, Workers: p.spec.Workers, ID: uint32(p.spec.Instance),
		After: p.args.After, Delete: p.args.Delete, RecheckFeeds: p.args.RecheckFeeds,
	}
	cfg := worker.Config{
		Instance: p.spec.Instance, Worker: p.spec.Worker, Workers: p.spec.Workers, Incarnation: p.spec.Incarnation,
		Identity: p.identity, Dir: p.spec.Dir, Memory: budget, RowCache: rowCache, Where: client.Nodes{Client: p.node},
		Dial:  client.Dial(p.clientTLS),
		Print: func(text string) { io.WriteString(p.log, text) }, Report: func(err error) { fmt.Fprintln(p.log, err) },
		Warn: func(text string) { fmt.Fprintln(out, "outbox", strings.ReplaceAll(text, "\n", `\n`)) },
	}
	p.failures = newFailureLog(time.Now)
	go p.failures.write(ctx, out)
	cfg.Failed = p.failures.add
	if p.spec.Worker == 0 {
		cfg.SaveMetadata = p.saveMetadata
	}
	if p.isRestoring() || p.args.Restore == 0 {
		cfg.Pending = p.args.Pending
	}
	if p.spec.Replica != 0 {
		return p.runReplica(ctx, cfg, m, launch, out)
	}
	if p.spec.Successor {
		if order, err := p.awaitTakeover(ctx, cfg, out); err != nil || order != "run" {
			return err
		}
	}
	if p.isRestoring() {
		if start, err := p.restore(ctx, cfg, out); !start {
			return err
		}
	}
	// Read the options only now, because one may have been set on the previous instance during the wait.
	if launch.Options, err = p.options(ctx); err != nil {
		return err
	}
	seen, err := p.node.State(ctx, api.StateQuery{})
	if err != nil {
		return err
	}
	cfg.Provisional = seen.State.Modules[p.spec.Module].Provisional(p.spec.Instance)
	w, err := worker.Start(ctx, cfg, m, launch)
	if errors.Is(err, storage.ErrCorrupt) {
		return fmt.Errorf("%s: %w", meta.DataDamaged, err)
	} else if err != nil {
		return err
	}
	defer p.observe(ctx, w, cfg.Report, out)()
	return p.serve(ctx, w, out)
}

// observe sends the traces and alerts of a running worker, and keeps its options current, until stop is called.
func (p *process) observe(ctx context.Context, w *worker.Worker, report func(error), out io.Writer) (stop func()) {
	following, stopFollowing := context.WithCancel(ctx)
	go p.followOptions(following, w)
	part := w.Part()
	stopTraces, stopAlerts := p.sendTraces(ctx, part, report), p.sendAlerts(part.Busy, out)
	return func() {
		stopFollowing()
		stopAlerts()
		stopTraces()
	}
}

// awaitTakeover tells the supervisor that this worker is ready to replace the old workers, and returns the supervisor's
// next order (normally "run"). During scaling, it also copies the old workers' data.
func (p *process) awaitTakeover(ctx context.Context, cfg worker.Config, out io.Writer) (order string, err error) {
	prepared := func() { fmt.Fprintln(out, "prepared") }
	if p.spec.Before == nil {
		prepared()
		return p.nextOrder(ctx)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	copied := make(chan error, 1)
	go func() {
		copied <- p.fetch(ctx, cfg, prepared)
	}()
	select {
	case err = <-copied:
	// The supervisor has ordered the worker to shut down, so stop copying the data.
	case order = <-p.orders:
		cancel()
		<-copied
		return order, nil
	}
	if err != nil {
		return "", fmt.Errorf("copy data: %w", err)
	}
	fmt.Fprintln(out, "copied")
	return p.nextOrder(ctx)
}

// fetch copies this worker's data from the old workers during scaling. It calls prepared() once the existing data has
// been copied and verified.
func (p *process) fetch(ctx context.Context, cfg worker.Config, prepared func()) error {
	return worker.Fetch(ctx, cfg, p.spec.Module, p.spec.Tasks, p.spec.Threads, worker.Before(*p.spec.Before), prepared)
}

// nextOrder waits for the supervisor's next command.
func (p *process) nextOrder(ctx context.Context) (string, error) {
	select {
	case o := <-p.orders:
		return o, nil
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

// serve accepts connections until the worker is asked to stop.
func (p *process) serve(ctx context.Context, w *worker.Worker, out io.Writer) error {
	address, stop, err := p.listen(w.Host())
	if err != nil {
		return errors.Join(err, w.Close())
	}
	defer stop()
	fmt.Fprintln(out, "ready", address)
	check := time.NewTicker(time.Second)
	defer check.Stop()
	for {
		select {
		case <-check.C:
			// Report the damage once, and keep serving the data that is still readable.
			if err := w.Damage(); err != nil {
				check.Stop()
				reportHealth(out, meta.Health{Damaged: true, Reason: err.Error()})
			}
		case o := <-p.orders:
			if o == "leave" || o == "leave alone" {
				return w.Leave(ctx, o != "leave")
			}
		// A disk write failed. Exit, so that a restart can recover once there is disk space.
		case <-w.Stopped():
			return fmt.Errorf("cannot write the worker's data: %w", w.Cause())
		case <-ctx.Done(): // stop immediately, as in a crash
			return nil
		}
	}
}

// reportHealth sends the health of the worker's data to the node.
func reportHealth(out io.Writer, h meta.Health) {
	b, _ := json.Marshal(h) // cannot fail
	fmt.Fprintf(out, "health %s\n", b)
}

// listen opens the worker's port, and passes incoming connections to the server until the returned function is called.
func (p *process) listen(server link.Server) (address net.Addr, stop func(), err error) {
	l, err := listen(p.spec.Listen, p.spec.Ports)
	if err != nil {
		return nil, nil, err
	}
	report := func(err error) { fmt.Fprintln(p.log, err) }
	guard := &link.Guard{Server: server, Check: p.identity.Admit, Report: report}
	return l.Addr(), link.Listen(l, p.serverTLS, guard, report), nil
}

// identify returns this worker's cluster ID and store ID. The worker uses them to reject connections that were meant
// for another cluster or store.
func (p *process) identify(ctx context.Context) (client.Identity, error) {
	id := client.Identity{Cluster: p.spec.Cluster}
	seen, err := p.node.State(ctx, api.StateQuery{})
	if err != nil {
		return id, err
	}
	// If the module no longer exists, the node is about to stop this process anyway, so no error is needed.
	if m := seen.State.Modules[p.spec.Module]; m != nil {
		for _, i := range m.Instances {
			if i.Number == p.spec.Instance {
				id.Store = i.StoreID
			}
		}
	}
	return id, nil
}

// syncWriter is a writer that is safe for concurrent use.
type syncWriter struct {
	mu sync.Mutex
	w  io.Writer
}

// Write implements io.Writer.
func (l *syncWriter) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(b)
}

// saveMetadata saves the module's metadata to the conductors.
func (p *process) saveMetadata(ctx context.Context, metadata []byte) error {
	encoded, _ := json.Marshal(meta.SavedMetadata{Instance: p.spec.Instance, Metadata: metadata}) // cannot fail
	for {
		seen, err := p.node.State(ctx, api.StateQuery{Fresh: true})
		if err == nil {
			m := seen.State.Modules[p.spec.Module]
			if m == nil || bytes.Equal(m.Metadata.Bytes, encoded) {
				return nil
			}
			_, err = p.node.Do(ctx, &meta.SetMetadata{Module: m.Name, Version: m.Metadata.Version, Bytes: encoded})
		}
		if err == nil {
			return nil
		}
		// Retry after a timeout (as when there is no leader) or a version conflict. Any other error is final.
		timedOut := api.Later(err) || errors.Is(err, context.DeadlineExceeded)
		if ctx.Err() != nil || !timedOut && !errors.Is(err, meta.ErrVersion) {
			return fmt.Errorf("cannot save the module's metadata to the conductors: %w", err)
		}
	}
}
