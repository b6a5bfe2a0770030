//go:build exercise

package main

// Start three nodes at the prompt (press 8):
//
//	ramaworkshop cluster up --nodes 3
//
// How many of the three nodes can be down while the cluster is still able to launch a module?
var MayBeGone = -1
