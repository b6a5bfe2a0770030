//go:build exercise

package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// seconds is the longest duration of the load.
const seconds = 30

// CreateList is one of the app's commands.
type CreateList struct {
	ListID         UUIDValue
	Username, Name string
}

// Report is what the client observed. The app ignores this record, and the grader reads it from the depot.
type Report struct {
	Username                              string
	StartMillis, EndMillis, SlowestMillis int64
	Acknowledged, Failed, Stale           int
}

// createAndRead creates a list and reads it back. It does not retry anything.
func createAndRead(ctx context.Context, c *Cluster, r *Report) error {
	id, name := NewUUID(), fmt.Sprint(r.StartMillis, "-", r.Acknowledged)
	command := CreateList{ListID: id, Username: r.Username, Name: name}
	if _, err := c.Depot("TodoAppModule", "*listDepot").Append(ctx, command); err != nil {
		return err
	}
	r.Acknowledged++
	got, err := c.PState("TodoAppModule", "$$lists").SelectOne(ctx, Key(id, "name"))
	if err == nil && got != name {
		r.Stale++ // the read missed a write that had been acknowledged
	}
	return err
}

// observer remembers what the cluster looked like earlier in the run.
type observer struct {
	firstTerm map[int]uint64  // by worker
	wasUp     map[string]bool // by replica
}

// failedOver reports whether a worker has lost a replica during the run, and has elected a new leader.
func (o observer) failedOver(ctx context.Context, c *Cluster) bool {
	replicas, err := c.Replicas(ctx, "TodoAppModule")
	if err != nil {
		return false // the next call asks again
	}
	elected := map[int]bool{}
	for _, r := range replicas {
		if r.Role == "leader" {
			if len(o.wasUp) == 0 { // the first call
				o.firstTerm[r.Worker] = r.Term
			}
			elected[r.Worker] = r.Term > o.firstTerm[r.Worker]
		}
	}
	for _, r := range replicas {
		name := fmt.Sprintf("worker %d on %s", r.Worker, r.Node)
		if r.Role != "unavailable" {
			o.wasUp[name] = true
		} else if o.wasUp[name] && elected[r.Worker] {
			fmt.Printf("%s is unavailable, and worker %d has a new leader\n", r.Node, r.Worker)
			return true
		}
	}
	return false
}

// Main puts the app under load: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c, err := OpenCluster(ctx, "")
	if err != nil {
		return err
	}
	defer c.Close()

	start := time.Now()
	r := Report{Username: "load", StartMillis: start.UnixMilli()}
	o := observer{map[int]uint64{}, map[string]bool{}}
	for done := false; !done && time.Since(start) < seconds*time.Second; {
		done = o.failedOver(ctx, c) // one more second of load then tests the new leader
		before, slowest := r.Acknowledged, int64(0)
		for second := time.Now(); time.Since(second) < time.Second; time.Sleep(50 * time.Millisecond) {
			sent := time.Now()
			if err := createAndRead(ctx, c, &r); err != nil {
				if r.Acknowledged == 0 {
					return err // the app was not available to begin with
				}
				r.Failed++
				fmt.Println("error:", err)
			}
			slowest = max(slowest, time.Since(sent).Milliseconds())
		}
		r.SlowestMillis = max(r.SlowestMillis, slowest)
		fmt.Printf("%3.0f s: %2d acknowledged, slowest %4d ms\n", time.Since(start).Seconds(), r.Acknowledged-before, slowest)
	}
	r.EndMillis = time.Now().UnixMilli()
	fmt.Printf("Total: %d acknowledged, %d failed, %d stale reads, slowest %d ms\n", r.Acknowledged, r.Failed, r.Stale,
		r.SlowestMillis)
	_, err = c.Depot("TodoAppModule", "*userDepot").Append(ctx, r)
	return err
}
