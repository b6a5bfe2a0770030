// Package netfault simulates network partitions in a cluster that runs on one machine. An isolated node and its workers
// keep running, but cannot exchange messages with the processes of other nodes. The machine's network configuration
// does not change.
//
// The environment variable [Variable] tells each process its node's name, and which directory lists the isolated nodes.
// A process sends the node name with every gRPC call and every connection of package link. The server refuses calls and
// connections that cross a partition, and closes existing ones when a partition begins.
//
// A partition can also separate just two nodes (see [LinkName]). That kind of partition does not block gossip.
//
// The CLI and client programs are not nodes, so they always reach both sides of a partition. If the environment
// variable is not set, the package has no effect.
package netfault
