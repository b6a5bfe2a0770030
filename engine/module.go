package engine

import (
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Module is what a program defines: depots, and topologies with their PStates.
type Module struct {
	Name    string
	At      dataflow.Pos
	Depots  []Depot
	Streams []*Topology
	// Microbatches are the microbatch topologies; what their sources bind is a fragment variable.
	Microbatches []*Topology
	Queries      []*Query
	Globals      []TaskGlobal
	Mirrors      []Mirror
	Options      []Option
	// Settings and Secrets are the names of those that the module's definition has read.
	Settings, Secrets []string
	// Types are record types that belong to the module, in addition to those in its schemas and dataflow.
	Types []reflect.Type
	// ProgramTypes are all named types of the program that defines the module, or nil if they are not known.
	ProgramTypes []reflect.Type
	// Confirmed lists the accepted warnings and changes of record types, by their object.
	Confirmed map[string][]string
	// RefuseWarnings refuses an update, or a launch on existing data, whose plan has a warning.
	RefuseWarnings bool
	// Waiting is optional. It is called with the progress of the migrations that an update is waiting for.
	Waiting func(progress string)
	// Errs are mistakes that were met while the module was built.
	Errs []error
	// Rebuild runs the module's definition again, as a new worker process would. It may be nil.
	Rebuild func() (*Module, error)
}

// Depot is a depot, and where it is declared.
type Depot struct {
	depot.Definition
	At dataflow.Pos
	// PartitionOrigin is the function of HashBy or PartitionBy, for tools that print the program. It may be nil.
	PartitionOrigin dataflow.Callee
}

// TaskGlobal is a task global, and where it is declared.
type TaskGlobal struct {
	task.TaskGlobal
	At dataflow.Pos
}

// Mirror is the name that an object of another module has in this one; a PState's begins with $$, a
// depot's with *.
type Mirror struct {
	Name, Module, Object string
	At                   dataflow.Pos
	Query                bool // it is a query topology
}

// PState is a PState, and where it is declared.
type PState struct {
	pstate.Definition
	At dataflow.Pos
	// KeyOrigin is the Go function of KeyPartitioner, for tools that print the program. It may be nil.
	KeyOrigin any
}

// Topology is a stream or microbatch topology.
type Topology struct {
	Name    string
	At      dataflow.Pos
	PStates []*PState
	Sources []Source
}

// Query is a query topology.
type Query struct {
	Name string
	At   dataflow.Pos
	In   []dataflow.Bind
	Out  string
	Body []dataflow.Stmt
}

// Source is what a topology does with the records of a depot.
type Source struct {
	Depot string
	At    dataflow.Pos
	In    dataflow.Bind
	Body  []dataflow.Stmt
	// ID tells several sources of one depot apart.
	ID     string
	Start  task.Start
	Retry  task.Retry
	AckAgg func(vs []any) (any, error)
	// AckOrigin is what AckAgg was made from, for tools that print the program. It may be nil.
	AckOrigin dataflow.Callee
}

// Launch says how a module runs.
type Launch struct {
	// Tasks is the number of partitions of everything: a power of two, fixed for good.
	Tasks int
	// Threads run the tasks; 0 means 1. Workers are the processes around the threads; 0
	// means 1, and a cluster in this process only counts them.
	Threads, Workers int
	// ReplicationFactor is the number of replicas of each worker; 0 means 1. Only a simulation runs several replicas in
	// one process.
	ReplicationFactor int

	// ID is what a new module is called in the key space; 0 takes the next free number.
	ID uint32
	// After is what the module before an update has kept (see Cluster.ModuleMetadata), in a process that goes on with its
	// data, and Delete are the objects whose data the update deletes.
	After  []byte
	Delete []string
	// RecheckFeeds, with After, refuses the launch if the records that have arrived since the check would damage data.
	RecheckFeeds bool
	// TryMigrations makes Router.Check report what the migrations do to a sample of the data.
	TryMigrations bool
	// FromBackup tells Router.Check that After describes a backup, and not the running module of that name.
	FromBackup bool
	// Options are those that were set while the module ran, where they are kept elsewhere than with its data.
	Options []Option
}
