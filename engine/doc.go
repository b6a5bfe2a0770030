// Package engine compiles modules, hosts them in this process, and routes client calls to their tasks.
//
// A [Module] is plain data that package rama builds. A [Cluster] checks it against the stored data, numbers its
// objects, and starts its threads under a scheduler. A [Router] resolves names, chooses the task for each call, and
// waits for the answer. A Cluster embeds a Router, and a client of a remote cluster uses a Router without a Cluster.
//
// Everything that runs on a task is in the subpackages. No package under engine imports a package under cluster.
//
// # Memory budget
//
// An in-process cluster gives the store 1/5 of its budget on disk, and 1/4 in memory. The cache of encoded rows gets
// 15/32 on disk with cgo, and otherwise 1/4.
//
// Whatever is in the Go heap counts twice, because by default the heap grows to twice its live size. Without cgo,
// that includes the store. Each module also gets 1/16 each for decoded rows, batch rows and microbatch input. Without
// a budget, these three have fixed sizes for each thread, such as 32 to 64 MB of decoded rows. The
// filters of absent PState rows may take as much again as the decoded rows.
//
// With glibc, the store returns the allocator's free pages to the system after each flush and on close.
package engine
