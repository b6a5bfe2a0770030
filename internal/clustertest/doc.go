// Package clustertest runs the workers of a module, and a client, in one test process.
//
// The workers are those of package worker. They communicate over an in-memory network with the same protocol as
// separate processes. There are no nodes or conductors: a [Cluster] launches, updates and restarts the workers itself.
//
// Workers share no memory or storage, so every message between them is encoded and decoded.
package clustertest
