package rama

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

type countCost struct{}

// String returns the option's name for use in error messages.
func (countCost) String() string { return "CountCost" }

// CountCost runs the cluster as a simulation that measures the cost of each operation. The results are the same in
// every run, because events run in the order in which they were created. Read the results with Cluster.Cost and
// Cluster.TaskLoad.
//
//	cluster := NewCluster(CountCost)
var CountCost ClusterOption = countCost{}

func orderedSim(seed uint64) sched.Scheduler {
	s := sched.NewSim(seed)
	s.Ordered = true
	return s
}

// OperationCost is the mean cost of one kind of operation. An operation is all the work caused by one depot record, one
// query, or one select from a client. The work of a microbatch is divided among its records.
type OperationCost struct {
	// Count is the number of operations.
	Count int
	// Hops is the number of messages between different tasks. BytesSent is the size of the values in those messages.
	Hops, BytesSent float64
	// Tasks is the number of distinct tasks that do some of the work.
	Tasks float64
	// These fields count the PState rows that are read and written, and their sizes. A row is a top-level entry, an
	// element of a subindexed collection, or the stored size of such a collection. A lookup that finds nothing counts
	// as a row of 0 bytes.
	RowsRead, BytesRead, RowsWritten, BytesWritten float64
	// LongestEvent is the largest number of row reads plus row writes in a single event. Unlike the other costs, it is
	// not a mean.
	LongestEvent int
}

// Cost returns the mean cost of an operation since the cluster was created, or since ResetCost. It first waits until
// all records have been processed. The cluster must have the option CountCost. Operations have these names:
//
//	"*words"             a record of a depot, in stream topologies
//	"*events Post"       the same for a record of the struct type Post
//	"*words microbatch"  a record of a depot, in microbatch topologies
//	"query total"        a call of a query topology, including the queries that it invokes
//	"select $$counts"    a client's select
//
// Cost returns an error if no operation with the given name has run.
func (c *Cluster) Cost(module, operation string) (OperationCost, error) {
	op, err := c.operationCost(module, operation)
	return OperationCost{
		Count: op.Count, Hops: op.Hops, BytesSent: op.BytesSent, Tasks: op.Tasks, RowsRead: op.RowsRead,
		BytesRead: op.BytesRead, RowsWritten: op.RowsWritten, BytesWritten: op.BytesWritten,
		LongestEvent: int(op.LongestEvent),
	}, err
}

// Seeks returns the mean number of seeks of an operation, and of the rows that it reads in sequence. Each lookup is a
// seek, and so is the start of each scan. The arguments and errors are those of Cost.
func (c *Cluster) Seeks(module, operation string) (seeks, rowsInSequence float64, err error) {
	op, err := c.operationCost(module, operation)
	return op.Seeks, op.RowsInSequence, err
}

func (c *Cluster) operationCost(module, operation string) (cost.Operation, error) {
	if err := c.settleCost(); err != nil {
		return cost.Operation{}, fmt.Errorf("cost of %s: %w", operation, err)
	}
	var known []string
	for _, op := range cost.Summarize(c.meter).Operations {
		switch {
		case op.Module != module:
		case op.Name != operation:
			known = append(known, strconv.Quote(op.Name))
		default:
			return op, nil
		}
	}
	if len(known) == 0 {
		return cost.Operation{}, fmt.Errorf("cost of %s: module %q has run no operations", operation, module)
	}
	return cost.Operation{}, fmt.Errorf("cost of %s: module %q has run no such operation, only %s", operation, module,
		strings.Join(known, ", "))
}

// TaskLoad returns the units of work that each task of a module has done. Each record, each message sent or received,
// each row, and each kilobyte read or written counts as one unit.
//
// Like Cost, TaskLoad requires the CountCost option, and first waits until all records have been processed.
func (c *Cluster) TaskLoad(module string) ([]int64, error) {
	if err := c.settleCost(); err != nil {
		return nil, fmt.Errorf("task load: %w", err)
	}
	load := c.meter.Balance(module).TaskLoad
	if len(load) == 0 {
		return nil, fmt.Errorf("task load: module %q has run no operations", module)
	}
	return load, nil
}

// ResetCost waits until all records have been processed, and then discards the costs measured so far. Call it after the
// setup of a test, so that the setup is not measured.
func (c *Cluster) ResetCost() error {
	if err := c.settleCost(); err != nil {
		return fmt.Errorf("reset cost: %w", err)
	}
	c.meter.Reset()
	return nil
}

func (c *Cluster) settleCost() error {
	if c.err != nil {
		return c.err
	}
	if c.meter == nil {
		return errors.New("the cluster does not count costs: create it with NewCluster(CountCost)")
	}
	if sim, ok := c.sched.(*sched.Sim); ok && !sim.AwaitRetries() {
		return errors.New("some records remain unprocessed: check whether a topology is failing or paused")
	}
	return nil
}
