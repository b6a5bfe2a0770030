// Package engine compiles modules, hosts them in this process, and routes client calls to their tasks.
//
// A [Module] is plain data that package rama builds. A [Cluster] checks it against the stored data, numbers its
// objects, and starts its threads under a scheduler. A [Router] resolves names, chooses the task for each call, and
// waits for the answer. A Cluster embeds a Router, and a client of a remote cluster uses a Router without a Cluster.
//
// Everything that runs on a task is in the subpackages. No package under engine imports a package under cluster.
package engine
