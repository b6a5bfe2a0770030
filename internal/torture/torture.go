package torture

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// nodes lists the names of the three nodes, as assigned by package local. Each node has a replica of every worker.
var nodes = []string{"node1", "node2", "node3"}

// sessionsPerWorkload is the number of concurrent clients of a workload.
const sessionsPerWorkload = 6

// run holds the state of one torture test (one call of [Run]).
type run struct {
	Options
	began  time.Time
	dir    string
	report *Report
	// outages maps the name of a fault to the durations of the outages that the fault caused.
	outages  map[string][]time.Duration
	logMu    sync.Mutex
	faultLog bytes.Buffer

	cluster *local.Cluster
	network *network // nil unless the nodes run in network namespaces
	// nodeTLS lets the test connect to a worker as if the test were another worker. It is nil unless the nodes run in
	// network namespaces.
	nodeTLS *tls.Config
	disks   map[string]*disk // keyed by node name; empty unless a disk fault is enabled
	// clients are independent connections, which learn of a new leader at different times.
	clients []*client.Opened
	// state is the cluster's metadata, and conductor names the node of the lead conductor. Both come from the last
	// health check.
	state     *meta.State
	conductor string

	loads []*load
	// clientGate lets the "depose" fault pause the background clients. Each client holds the read lock during an
	// operation, and the fault takes the write lock.
	clientGate sync.RWMutex
	stopping   atomic.Bool
	sessions   sync.WaitGroup
}

// Run runs a torture test until it reaches a limit in the options or finds a violation. Violations are listed in the
// report; an error means that the test could not be completed. If ctx ends, Run returns both the violations found so
// far and the context's cause.
//
// Run always stops the processes that it has started. It keeps its temporary directory only as evidence of a violation
// (see Report.Evidence).
func Run(ctx context.Context, o Options) (*Report, error) {
	if err := o.Complete(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-torture-")
	if err != nil {
		return nil, err
	}
	r := &run{Options: o, began: time.Now(), dir: dir, outages: map[string][]time.Duration{}, disks: map[string]*disk{}}
	r.report = &Report{
		Seed: o.Seed, Command: o.Command(), Faults: map[string]int{}, Violations: []*Violation{},
		Outages: map[string]Outage{}, Skipped: o.Skipped,
	}
	for _, name := range o.Workloads {
		r.loads = append(r.loads, newLoad(name, r.began))
	}
	if err = r.setUp(ctx); err == nil {
		err = r.test(ctx)
	}
	if err = r.recordViolation("", err); len(r.report.Violations) > 0 {
		r.refreshState(ctx)
	}
	err = errors.Join(err, r.tearDown())
	for _, d := range r.disks {
		err = errors.Join(err, d.unmount(len(r.report.Violations) > 0))
	}

	r.report.Seconds = time.Since(r.began).Round(time.Millisecond).Seconds()
	for _, l := range r.loads {
		r.report.Workloads = append(r.report.Workloads, l.summary())
	}
	for fault, times := range r.outages {
		r.report.Outages[fault] = outageOf(times)
	}
	if len(r.report.Violations) == 0 {
		return r.report, errors.Join(err, os.RemoveAll(dir))
	}
	r.report.Evidence = dir
	return r.report, errors.Join(err, r.saveEvidence())
}

// recordViolation checks whether err is a Violation. If so, it adds err to the report and returns nil. Otherwise it
// returns err.
func (r *run) recordViolation(workload string, err error) error {
	var v *Violation
	if !errors.As(err, &v) {
		return err
	}
	if workload != "" {
		v.Workload = workload
	}
	r.report.Violations = append(r.report.Violations, v)
	return nil
}

// refreshState fetches the latest cluster metadata into r.state, for saveEvidence to save. If no node responds, r.state
// is unchanged.
func (r *run) refreshState(ctx context.Context) {
	for _, c := range r.clients {
		soon, cancel := context.WithTimeout(ctx, 2*time.Second)
		if seen, err := c.Node().State(soon, api.StateQuery{}); err == nil &&
			(r.state == nil || seen.State.Version > r.state.Version) {
			r.state = seen.State
		}
		cancel()
	}
}

func (r *run) logf(format string, args ...any) {
	r.logMu.Lock()
	defer r.logMu.Unlock()
	line := fmt.Sprintf("%8.3fs  %s\n", time.Since(r.began).Seconds(), fmt.Sprintf(format, args...))
	r.faultLog.WriteString(time.Now().Format("15:04:05.000 ") + line)
	if r.Log != nil {
		fmt.Fprint(r.Log, line)
	}
}

// localCluster configures a cluster in dir, but does not start it.
func (r *run) localCluster(dir string) (*local.Cluster, error) {
	c, err := local.At(dir)
	if err != nil {
		return nil, err
	}
	// Pick random ports. To avoid conflicts, stay above the ports of a learner's cluster and below the ephemeral range.
	c.Command, c.PortOffset = []string{r.Program, "serve"}, 10_000+100*rand.IntN(130)
	if slices.Contains(r.Workloads, "bulk") {
		c.Command = append(c.Command, "--worker-memory="+bulkMemory)
	}
	return c, nil
}

// setUp starts the cluster and launches the modules.
func (r *run) setUp(ctx context.Context) (err error) {
	if r.cluster, err = r.localCluster(r.dir); err != nil {
		return err
	}
	if err := r.cluster.Create(ctx, nodes); err != nil {
		return err
	}
	if len(r.enabledFaults(hangDisk, slowDisk)) > 0 {
		for _, node := range nodes {
			d, err := mountDisk(filepath.Join(r.dir, node+".img"), r.cluster.DataDir(node))
			if err != nil {
				return err
			}
			r.disks[node] = d
		}
	}
	if r.Namespaces {
		if err := r.setUpNetwork(); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, 2*hangTimeout,
		fmt.Errorf("the cluster did not start within %v", 2*hangTimeout))
	defer cancel()
	r.logf("start %d nodes in %s", len(nodes), r.dir)
	started, _, err := r.cluster.Up(ctx, len(nodes))
	if err != nil {
		return err
	}
	for _, n := range started[:2] {
		c, err := client.Open(ctx, n.RPC, r.cluster.TLS)
		if err != nil {
			return err
		}
		r.clients = append(r.clients, c)
	}
	if err := r.awaitHealthy(ctx); err != nil {
		return err
	}
	for _, module := range []string{tortureModule, todoModule} {
		if !slices.ContainsFunc(r.loads, func(l *load) bool { return l.module == module }) {
			continue
		}
		source, err := sourceOf(module)
		if err != nil {
			return err
		}
		r.logf("launch %s", module)
		if _, err := r.operator().Launch(ctx, source, "", deploy.Launched{
			Tasks: layout.Tasks, Threads: layout.Threads, Workers: layout.Workers, Replication: len(nodes),
		}); err != nil {
			return err
		}
	}
	return nil
}

// setUpNetwork creates the network namespaces. It also creates certificates, because nodes require TLS on any address
// other than loopback.
func (r *run) setUpNetwork() (err error) {
	if r.network, err = newNetwork(); err != nil {
		return err
	}
	dir := filepath.Join(r.dir, "tls")
	if _, err := certs.Create(dir); err != nil {
		return err
	}
	r.cluster.Network, r.cluster.Command = r.network, append(r.cluster.Command, "--tls-dir="+dir)
	if _, r.nodeTLS, err = certs.Node(dir); err != nil {
		return err
	}
	r.cluster.TLS, err = certs.Client(dir)
	return err
}

// tearDown disconnects the clients and kills the nodes. It takes no context, because it must also clean up after a
// cancelled run.
func (r *run) tearDown() (err error) {
	r.stopping.Store(true)
	// Thaw the disks first, because a process that is waiting for a frozen disk cannot be killed.
	for _, d := range r.disks {
		err = errors.Join(err, d.release())
	}
	for _, c := range r.clients {
		_ = c.Close() // nothing depends on these connections any more
	}
	r.sessions.Wait()
	if r.network != nil {
		defer r.network.close()
	}
	if r.cluster == nil {
		return err
	}
	all, listErr := r.cluster.Nodes()
	err = errors.Join(err, listErr)
	for _, n := range all {
		if n.PID != 0 {
			err = errors.Join(err, r.cluster.Kill(context.Background(), n.Name))
		}
	}
	if len(all) == 0 {
		return err
	}
	crashes, logErr := r.checkLogs()
	r.report.Violations = append(r.report.Violations, crashes...)
	return errors.Join(err, logErr)
}

// test injects faults under load, and then verifies the final state.
func (r *run) test(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, l := range r.loads {
		for n := range sessionsPerWorkload {
			r.sessions.Go(func() { r.runSession(ctx, session{l, fmt.Sprint(n), r.clients[n%len(r.clients)].Router}) })
		}
	}
	steps, end := newSchedule(r.Options), time.Now().Add(time.Duration(r.Minutes*float64(time.Minute)))
	for first := true; ; first = false {
		if r.checkChanged() {
			break
		}
		step := steps.next()
		if err := sleep(ctx, step.delay); err != nil {
			return err
		}
		if err := r.awaitHealthy(ctx); err != nil {
			return err
		}
		if r.rereadRecent(ctx); r.checkChanged() {
			break
		}
		needsKills := slices.ContainsFunc(r.loads, func(l *load) bool { return len(l.failoverTimes) < r.Kills })
		last := !first && (r.Minutes > 0 && time.Now().After(end) || r.Kills > 0 && !needsKills ||
			r.report.injected() == r.Rounds*len(r.Faults))
		// Verify the replicas after every fault, because the next fault could replace a damaged replica and hide the
		// damage. To save time, a run with --kills verifies only after the last fault.
		if last || !first && r.Kills == 0 {
			if err := r.verifyReplicas(ctx); err != nil {
				return err
			}
			if err := r.awaitHealthy(ctx); err != nil {
				return err
			}
		}
		if last {
			break
		}
		r.report.Faults[step.fault]++
		if err := r.inject(ctx, step); err != nil {
			r.checkChanged()
			return err
		}
	}

	r.logf("check the depots and the final values")
	r.stopping.Store(true)
	r.sessions.Wait()
	verify := session.verify
	// After a violation, check only the depots, to find out whether a lost record was the cause.
	if len(r.report.Violations) > 0 {
		verify = session.verifyDepots
	}
	for _, l := range r.loads {
		found, err := verify(session{l, "final", r.clients[0].Router}, ctx)
		for _, v := range found {
			v.Workload = l.name
		}
		r.report.Violations = append(r.report.Violations, found...)
		if err := r.recordViolation(l.name, err); err != nil {
			return err
		}
	}
	r.checkChanged()
	return nil
}

// checkChanged checks the history of each key that has had operations since the last call. It reports whether the run
// has found any violation so far.
func (r *run) checkChanged() bool {
	for _, l := range r.loads {
		r.report.Violations = append(r.report.Violations, l.checkChanged()...)
	}
	return len(r.report.Violations) > 0
}

// runSession alternates appends and reads until the run stops. Each read uses the key of a recent operation by any
// session, so that reads and writes overlap.
func (r *run) runSession(ctx context.Context, s session) {
	rate := r.Rate
	if s.name == "bulk" {
		rate = min(rate, bulkRate)
	}
	interval := sessionsPerWorkload * time.Second / time.Duration(rate)
	for reads := false; ; reads = !reads {
		if sleep(ctx, rand.N(2*interval)) != nil || r.stopping.Load() {
			return
		}
		r.clientGate.RLock()
		if reads {
			s.read(ctx, s.history.recentKey())
		} else {
			s.writeTo(ctx, rand.IntN(layout.Workers))
		}
		r.clientGate.RUnlock()
	}
}
