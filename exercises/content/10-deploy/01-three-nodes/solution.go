//go:build exercise

package main

// Start three nodes in a second terminal:
//
//	ramaworkshop cluster up --nodes 3
//
// How many of the three nodes can be down while the cluster is still able to launch a module?
var MayBeGone = 1
