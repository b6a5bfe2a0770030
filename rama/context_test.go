package rama_test

import (
	"context"
	"errors"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

func TestCanceledContextPreventsEveryCall(t *testing.T) {
	define := func(name string) *ModuleDef {
		return Module(name, func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			mb := topologies.Microbatch("count")
			mb.DeclarePState("$$n", MapSchema(String, Long))
			mb.Source("*in", "%in", Invoke("%in").Out("*k"), Compound("$$n", M{"*k": aggs.Count()}))
			topologies.Query("echo", In("*x"), "*x", OriginPartition())
		})
	}
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(t.Context(), define("M"), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	in, n := c.Depot("M", "*in"), c.PState("M", "$$n")
	errorOf := func(_ any, err error) error { return err }
	// Repeat the calls, because a read takes one of two code paths, depending on timing. It runs on the caller's
	// goroutine if the task thread is asleep, and on the task thread otherwise.
	for range 100 {
		for name, err := range map[string]error{
			"Select":            errorOf(n.Select(ctx, Key("a"))),
			"SelectOne":         errorOf(n.SelectOne(ctx, Key("a"))),
			"SelectInto":        n.SelectInto(ctx, new(any), Key("a")),
			"Proxy":             errorOf(n.Proxy(ctx, []Nav{Key("a")}, nil)),
			"Append":            errorOf(in.Append(ctx, "a")),
			"AppendAsync":       errorOf(in.AppendAsync(ctx, "a", NoAck).Wait(t.Context())),
			"Info":              errorOf(in.Info(ctx)),
			"PartitionInfo":     errorOf(in.PartitionInfo(ctx, 0)),
			"Read":              errorOf(in.Read(ctx, 0, 0, 0)),
			"Invoke":            errorOf(c.Query("M", "echo").Invoke(ctx, 1)),
			"Modules":           errorOf(c.Modules(ctx)),
			"Migrations":        errorOf(c.Migrations(ctx, "M")),
			"MicrobatchInfo":    errorOf(c.MicrobatchInfo(ctx, "M", "count")),
			"WaitForMicrobatch": c.WaitForMicrobatch(ctx, "M", "count", 0),
			"ResumeMicrobatch":  c.ResumeMicrobatch(ctx, "M", "count"),
			"PauseMicrobatch":   c.PauseMicrobatch(ctx, "M", "count"),
			"Launch":            c.Launch(ctx, define("Other"), Launch{Tasks: 1}),
			"Update":            c.Update(ctx, define("M")),
			"Destroy":           c.Destroy(ctx, "M"),
		} {
			if !errors.Is(err, context.Canceled) {
				t.Fatalf("%s returned %v", name, err)
			}
		}
	}
	if info, err := c.MicrobatchInfo(t.Context(), "M", "count"); err != nil || info.Paused || info.Records+info.Waiting > 0 {
		t.Errorf("a canceled call had an effect: %+v, %v", info, err)
	}
}
