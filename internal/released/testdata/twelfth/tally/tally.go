// Package tally is the unreplicated module that write/cluster.sh deploys.
package tally

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// Tally counts how often each topology has processed each record.
var Tally = Module("Tally", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*numbers", Random)

	stream := topologies.Stream("stream")
	stream.DeclarePState("$$streamed", MapSchema(Long, Long))
	stream.Source("*numbers", "*n",
		HashPartition("*n"),
		Compound("$$streamed", M{"*n": aggs.Count()}),
	)

	microbatch := topologies.Microbatch("microbatch")
	microbatch.DeclarePState("$$batched", MapSchema(Long, Long))
	microbatch.Source("*numbers", "%numbers",
		Invoke("%numbers").Out("*n"),
		HashPartition("*n"),
		Compound("$$batched", M{"*n": aggs.Count()}),
	)
})
