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

// Spec is what a worker is told.
type Spec struct {
	Module      string `json:"module"`
	Instance    uint64 `json:"instance"`
	Worker      int    `json:"worker"`      // its number, from 0
	Incarnation uint64 `json:"incarnation"` // larger than that of every process before it in its place
	// Replica is the ID of the worker's replica that the process runs, or 0 at replication factor 1.
	Replica uint64 `json:"replica,omitempty"`
	// Source is what the module was launched with.
	Source  []byte          `json:"source"`
	Hash    string          `json:"hash"`
	Args    json.RawMessage `json:"args,omitempty"`
	Tasks   int             `json:"tasks"`
	Threads int             `json:"threads"` // thread t is this worker's if t modulo Workers is Worker
	Workers int             `json:"workers"`
	// Dir is the folder of its data, which an update hands over.
	Dir string `json:"dir"`
	// Successor: another worker has the data until "run" comes.
	Successor bool `json:"successor,omitempty"`
	// Before is the instance whose data a successor copies, nil when the folder has it already.
	Before *Before `json:"before,omitempty"`
	// Listen is the address to listen on, with a free port.
	Listen string `json:"listen"`
	// Ports is the range, both ends included, from which the worker takes the port of Listen. Zero allows any port.
	Ports [2]int `json:"ports,omitzero"`
	// Node answers questions about the cluster (package api), with the certificates in TLSDir if there are any.
	Node    string `json:"node"`
	TLSDir  string `json:"tls_dir,omitempty"`
	Cluster string `json:"cluster"`
	// NodeName is the name of that node, and Settings are those of the instance.
	NodeName string            `json:"node_name,omitempty"`
	Settings map[string]string `json:"settings,omitempty"`
	// Memory is the worker's memory budget in bytes, or 0 for the default.
	Memory int64 `json:"memory,omitempty"`
	// Heartbeat asks the worker to announce with "pong" that it answers "ping". The Supervisor sets it.
	Heartbeat bool `json:"heartbeat,omitempty"`
}

// Before is an instance that another one follows with other threads or workers.
type Before struct {
	Instance uint64 `json:"instance"`
	Threads  int    `json:"threads"`
	Workers  int    `json:"workers"`
}

// Want is a worker that is to run.
type Want struct {
	Spec Spec
	// Command, if set, replaces Config.Command. It is called before each start and may block. Its error counts as a
	// failed start.
	Command func(ctx context.Context) ([]string, error)
	// Log is the file of what it prints.
	Log string
	// Run: a successor may open the data.
	Run bool
	// Leave: it is to finish and end.
	Leave bool
	// End: it is to end at once, since nothing that it does is needed any more.
	End bool
}

// Key names a worker of a node.
type Key struct {
	Instance uint64
	Worker   int
	Replica  uint64
}

func (s *Spec) key() Key { return Key{s.Instance, s.Worker, s.Replica} }

// Status is how a worker is.
type Status struct {
	State       meta.WorkerState
	Incarnation uint64
	Address     string
	Reason      string // of Down, and of an end that was none of its own; of Serving, why it was down a moment ago
	Refuses     bool   // Down, as it says that it cannot run
	PID         int
	// Leads and Damaged are what a replica has reported, and Led is the last term in which its process has led.
	Led     uint64
	Leads   meta.Leadership
	Damaged bool
	// Restarts counts the restarts of this worker after a crash or a freeze since the node started.
	Restarts int
}

// Unresponsive begins the Reason of a Serving worker whose process does not answer heartbeats.
const Unresponsive = "it is not responding"

// Process is one that a worker has had.
type Process struct {
	PID         int
	Incarnation uint64
	Began       time.Time
	// Ended is when it ended, nil while it runs, and Why the reason.
	Ended *time.Time
	Why   string
}

// mostProcesses of a worker are remembered, the latest.
const mostProcesses = 10

// Config of a Supervisor. Zero durations have defaults.
type Config struct {
	// Command is what a worker is started with.
	Command []string
	// Env is added to the environment.
	Env []string
	Log *slog.Logger
	// Incarnation returns a number larger than all before, also before the node started.
	Incarnation func(instance uint64) (uint64, error)

	// FirstPause and LongestPause are between two starts of a worker that ends by itself; each is twice the one before.
	// After running for LongestPause it begins anew. They are 100 ms and 30 s.
	FirstPause, LongestPause time.Duration
	// Patience is how long a worker may take to leave, 10 s.
	Patience time.Duration
	// Heartbeat is the interval between probes of a worker, 1 s. A worker that misses as many probes in a row as fit into
	// FreezeLimit, 30 s, is killed and restarted. With a negative FreezeLimit it is only reported.
	Heartbeat, FreezeLimit time.Duration
	// LogLen is how long a log becomes before it replaces the one before it, 4 MB.
	LogLen int64
}

// Supervisor runs workers. Its methods may be called from any goroutine.
type Supervisor struct {
	cfg     Config
	starts  starter
	closing sync.Once
	env     []string    // of its processes
	secrets *redact.Set // in env
	alive   context.Context
	end     context.CancelFunc // ends alive, in Close

	mu      sync.Mutex
	workers map[Key]*worker
	closed  bool
	changed chan struct{}
	running sync.WaitGroup
}

// New returns a supervisor without workers. Close has to be called.
func New(cfg Config) *Supervisor {
	def := func(d *time.Duration, to time.Duration) {
		if *d == 0 {
			*d = to
		}
	}
	def(&cfg.FirstPause, 100*time.Millisecond)
	def(&cfg.LongestPause, 30*time.Second)
	def(&cfg.Patience, 10*time.Second)
	def(&cfg.Heartbeat, time.Second)
	def(&cfg.FreezeLimit, 30*time.Second)
	if cfg.LogLen == 0 {
		cfg.LogLen = 4 << 20
	}
	s := &Supervisor{cfg: cfg, starts: newStarter(), workers: map[Key]*worker{}, changed: make(chan struct{}, 1)}
	s.env = append(os.Environ(), cfg.Env...)
	s.secrets = redact.FromEnviron(s.env)
	s.alive, s.end = context.WithCancel(context.Background())
	return s
}

// Changed has something in it after workers have changed.
func (s *Supervisor) Changed() <-chan struct{} { return s.changed }

func (s *Supervisor) tell() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// Set says which workers are to run. Those that are not among them are ended at once.
func (s *Supervisor) Set(wants []Want) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	gone := map[Key]*worker{}
	for k, w := range s.workers {
		gone[k] = w
	}
	for _, want := range wants {
		k := want.Spec.key()
		delete(gone, k)
		w, old := s.workers[k]
		if old && w.over && given(w.leave) && !want.Leave && !want.End { // it is needed again
			old = false
			if want.Spec.Source == nil { // it ran when somebody looked whether the source is wanted
				want.Spec.Source = w.want.Spec.Source
			}
		}
		if !old {
			next := newWorker(s, want)
			if w != nil {
				next.status.Restarts = w.status.Restarts
			}
			w, s.workers[k] = next, next
		}
		if old && given(w.leave) && !want.Leave && !want.End { // the sooner it ends, the sooner another one is there
			w.order(w.hurry)
		}
		if want.Run {
			w.order(w.mayRun)
		}
		if want.End {
			w.order(w.hurry)
		}
		if want.Leave || want.End {
			w.order(w.leave)
		}
		if !old { // after its orders: one that is to leave does not start
			s.running.Go(w.run)
		}
	}
	for k, w := range gone {
		w.order(w.kill)
		if w.over {
			delete(s.workers, k)
		}
	}
}

// Status returns how the workers are. One that has ended as it should is there until Set leaves it out.
func (s *Supervisor) Status() map[Key]Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make(map[Key]Status, len(s.workers))
	for k, w := range s.workers {
		out[k] = w.status
	}
	return out
}

// Processes returns how many processes a worker has had since the Supervisor began, and the latest, the last one last.
func (s *Supervisor) Processes(k Key) (all int, latest []Process) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.workers[k]
	if w == nil {
		return 0, nil
	}
	return w.starts, slices.Clone(w.processes)
}

// Close lets all workers leave, and returns when none is left; it may be called twice.
func (s *Supervisor) Close() {
	s.mu.Lock()
	s.closed = true
	s.end()
	for _, w := range s.workers {
		w.order(w.alone)
		w.order(w.leave)
	}
	s.mu.Unlock()
	s.running.Wait()
	s.closing.Do(s.starts.close)
}
