//go:build exercise

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Play records that a listener played a song.
type Play struct{ Song, Listener string }

var add = RamaFn("add", In("$$p", "*k"),
	LocalTransform("$$p", Key("*k"), Term(func(n any) int {
		if n == nil {
			return 1
		}
		return int(n.(int64)) + 1
	})),
	Emit("*k"))

var Plays = Module("Plays", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*plays", Random)

	mb := topologies.Microbatch("count")
	mb.DeclarePState("$$songs", MapSchema(String, Long))
	mb.DeclarePState("$$listeners", MapSchema(String, Long))
	mb.Source("*plays", "%plays",
		Invoke("%plays").Out(Keys("*song", "*listener")),
		HashPartition("*song"),
		Call(add, "$$songs", "*song"),
		HashPartition("*listener"),
		Call(add, "$$listeners", "*listener"),
	)
})

// cuts is the number of power failures to simulate. Main sets it.
var cuts int

// power simulates a crash by failing the event that calls it.
func power() error {
	if cuts == 0 {
		return nil
	}
	cuts--
	return errors.New("the power is off")
}

// The possible answers for Mails.
const (
	NotAnswered = ""
	Once        = "once: a microbatch topology does everything exactly once"
	OnceOrMore  = "once or more: the retry can send it again"
	Never       = "never: a failed microbatch has no effects"
)

// Suppose that power is replaced by a Go function that sends an email for each play. If a play's microbatch
// fails and is retried, how many times is its email sent?
var Mails = OnceOrMore

// Main plays one song for Bob during a power failure: ramaworkshop run main.go
func Main(ctx context.Context) error {
	clock := StartSimTime() // a simulated clock that moves only when you call Advance
	defer clock.Close()
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Plays, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	cuts = 1
	if _, err := c.Depot("Plays", "*plays").Append(ctx, Play{"Waterloo", "bob"}); err != nil {
		fmt.Println(err)
	}
	clock.Advance(time.Second) // allow time for the retry
	song, err := c.PState("Plays", "$$songs").SelectOne(ctx, Key("Waterloo"))
	if err != nil {
		return err
	}
	bob, err := c.PState("Plays", "$$listeners").SelectOne(ctx, Key("bob"))
	fmt.Println("plays of Waterloo:", song, "- plays of bob:", bob)
	return err
}
