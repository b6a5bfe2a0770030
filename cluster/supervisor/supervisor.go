package supervisor

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// WorkerArgument is the command-line argument that makes a program run a worker.
const WorkerArgument = "cluster-worker"

// Spec is the configuration that a worker process receives at startup.
type Spec struct {
	Module      string `json:"module"`
	Instance    uint64 `json:"instance"`
	Worker      int    `json:"worker"`      // the zero-based worker number
	Incarnation uint64 `json:"incarnation"` // higher than that of any earlier process of this worker
	// Replica is the ID of the replica that this process runs, or 0 at replication factor 1.
	Replica uint64 `json:"replica,omitempty"`
	// Source is the module's packed source code.
	Source []byte          `json:"source"`
	Hash   string          `json:"hash"`
	Args   json.RawMessage `json:"args,omitempty"`
	Tasks  int             `json:"tasks"`
	// Threads is the number of task threads across all workers. This worker runs thread t if t % Workers == Worker.
	Threads int `json:"threads"`
	Workers int `json:"workers"`
	// Dir is the worker's data directory. After an update, the new worker uses the same directory.
	Dir string `json:"dir"`
	// Successor is set if this worker replaces an older worker. A successor must wait for the "run" command before it
	// takes over the data.
	Successor bool `json:"successor,omitempty"`
	// When a module is scaled, its new workers copy their data from the old instance. The Before field identifies that
	// instance. It is nil if the data is already in Dir.
	Before *Before `json:"before,omitempty"`
	// Listen is the address to listen on. Port 0 selects a free port.
	Listen string `json:"listen"`
	// Ports is the inclusive range from which the worker chooses its port. The zero value allows any port.
	Ports [2]int `json:"ports,omitzero"`
	// Node is the address of the node's API (package api). TLSDir holds the certificates, if TLS is used.
	Node    string `json:"node"`
	TLSDir  string `json:"tls_dir,omitempty"`
	Cluster string `json:"cluster"`
	// NodeName is the name of the worker's node. Settings are the deployment settings of the module instance.
	NodeName string            `json:"node_name,omitempty"`
	Settings map[string]string `json:"settings,omitempty"`
	// Memory is the worker's memory budget in bytes, or 0 for the default.
	Memory int64 `json:"memory,omitempty"`
}

// Before describes a module instance as it was before a scaling operation.
type Before struct {
	Instance uint64 `json:"instance"`
	Threads  int    `json:"threads"`
	Workers  int    `json:"workers"`
}

// A Want describes the desired state of a worker.
type Want struct {
	Spec Spec
	// Command, if set, replaces Config.Command. It is called before each start and may block. If it returns an error,
	// the start counts as failed.
	Command func(ctx context.Context) ([]string, error)
	// Log is the path of the worker's log file.
	Log string
	// A worker that replaces another (Spec.Successor) waits for permission to take over the data. Setting Run gives
	// that permission.
	Run bool
	// Leave asks the worker to shut down gracefully.
	Leave bool
	// End kills the worker immediately, because its work is no longer needed.
	End bool
	// Leader changes whenever the replica's group has a new leader. It is 0 for a worker without replicas.
	Leader uint64
}

// Key identifies one of the workers that run on a node.
type Key struct {
	Instance uint64
	Worker   int
	Replica  uint64
}

func (s *Spec) key() Key { return Key{s.Instance, s.Worker, s.Replica} }

// Status is the current status of a worker.
type Status struct {
	State       meta.WorkerState
	Incarnation uint64
	Address     string
	// Reason says why the worker is Down or was killed. If the worker is Serving, Reason may hold a warning about
	// missed heartbeats, a data problem or a recent crash.
	Reason  string
	Refuses bool // the worker is Down because it reported that it cannot run
	PID     int
	// These fields are set only for a replica:
	//  - Led: the last Raft term in which the process was the leader
	//  - Leads: the leadership status that it last reported
	//  - Damaged: whether it has reported damaged data
	Led     uint64
	Leads   meta.Leadership
	Damaged bool
	// Restarts counts how often this worker was restarted after a crash or a freeze. The count begins when the node
	// starts.
	Restarts int
}

// Unresponsive is the prefix of Status.Reason when a serving worker stops answering heartbeats.
const Unresponsive = "it is not responding"

// Process describes a current or past process of a worker.
type Process struct {
	PID         int
	Incarnation uint64
	Began       time.Time
	// Ended is when the process exited, or nil if it is running. The Why field holds the reason for the exit.
	Ended *time.Time
	Why   string
}

// maxProcessHistory is how many of a worker's most recent processes are remembered.
const maxProcessHistory = 10

// Config configures a Supervisor. Zero durations select the defaults.
type Config struct {
	// Command is the command line that starts a worker.
	Command []string
	// Env lists additional environment variables for the worker processes.
	Env []string
	Log *slog.Logger
	// Incarnation returns the number that distinguishes a new worker process from the worker's earlier processes. The
	// number must be higher than all previous ones, even across node restarts.
	Incarnation func(instance uint64) (uint64, error)

	// FirstPause and LongestPause bound the exponential backoff between restarts of a crashing worker. The backoff is
	// reset once the worker has run for LongestPause. The defaults are 100 ms and 30 s.
	FirstPause, LongestPause time.Duration
	// Patience is the time limit for a worker's graceful shutdown. The default is 20 s.
	Patience time.Duration
	// Heartbeat is how often the supervisor probes a worker (default 1 s).
	//
	// FreezeLimit is how long a worker may be unresponsive before it is killed and restarted (default 30 s). The limit
	// is counted in missed probes: 30 of them with the defaults. If FreezeLimit is negative, an unresponsive worker is
	// reported but never killed.
	Heartbeat, FreezeLimit time.Duration
	// LogLen is the size at which a log is rotated. The default is 4 MB.
	LogLen int64
}

// Supervisor runs workers. Its methods may be called from any goroutine.
type Supervisor struct {
	cfg       Config
	starts    starter
	closeOnce sync.Once
	env       []string    // the environment of the workers
	secrets   *redact.Set // the secrets in env
	ctx       context.Context
	cancel    context.CancelFunc // called by Close

	mu      sync.Mutex
	workers map[Key]*worker
	closed  bool
	changed chan struct{}
	running sync.WaitGroup
}

// New returns a supervisor without workers. The caller must close it.
func New(cfg Config) *Supervisor {
	def := func(d *time.Duration, to time.Duration) {
		if *d == 0 {
			*d = to
		}
	}
	def(&cfg.FirstPause, 100*time.Millisecond)
	def(&cfg.LongestPause, 30*time.Second)
	def(&cfg.Patience, 20*time.Second)
	def(&cfg.Heartbeat, time.Second)
	def(&cfg.FreezeLimit, 30*time.Second)
	if cfg.LogLen == 0 {
		cfg.LogLen = defaultLogLen
	}
	s := &Supervisor{cfg: cfg, starts: newStarter(), workers: map[Key]*worker{}, changed: make(chan struct{}, 1)}
	s.env = append(os.Environ(), cfg.Env...)
	s.secrets = redact.FromEnviron(s.env)
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s
}

// Changed returns a channel that receives a value after a worker's status has changed.
func (s *Supervisor) Changed() <-chan struct{} { return s.changed }

func (s *Supervisor) notify() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// Set replaces the set of desired workers. Workers that are not listed are killed immediately.
func (s *Supervisor) Set(wants []Want) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	unwanted := map[Key]*worker{}
	for k, w := range s.workers {
		unwanted[k] = w
	}
	for _, want := range wants {
		k := want.Spec.key()
		delete(unwanted, k)
		w, exists := s.workers[k]
		if exists && w.stopped && isClosed(w.leave) && !want.Leave && !want.End { // a stopped worker is needed again
			exists = false
			// The caller of Set omits the module's source code when it thinks that the worker is still running. In that
			// case, reuse the source code of the stopped worker.
			if want.Spec.Source == nil {
				want.Spec.Source = w.want.Spec.Source
			}
		}
		if !exists {
			next := newWorker(s, want)
			if w != nil {
				next.status.Restarts = w.status.Restarts
			}
			w, s.workers[k] = next, next
		}
		if exists && isClosed(w.leave) && !want.Leave && !want.End {
			// The worker is shutting down but is needed again. Cut the shutdown short, so that the worker can restart.
			w.signal(w.skipGrace)
		}
		if want.Leader != w.leader {
			w.leader, w.leaderSince = want.Leader, time.Now()
		}
		if want.Run {
			w.signal(w.mayRun)
		}
		if want.End {
			w.signal(w.skipGrace)
		}
		if want.Leave || want.End {
			w.signal(w.leave)
		}
		if !exists {
			// Start the worker's goroutine only after the signals above, so that no process is launched for a worker
			// that has already been asked to stop.
			s.running.Go(w.run)
		}
	}
	for k, w := range unwanted {
		w.signal(w.kill)
		if w.stopped {
			delete(s.workers, k)
			s.notify()
		}
	}
}

// Status returns the status of all workers. A stopped worker remains listed until Set removes it.
func (s *Supervisor) Status() map[Key]Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make(map[Key]Status, len(s.workers))
	for k, w := range s.workers {
		out[k] = w.status
	}
	return out
}

// Alerts returns a number that grows whenever a worker of a module instance may have a new problem.
func (s *Supervisor) Alerts(instance uint64) (total int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, w := range s.workers {
		if k.Instance == instance {
			total += w.alerts.Load()
		}
	}
	return total
}

// Processes returns the number of times that worker k was started, and the worker's most recent processes, oldest
// first.
func (s *Supervisor) Processes(k Key) (starts int, latest []Process) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.workers[k]
	if w == nil {
		return 0, nil
	}
	return w.startCount, slices.Clone(w.history)
}

// Close shuts down all workers gracefully and waits for them to exit. It is idempotent.
func (s *Supervisor) Close() {
	s.mu.Lock()
	s.closed = true
	s.cancel()
	for _, w := range s.workers {
		w.signal(w.leaveAlone)
		w.signal(w.leave)
	}
	s.mu.Unlock()
	s.running.Wait()
	s.closeOnce.Do(s.starts.close)
}
