package task

import (
	"cmp"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// Memory holds the memory limits of one thread, in bytes. A zero field selects the default. The memory that Batch
// blocks use has a separate limit, Env.Room.
type Memory struct {
	// Rows is the total size of the row caches, summed over the thread's PState partitions.
	Rows int
	// Encoded, if not nil, is a second-level cache for rows evicted from the row caches. It is shared with other
	// threads.
	Encoded *pstate.EncodedCache
	// Input limits the total size of the depot records that one microbatch reads on this thread.
	Input int
}

// rowBudget divides the thread's row cache among its PState partitions. Partitions cannot evict each other's rows, so
// one of them could fill the cache and leave the others nothing. To prevent that, each gets an equal private reserve.
// The reserves take at most a quarter of the cache (half of the default cache), and the rest is shared.
func (e *Env) rowBudget() pstate.Budget {
	partitions := max(1, e.Program.Layout(1).MaxTasksPerThread()*len(e.Program.PStates))
	if e.Memory.Rows == 0 {
		return pstate.NewBudget(pstate.SharedBytes, min(pstate.OwnBytes, pstate.SharedBytes/partitions), e.Memory.Encoded)
	}
	reserve := min(pstate.OwnBytes, e.Memory.Rows/4/partitions)
	return pstate.NewBudget(e.Memory.Rows-reserve*partitions, reserve, e.Memory.Encoded)
}

// inputBytes returns the limit on the number of bytes that a microbatch reads from one depot partition.
func (e *Env) inputBytes() int {
	share := cmp.Or(e.Memory.Input/e.Program.Layout(1).MaxTasksPerThread(), maxPartitionBytes)
	return min(max(share, maxEventBytes/4), maxPartitionBytes)
}
