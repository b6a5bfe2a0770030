//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

var Radio = Module("Radio", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*plays", Random)

	mb := topologies.Microbatch("count")
	mb.DeclarePState("$$songs", MapSchema(String, Long))
	mb.Source("*plays", "%plays",
		Invoke("%plays").Out("*song"),
		HashPartition("*song"),
		Compound("$$songs", M{"*song": aggs.Count()}),
	)

	topologies.Query("top", In(), "*top",
		// 1. On every task, select each song with its play count.
		OriginPartition(),
		// 2. Replace the next line with code that keeps the three most played songs.
		Let(L{}).Out("*top"),
	)
})

// The possible answers for Travels.
const (
	NotAnswered     = ""
	AllSongs        = "all songs with their play counts"
	ThreeOfEachTask = "three songs from each task"
	ThreeSongs      = "three songs in total"
)

// 3. Suppose that there are 16 tasks with 1,000 songs each. With aggs.TopMonotonic(3, ...), what is sent to
// the task where the query started?
var Travels = NotAnswered

// Main plays some songs and prints the top three: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Radio, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	plays := 0
	for i, song := range []string{"Jolene", "Imagine", "Waterloo", "Hurt", "Fernando"} {
		for range i + 1 { // each song is played once more than the previous one
			if _, err := c.Depot("Radio", "*plays").Append(ctx, song); err != nil {
				return err
			}
			plays++
		}
	}
	if err := c.WaitForMicrobatch(ctx, "Radio", "count", plays); err != nil {
		return err
	}
	top, err := c.Query("Radio", "top").Invoke(ctx)
	fmt.Println(Value(top))
	return err
}
