//go:build exercise

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Play records that a listener played a song.
type Play struct{ Song, Listener string }

var Plays = Module("Plays", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*plays", Random)

	s := topologies.Stream("count")
	s.DeclarePState("$$songs", MapSchema(String, Long))
	s.DeclarePState("$$listeners", MapSchema(String, Long))
	s.Source("*plays", Keys("*song", "*listener"),
		HashPartition("*song"),
		LocalTransform("$$songs", Key("*song"), NilToVal(0), Term(ops.Inc)),
		HashPartition("*listener"),
		Call(power),
		LocalTransform("$$listeners", Key("*listener"), NilToVal(0), Term(ops.Inc)),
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
var Mails = NotAnswered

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
	appended := c.Depot("Plays", "*plays").AppendAsync(ctx, Play{"Waterloo", "bob"})
	clock.Advance(3 * time.Minute) // allow time for timeouts and retries
	if _, err := appended.Wait(ctx); err != nil {
		fmt.Println(err)
	}
	song, err := c.PState("Plays", "$$songs").SelectOne(ctx, Key("Waterloo"))
	if err != nil {
		return err
	}
	bob, err := c.PState("Plays", "$$listeners").SelectOne(ctx, Key("bob"))
	fmt.Println("plays of Waterloo:", song, "- plays of bob:", bob)
	return err
}
