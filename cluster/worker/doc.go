// Package worker runs a subset of a module's task threads in one process, and connects them to the module's other
// workers and to clients.
//
// # Memory budget
//
// A Budget is divided as follows:
//
//   - 1/5 for the store's write buffers and block cache. When they are full, blocks are evicted, and writes wait for
//     a flush.
//   - 1/20 for decoded PState rows. Further rows are encoded.
//   - 1/20 for the filters that answer reads of absent PState rows. A filter that outgrows it is dropped.
//   - What the Go heap leaves, from 1/16 to 1/2, for encoded rows. Below 640 MB the maximum is lower, down to 1/7 at
//     200 MB. The oldest rows are overwritten.
//   - 1/8 for the intermediate rows of batch blocks. Further rows spill to disk.
//   - 1/8 for the input of each source of a microbatch. Further records wait for the next microbatch.
//   - 1/16 for client requests that wait for a task thread, divided as in inboxShares. When a
//     request's part is full, the worker stops reading from the sender.
//   - 1/16 for the NoAck appends of topologies that other workers have yet to store. When it is full, the module
//     begins no records, and leaves its clients' appends queued.
//   - 1/4 for one large result, or 256 MB from a budget of 640 MB. A larger request fails.
//   - 1/16 for all other large results. Further selects wait.
//
// A write buffer grows to 3/8 of the storage share (2/5 in an in-memory store), up to 64 MB. A busy worker has two of
// them, and the block cache gets the rest. While flushes fall behind there is a third, and the buffers take up to 9/8
// of the share. Smaller buffers cause more compactions.
//
// Decoded rows, batch rows, microbatch input and waiting requests are divided equally among the worker's task
// threads. A microbatch takes between 256 kB and 16 MB from each depot partition, if the partition has that much. A
// replica also has buffers of fixed size: 4 MB of recent log entries, and up to 16 MB of queued messages for each
// connection to another replica.
//
// Memory is allocated only when it is needed. Even with the fewest encoded rows, the shares add up to more than the
// budget, so a worker that fills all of them at once exceeds it.
//
// # Large results
//
// A worker encodes the result of a select or depot read while it reads the data, and holds one copy until the client
// has received it.
//
// A result is large from 256 kB. When large results fill their share, one select continues and the others wait for
// it. They stop waiting if its client has received nothing for 2 seconds, or is still receiving after 10 seconds; the
// worker can then exceed its budget. Smaller selects and depot reads never wait. A select of a single value is
// limited only to 256 MB, whatever the budget.
//
// A sorted range or a Subselect is gathered in decoded form before it is encoded. If its elements are small, such as
// numbers, it occupies several times its encoded size. If a PState has a custom key partitioner and another worker
// forwards the select, only the limit of 256 MB applies.
//
// # Garbage collection
//
// The worker sets Go's memory limit to the budget, less an eighth as a margin. If ramaworkshop is built with cgo, the
// storage share is allocated outside the Go heap and is subtracted as well. The node then relies on
// MALLOC_ARENA_MAX=1 and two related glibc variables, which it sets for its workers unless they are already set. The
// release binaries are built without cgo.
//
// The encoded rows are outside the Go heap too. After each collection, the worker shrinks their cache if the heap
// needs the memory, for example for a large result, and subtracts the cache from the limit.
//
// If the live data comes close to the limit or exceeds it, the worker raises the limit instead of collecting
// continuously. The heap can always grow by 16 MB between collections, or by half of the live data that contains
// pointers if that is more.
package worker
