package engine

import (
	"math/rand/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Config says what a cluster in this process is made of. The zero Config is one in memory, on
// the machine's clock.
type Config struct {
	// Dir keeps the data on disk; "" in memory.
	Dir string
	// Store, if set, is used instead of Dir, and stays open after Close. It is usually a handle on a replicated store.
	// Spill is then the local store behind it.
	Store, Spill *storage.DB
	// Scheduler runs the threads; nil means sched.Real.
	Scheduler sched.Scheduler
	// Seed decides what is random; 0 takes a random one.
	Seed uint64
	// Journal records what happens; nil records nothing.
	Journal *journal.Recorder
	// Cost, if set, counts what operations cost. It requires a simulation.
	Cost *cost.Meter
	// Print takes what dataflow prints; nil drops it.
	Print func(text string)
	// Failed, if set, is called for each failed attempt of a record or a microbatch: see task.Env.
	Failed func(task.FailedAttempt)
	// Fault may refuse writes to storage, and Tap sees them, in tests and benchmarks.
	Fault func() error
	Tap   func(b *storage.Batch)
	// Fail may fail an event of a topology before it begins, by its record's attempt from 0 on.
	Fail func(topology string, attempt int) error
	// Room is how many bytes the rows of Batches may have in the memory of a thread, 0 for what is usual.
	Room int
	// Memory has the other limits of each thread, and StoreMemory is storage.Options.Memory.
	Memory      task.Memory
	StoreMemory int
	// Budget, if not 0, is the memory in bytes from which those limits are derived.
	Budget int64
	// Restart is storage.Options.Restart.
	Restart string
	// Forget says which PStates forget what topologies write to them: tests that do not notice it test nothing.
	Forget func(pstate string) bool
	// Skip says which records are skipped as soon as they fail.
	Skip func(w journal.Work) bool
	// Elsewhere finds the modules that run in other processes; nil for a cluster in one.
	Elsewhere Elsewhere
	// Transport returns the transport to a module's threads in other processes. It is nil if all threads run in this
	// one.
	Transport func(p *task.Program) task.Transport
	// First is above every Thread.Start of the process before, see task.Env.
	First uint64
}

func (cfg Config) withDefaults() Config {
	if cfg.Scheduler == nil {
		cfg.Scheduler = &sched.Real{}
	}
	if cfg.Seed == 0 {
		cfg.Seed = rand.Uint64()
	}
	if cfg.Print == nil {
		cfg.Print = func(string) {}
	}
	return cfg
}
