package torture

import (
	"context"
	_ "embed" // for the source of the module
	"fmt"
	"io/fs"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/examples"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Workloads are the names of the workloads.
var Workloads = []string{"bank", "set", "register", "todo", "bulk"}

// layout is the default size of a test module. It has two workers, so that the test covers events that hop between Raft
// groups.
var layout = placement.Layout{Tasks: 4, Threads: 2, Workers: 2}

const (
	tortureModule = "Torture"
	todoModule    = "TodoAppModule"

	// keyLifetime is the number of appends after which a workload moves on to new keys.
	keyLifetime = 200
)

//go:embed module/module.go
var tortureSource string

func sourceOf(module string) (*bundle.Source, error) {
	if module == tortureModule {
		return &bundle.Source{Files: []bundle.File{{Name: "module.go", Text: tortureSource}}}, nil
	}
	source := &bundle.Source{}
	return source, fs.WalkDir(examples.Todo, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := examples.Todo.ReadFile(path)
		source.Files = append(source.Files, bundle.File{Name: d.Name(), Text: string(text)})
		return err
	})
}

// A workload performs the test's reads and writes. Its methods are called concurrently.
type workload interface {
	model
	// write appends one record whose key belongs to the given worker, so the append succeeds only if that worker is
	// available. id is positive and unique.
	write(ctx context.Context, s session, worker int, id int64) op
	// read returns the value of a key, in the form that the model expects.
	read(ctx context.Context, s session, key string) ([]int64, error)
}

// A load is a workload together with its state during a run.
type load struct {
	workload
	name, module string
	depots       []string
	history      *history
	lastID       atomic.Int64
	// failoverTimes holds the duration of each failover: the time from killing a leader until the next acknowledged
	// append.
	failoverTimes []time.Duration
}

func newLoad(name string, began time.Time) *load {
	l := &load{name: name, module: tortureModule, history: newHistory(began)}
	switch name {
	case "bank":
		l.workload, l.depots = bank{}, []string{"*transfers"}
	case "set":
		l.workload, l.depots = set{}, []string{"*elements"}
	case "register":
		l.workload, l.depots = register{}, []string{"*writes"}
	case "bulk":
		l.workload, l.depots = newBulk(), []string{bulkDepot}
	case "todo":
		l.workload, l.depots, l.module = &todo{lists: map[string]*todoList{}}, []string{userDepot, listDepot}, todoModule
	}
	return l
}

// writeTo performs the workload's next write. It picks a key that is stored on the given worker.
func (s session) writeTo(ctx context.Context, worker int) op {
	return s.write(ctx, s, worker, s.lastID.Add(1))
}

// idOn returns a new ID that hashes to a task of the given worker.
func (l *load) idOn(worker int) int64 {
	for {
		if id := l.lastID.Add(1); workerOf(id) == worker {
			return id
		}
	}
}

func workerOf(key any) int { return layout.WorkerOfTask(value.TaskOf(key, layout.Tasks)) }

// keyOn returns one of two keys that the worker owns, at random. The two keys change each time id reaches a multiple of
// keyLifetime.
//
// partitionKey converts a key to the value that the module partitions by.
func keyOn(worker int, id int64, partitionKey func(string) any) string {
	for n, skip := 0, rand.IntN(2); ; n++ {
		key := fmt.Sprintf("k%d-%d", id/keyLifetime, n)
		if workerOf(partitionKey(key)) != worker {
			continue
		}
		if skip--; skip < 0 {
			return key
		}
	}
}

func identity(key string) any { return key }

// bank is a workload that transfers money between accounts in a microbatch topology.
type bank struct{ accountModel }

func (bank) write(ctx context.Context, s session, worker int, id int64) op {
	o := op{
		Key: keyOn(worker, id, identity), To: keyOn(rand.IntN(layout.Workers), id, identity),
		Value: 1 + rand.Int64N(1000),
	}
	return s.append(ctx, o, "*transfers", map[string]any{"id": id, "from": o.Key, "to": o.To, "amount": o.Value})
}

func (bank) read(ctx context.Context, s session, key string) ([]int64, error) {
	accounts, err := selectInto[map[string]int64](ctx, s, "$$accounts", rama.Key(key))
	if err != nil {
		return nil, err
	}
	return []int64{accounts[0]["sent"], accounts[0]["received"]}, nil
}

// set is a workload for a stream topology. Each record moves to another task, and then adds an element to a set there.
type set struct{ setModel }

func (set) write(ctx context.Context, s session, worker int, id int64) op {
	key := keyOn(worker, id, identity)
	return s.append(ctx, op{Key: key, Value: id}, "*elements", map[string]any{"key": key, "element": id})
}

func (set) read(ctx context.Context, s session, key string) ([]int64, error) {
	return selectInto[int64](ctx, s, "$$sets", rama.Key(key), rama.All)
}

// register is a workload that overwrites values in a stream topology.
type register struct{ registerModel }

func (register) write(ctx context.Context, s session, worker int, id int64) op {
	key := keyOn(worker, id, identity)
	return s.append(ctx, op{Key: key, Value: id}, "*writes", map[string]any{"key": key, "value": id})
}

func (register) read(ctx context.Context, s session, key string) ([]int64, error) {
	return selectInto[int64](ctx, s, "$$registers", rama.Key(key), rama.NilToVal(0))
}
