package program

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// simulation is the state of a simulated session in its child process.
type simulation struct {
	Simulation
	log *liveLog

	mu     sync.Mutex
	faults map[*sched.Sim]*manualFaults
	// current belongs to the cluster in the variable c. It is nil if that cluster is not simulated.
	current *manualFaults
	// tried has the names of the modules that the automatic launch has dealt with.
	tried map[string]bool
	// main collects the calls of Main. It is nil unless Main is being observed.
	main *MainCalls
}

func newSimulation(o Simulation) *simulation {
	return &simulation{
		Simulation: o, log: newLiveLog(), faults: map[*sched.Sim]*manualFaults{}, tried: map[string]bool{},
	}
}

// configure makes every cluster of the process an ordered simulation.
func (m *simulation) configure(env *runenv.Settings) {
	env.Seed = max(m.Seed, 1)
	env.Journal = journal.NewRecorder(math.MaxInt, func(e *journal.Entry) {
		m.log.add(e)
		if f := m.currentFaults(); f != nil {
			f.observe(e)
		}
	})
	env.Journal.Steps = true
	env.Scheduler = func(seed uint64) sched.Scheduler {
		f := newManualFaults(seed)
		m.mu.Lock()
		defer m.mu.Unlock()
		m.faults[f.sim] = f
		return f.sim
	}
	env.Record = func(cfg engine.Config) (*engine.Cluster, engine.Client, error) {
		c, err := engine.New(cfg)
		return c, &simClient{Cluster: c, simulation: m, onDisk: cfg.Dir != ""}, err
	}
}

func (m *simulation) currentFaults() *manualFaults {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.current
}

// settle finishes the work of the cluster in c that needs no time to pass. The first call for a cluster also stops its
// clock, unless the user gave it Faults: such a program expects retries to happen while it polls.
func (s *sessionChild) settle() {
	m, c := s.sim, s.cluster()
	if m == nil {
		return
	}
	var sim *sched.Sim
	if c != nil {
		sim = ramabridge.Simulation(c.PState("", ""))
	}
	m.mu.Lock()
	previous, f := m.current, m.faults[sim]
	m.current = f
	m.mu.Unlock()
	if f == nil {
		return
	}
	if f != previous && len(sim.Plan.Requested()) == 0 {
		sim.HoldAt(sim.NowMillis())
	}
	sim.Advance(0)
	runenv.AwaitCallbacks(sim, callbackLimit)
}

// callbackLimit bounds the wait for the callbacks of proxies, whose output belongs to the input that caused it.
const callbackLimit = time.Second

// simClient is a simulated cluster that notes launches and appends.
type simClient struct {
	*engine.Cluster
	simulation *simulation
	onDisk     bool
	automatic  []string // the modules that were launched automatically, in order
	examples   []Record // generated records for the modules
}

// Launch implements engine.Client. If the module was launched automatically, all automatic launches are undone first,
// because other modules may mirror it.
func (c *simClient) Launch(ctx context.Context, m *engine.Module, l engine.Launch) error {
	if slices.Contains(c.automatic, m.Name) {
		if _, err := c.Check(m, l); err != nil {
			return err
		}
		for _, name := range slices.Backward(c.automatic) {
			if err := c.Destroy(ctx, name); err != nil && !errors.Is(err, engine.ErrModuleNotFound) {
				return err
			}
		}
		c.automatic, c.examples = nil, nil
	}
	if err := c.Cluster.Launch(ctx, m, l); err != nil {
		return err
	}
	c.simulation.mu.Lock()
	defer c.simulation.mu.Unlock()
	c.simulation.main.noteLaunch(m.Name, l)
	c.examples = append(c.examples, exampleRecords(m)...)
	return nil
}

// AppendContext is the method through which package rama appends.
func (c *simClient) AppendContext(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	p, err := c.Cluster.AppendContext(ctx, module, depot, v, level)
	if err == nil {
		c.simulation.mu.Lock()
		defer c.simulation.mu.Unlock()
		c.simulation.main.noteAppend(module, depot, v)
	}
	return p, err
}

// cluster returns the value of the variable c, or nil if that is not a cluster.
func (s *sessionChild) cluster() *rama.Cluster { return variableAs[*rama.Cluster](s, "c") }

// simClient returns nil unless the variable c is a simulated cluster.
func (s *sessionChild) simClient() *simClient {
	c, _ := ramabridge.Client(s.cluster()).(*simClient)
	return c
}

// variableAs returns the value of a variable, or the zero value if it is missing or has another type.
func variableAs[T any](s *sessionChild, name string) (v T) {
	if at, ok := s.Variable(name); ok {
		v, _ = at.Interface().(T)
	}
	return v
}

// defaultLaunch gives each task its own thread, so that a crash affects only one task.
var defaultLaunch = rama.Launch{Tasks: 4, Threads: 4}

// launchModules launches the modules in variables that are new since the previous call, and returns their errors. Of
// two modules with one name, it launches the first.
func (s *sessionChild) launchModules() (failures []dataflow.Mistake) {
	client := s.simClient()
	if client == nil || s.sim.Manual {
		return nil
	}
	var waiting []*rama.ModuleDef
	for _, name := range s.Names() {
		if m := variableAs[*rama.ModuleDef](s, name); m != nil && !s.sim.tried[m.Name] {
			s.sim.tried[m.Name] = true
			waiting = append(waiting, m)
		}
	}
	// A module may be declared before the one that it mirrors, so repeat while any launch succeeds.
	for len(waiting) > 0 {
		var failed []*rama.ModuleDef
		failures = nil
		for _, m := range waiting {
			err := recovering(func() error {
				return s.cluster().Launch(s.ctx, m, cmp.Or(s.sim.Launches[m.Name], defaultLaunch))
			})
			if err != nil {
				failed, failures = append(failed, m), append(failures, mistakesOf(err)...)
			} else {
				client.automatic = append(client.automatic, m.Name)
			}
		}
		if len(failed) == len(waiting) {
			break
		}
		waiting = failed
	}
	return shortMistakes(failures)
}

// recovering calls f, and returns a panic of interpreted code as an error.
func recovering(f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = dataflow.PanicError(r)
		}
	}()
	return f()
}
