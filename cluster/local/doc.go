// Package local runs a cluster on one machine, for those who learn: a process for each node, on addresses that only
// this machine reaches, with everything it has in one folder.
//
//	cluster.json   which nodes there are, and their addresses
//	cut/           which nodes are cut off from the others (package netfault)
//	NODE/          the data of a node
//	NODE.log       what it says
//
// Who changes the cluster holds a lock beside the state of the workshop, for this folder comes and goes.
//
// Which processes are the cluster's is read from the machine and not from a file: a node's command line names its data
// folder, which no other process does. So a crash leaves nothing that could be mistaken, and nothing that is not found.
package local
