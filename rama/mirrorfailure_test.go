package rama_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// usersModule returns a module whose topology calls onRecord. Its query throws for the key "invalid".
func usersModule(values Schema, onRecord func(k string)) *ModuleDef {
	return Module("Users", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("ingest")
		s.DeclarePState("$$names", MapSchema(String, values))
		s.Source("*in", "*k", Call(onRecord, "*k"), LocalSelect("$$names", Key("*k")).Out("*old"),
			LocalTransform("$$names", Key("*k"), TermVal(ops.Str("*k", "*old"))))
		topologies.Query("name", In("*k"), "*name", Assert(ops.Not(ops.Eq("*k", "invalid")), "invalid key"),
			LocalSelect("$$names", Key("*k")).Out("*name"), OriginPartition())
	})
}

// TestFailureNamesMirror checks that a failure names the mirrored module if, and only if, that module is at fault.
func TestFailureNamesMirror(t *testing.T) {
	t.Parallel()
	selects := []Stmt{Select("$$names", Key("*k")).Out("*name")}
	queries := []Stmt{InvokeQuery("name", "*k").Out("*name")}
	nests := []Stmt{InvokeQuery("nested", "*k").Out("*name")}
	appends := []Stmt{HashPartitionOf("*users", "*k"), DepotAppend("*users", "*k", FullAck)}
	for _, f := range []struct {
		name, fault, key string
		body             []Stmt
		want             string
	}{
		{"select", "blocked", "a", selects, "Users"},
		{"query", "blocked", "a", queries, "Users"},
		{"nested query", "blocked", "a", nests, "Users"},
		{"append", "blocked", "a", appends, "Users"},
		{"select", "unreadable", "a", selects, "Users"},
		{"query", "unreadable", "a", queries, "Users"},
		{"nested query", "unreadable", "a", nests, "Users"},
		{"append", "unreadable", "a", appends, "Users"},
		{"invalid argument", "healthy", "invalid", queries, ""},
		{"invalid path", "healthy", "a", []Stmt{Select("$$names", Key("*k"), Nth(1)).Out("*name")}, ""},
	} {
		t.Run(f.fault+"/"+f.name, func(t *testing.T) {
			if f.fault == "blocked" {
				suite.OnlyMedium(t) // it waits for timeouts
			}
			t.Parallel()
			blocks := func(k string) {
				if k == "block" {
					<-t.Context().Done()
				}
			}
			c := start(t, t.TempDir(), usersModule(String, blocks), 1)
			users := c.Depot("Users", "*in")
			if _, err := users.Append(t.Context(), "a"); err != nil {
				t.Fatal(err)
			}
			if f.fault == "unreadable" {
				fails := func(string) (string, error) { return "", errors.New("cannot convert") }
				update(t, c, usersModule(Migrated(String, "m", fails), blocks))
			}
			orders := Module("Orders", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", Random, Global)
				setup.MirrorPState("$$names", "Users", "$$names")
				setup.MirrorDepot("*users", "Users", "*in")
				setup.MirrorQuery("name", "Users", "name")
				topologies.Query("nested", In("*k"), "*name", InvokeQuery("name", "*k").Out("*name"), OriginPartition())
				// The requests leave from task 1, whose thread is not the one that times out the record.
				body := append([]Stmt{DirectPartition(1)}, f.body...)
				topologies.Stream("stream").Source("*in", "*k", body...)
				topologies.Microbatch("batch").Source("*in", "%batch", append([]Stmt{Invoke("%batch").Out("*k")}, body...)...)
				if f.fault == "blocked" {
					setup.SetOption("nested", "topology.query.timeout.millis", 1500)
					setup.SetOption("stream", "topology.stream.timeout.seconds", 2)
					setup.SetOption("batch", "topology.microbatch.phase.timeout.seconds", 2)
				}
			})
			if err := c.Launch(t.Context(), orders, Launch{Tasks: 2, Threads: 2}); err != nil {
				t.Fatal(err)
			}
			if f.fault == "blocked" {
				users.AppendAsync(t.Context(), "block", AppendAck)
			}

			appended := c.Depot("Orders", "*in").AppendAsync(t.Context(), f.key)
			suite.Eventually(t, "the failures name the module "+f.want, func() bool {
				records, _ := Engine(c).Failing(t.Context(), "Orders", "stream")
				batch, _ := Engine(c).(*engine.Cluster).Leads(t.Context(), "Orders", "batch")
				isNamed := len(records) == 1 && records[0].Why.Mirror == f.want && records[0].OnlyWaits == (f.fault == "blocked")
				return isNamed && batch.Why != nil && batch.Why.Mirror == f.want
			})
			if f.fault == "blocked" {
				return
			}
			_, err := appended.Wait(timeoutContext(t))
			if _, ok := errors.AsType[*TopologyError](err); !ok {
				t.Fatalf("the append returns %v", err)
			}
			if strings.Contains(err.Error(), "(mirrored module Users)") != (f.want != "") {
				t.Errorf("the append returns %v", err)
			}
		})
	}
}
