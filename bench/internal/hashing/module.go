// Package hashing defines a CPU-bound Rama module for the benchmark "native". The benchmark runs the module both
// in-process and as a deployed binary, and compares the speeds.
package hashing

import . "github.com/ramaworkshop/ramaworkshop/rama"

// The redeployment benchmark edits this constant to get a new version of the module.
const version = 1

// Hashing is a CPU-bound module. For each appended integer n, it runs n rounds of hashing and returns the result in the
// ack.
var Hashing = Module("Hashing", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*rounds", Random)
	topologies.Stream("hash").Source("*rounds", "*n", Call(hash, "*n").Out("*sum"), AckReturn("*sum"))
})

func hash(rounds int) int64 {
	var counts [256]int64
	x := uint64(version)
	for range rounds {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
		counts[x&255]++
	}
	return counts[x&255]
}
