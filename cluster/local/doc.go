// Package local runs a cluster on one machine, for learners. Each node is a process that listens on loopback
// addresses. All files are in one directory:
//
//	cluster.json   the nodes and their addresses
//	cut/           the partitioned nodes (package netfault)
//	NODE/          the data of a node
//	NODE.log       the log of a node
//
// Commands that change the cluster hold a file lock. The lock file is outside the cluster's directory, because
// [Cluster.Down] deletes that directory.
//
// There are no PID files. A node is found in the process table by the data directory in its command line, so a crash
// leaves neither stale PIDs nor untracked processes.
package local
