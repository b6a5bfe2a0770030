// Package netfault simulates network partitions in a cluster that runs on one machine. An isolated node and its workers
// keep running, but cannot exchange messages with the processes of other nodes. The machine's network configuration
// does not change.
//
// The environment variable [Variable] gives each process the name of its node and the directory that lists the isolated
// nodes. A process sends its node's name with every gRPC call and link. The server refuses calls and links that cross a
// partition, and closes existing ones when a partition begins.
//
// A partition can also separate just two nodes (see [LinkName]). That kind of partition does not block gossip.
//
// The CLI and client programs are not nodes, so they always reach both sides. If the variable is not set, the package
// has no effect.
package netfault
