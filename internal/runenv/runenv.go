// Package runenv is how programs that use the DSL run in this process: on the machine's clock
// and standard output, or, where a lesson grades or steps through a program, simulated and
// recorded. Whoever starts such a program sets it before; programs do not see it.
package runenv

import (
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Settings are what NewCluster, Run and Println use when a program says nothing else.
type Settings struct {
	// Stdout takes what Println prints; nil means the process's own.
	Stdout io.Writer
	// Scheduler makes the scheduler of each new cluster; nil means a real one.
	Scheduler func(seed uint64) sched.Scheduler
	// Seed is the seed of clusters that are given none; 0 means a random one.
	Seed uint64
	// Journal records what clusters do; nil records nothing.
	Journal *journal.Recorder
	// Metered, if set, makes each new cluster count its costs, and receives the cluster's meter.
	Metered func(m *cost.Meter)
	// Tests says that the journal records what TestPStates hold, too: a learner's, and those of a grader that show what
	// an answer does.
	Tests bool
	// Where is the statement that the program is at, file:line:col, "" when that is not known; nil
	// where the program is compiled.
	Where func() string
	// MadeUUID, if set, is called with each result of rama.NewUUID.
	MadeUUID func(id [16]byte)
	// PathReturned, if not nil, receives each []rama.Nav that a function of the program returns, and its position.
	PathReturned func(at string, path any)
	// Defined is told of each module, function and operation that the program defines, with a function
	// that returns it as an *engine.Module or a *dataflow.Def; nil where nobody asks.
	Defined func(build func() (any, error))
	// Fail may fail an event of a topology before it begins, by its record's attempt from 0 on: a
	// machine that stops between two events.
	Fail func(topology string, attempt int) error
	// Forget says which PStates forget what topologies write to them: checks that do not notice it check nothing.
	Forget func(pstate string) bool
	// TinyCaches limits the row caches to a few rows, so that small tests evict rows.
	TinyCaches bool
	// Skip says which records are skipped as soon as they fail: what a command does to a cluster that
	// people look after.
	Skip func(w journal.Work) bool
	// Opened is told of each new cluster, with what finds the topologies that fail in it and waits so long at most. What
	// it returns is called before the cluster closes. nil where nobody asks.
	Opened func(fails func(within time.Duration) []dataflow.Mistake) (closes func())
	// Exits is called before the process ends for what the program has done, as with log.Fatal. nil where nobody asks.
	Exits func()
	// Record, if set, creates each cluster in place of engine.New, and returns the client through which the program
	// calls it. OpenCluster then fails, unless the guard of GuardRealData allows it.
	Record func(cfg engine.Config) (*engine.Cluster, engine.Client, error)
	// ReplayClock is set while recorded calls are replayed. NowMillis then uses it, and Sleep returns immediately.
	ReplayClock func() int64
	// Time is the clock that a program moves by hand; nil without one. StartTime sets it.
	Time *Time

	clock *sched.Sim // what NowMillis goes by, nil for Time or the machine
	tests int        // how many TestPStates the journal has

	sims     []*openSim // copied on write
	realTime bool       // see UsesRealTime
	uuids    UUIDs
}

// Hooks is an option of rama.NewCluster for the project's own tests. Unlike Settings, it affects only one cluster.
type Hooks struct {
	// Tap sees every batch that the cluster writes, and Fault may refuse a write.
	Tap   func(b *storage.Batch)
	Fault func() error
	// Room is the memory for the rows of Batches on one thread, in bytes, or 0 for the default.
	Room int
}

var (
	mu      sync.Mutex
	current Settings
)

// Interpreted is set in a process that runs only interpreted programs. The DSL then does not search the stack for
// source positions, because the interpreter supplies them.
var Interpreted atomic.Bool

// Set changes the settings for what is made from now on and returns what they were.
func Set(s Settings) (old Settings) {
	mu.Lock()
	defer mu.Unlock()
	old, current = current, s
	return old
}

// Get returns the settings.
func Get() Settings {
	mu.Lock()
	defer mu.Unlock()
	return current
}

// NextTest numbers the TestPStates of a journal, from 1.
func NextTest() int {
	mu.Lock()
	defer mu.Unlock()
	current.tests++
	return current.tests
}

// Defined tells who asks of a definition.
func Defined(build func() (any, error)) {
	if f := Get().Defined; f != nil {
		f(build)
	}
}

// NotePath calls PathReturned, if it is set.
func NotePath(at string, path any) {
	if f := Get().PathReturned; f != nil {
		f(at, path)
	}
}

// Where returns the statement that the program is at, "" when that is not known.
func Where() string {
	if f := Get().Where; f != nil {
		return f()
	}
	return ""
}

// Stdout is a writer to the settings' standard output as it is at each write.
var Stdout io.Writer = stdout{}

type stdout struct{}

// Write implements io.Writer.
func (stdout) Write(b []byte) (int, error) {
	if w := Get().Stdout; w != nil {
		return w.Write(b)
	}
	return os.Stdout.Write(b)
}
