package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func awaitCancel(ctx context.Context) int {
	<-ctx.Done()
	return 0
}

// faultyUsers returns a module whose objects fail in many ways once it is broken.
func faultyUsers(broken bool) *ModuleDef {
	return Module("Users", func(setup *Setup, topologies *Topologies) {
		values, migration := Schema(String), []Option{}
		if broken {
			values = Migrated(String, "m", func(string) (string, error) { return "", errors.New("cannot convert") })
			migration = append(migration, DepotMigration("m", func(v any) any { return v.(int64) }))
		}
		setup.DeclareDepot("*migrated", Random, migration...)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, values))
		read := LocalSelect("$$p", Key("*k")).Out("*v")
		source := func(depot string, body ...Stmt) {
			setup.DeclareDepot(depot, Random)
			s.SourceWith(SourceOptions{Depot: depot, Retry: NoRetry}, "*k", body...)
		}
		source("*fill", AllPartition(), LocalTransform("$$p", Key("*k"), TermVal("v")))
		source("*reads", read)
		source("*hops", DirectPartition(0), DirectPartition(1), read)
		source("*forwards", DepotAppend("*migrated", "*k"))
		source("*throws", Throw("invalid"))
		source("*waits", Async(awaitCancel))
		query := func(name string, body ...Stmt) {
			topologies.Query(name, In("*k"), "*v", append(body, OriginPartition())...)
		}
		query("reads", read)
		query("hops", DirectPartition(0), DirectPartition(1), read)
		query("waits", Async(awaitCancel).Out("*v"))
		query("timesOut", Async(awaitCancel).Out("*v"))
		query("throws", Call(func(k string) int { return len(k[9:]) }, "*k").Out("*v"))
		setup.SetOption("waits", "topology.query.async.timeout.seconds", 1)
		setup.SetOption("", "topology.stream.async.timeout.seconds", 1)
		setup.SetOption("timesOut", "topology.query.timeout.millis", 1000)
	})
}

// usersCalls has a request for each object of faultyUsers. Those that throw are the only ones that blame their input.
var usersCalls = []string{
	"$$p", "*migrated", "*reads", "*hops", "*forwards", "*waits", "*throws",
	"reads", "hops", "waits", "timesOut", "throws",
}

// callMirror declares a mirror of an object, and returns a statement that uses it with the value *k.
func callMirror(setup *Setup, module, object string) Stmt {
	switch object[0] {
	case '$':
		setup.MirrorPState("$$theirs", module, object)
		return Select("$$theirs", Key("*k"))
	case '*':
		setup.MirrorDepot("*theirs", module, object)
		return Do(HashPartitionOf("*theirs", "*k"), DepotAppend("*theirs", "*k", FullAck))
	}
	setup.MirrorQuery("*theirs", module, object)
	return InvokeQuery("*theirs", "*k")
}

// caller returns a module in which each kind of topology uses another module's object from its second worker.
func caller(name, module, object string) *ModuleDef {
	return Module(name, func(setup *Setup, topologies *Topologies) {
		call := callMirror(setup, module, object)
		setup.DeclareDepot("*stream", Random)
		topologies.Stream("s").SourceWith(SourceOptions{Depot: "*stream", Retry: NoRetry}, "*k",
			DirectPartition(0), DirectPartition(1), call)
		setup.DeclareDepot("*microbatch", Random)
		topologies.Microbatch("mb").Source("*microbatch", "%b", Invoke("%b").Out("*k"), DirectPartition(1), call)
		if object[0] != '*' {
			topologies.Query("q", In("*k"), "*k", DirectPartition(0), DirectPartition(1), call, OriginPartition())
		}
	})
}

// Whatever the request, the topology and the route, a failure blames either its input or the module that has failed.
func TestBlameAcrossModules(t *testing.T) {
	for _, object := range usersCalls {
		t.Run(object, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { checkBlame(t, object) })
		})
	}
}

func checkBlame(t *testing.T, object string) {
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	must(t, err)
	defer c.Close()
	launch := func(def *ModuleDef) {
		m, err := ramabridge.Module(def)
		must(t, err)
		must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 2, Threads: 2}))
	}
	appendTo := func(module, depot string) error {
		p, err := c.Append(module, depot, "a", task.FullAck)
		must(t, err)
		return errorOf(p.Wait(t.Context()))
	}
	launch(faultyUsers(false))
	must(t, appendTo("Users", "*fill"))
	broken, err := ramabridge.Module(faultyUsers(true))
	must(t, err)
	must(t, c.Update(t.Context(), broken, nil))
	launch(caller("Near", "Users", object))
	failures := map[string]error{}
	modules := []string{"Far", "Near"}
	if object[0] == '*' {
		launch(caller("Far", "Near", "*stream"))
	} else {
		launch(caller("Far", "Near", "q"))
		for _, m := range modules {
			failures[m+" query"] = errorOf(c.Invoke(t.Context(), m, "q", []any{"a"}))
		}
	}
	for _, m := range modules {
		failures[m+" stream"] = appendTo(m, "*stream")
		must(t, appendTo(m, "*microbatch"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		failures[m+" microbatch"] = c.WaitForMicrobatch(ctx, m, "mb", 1)
		cancel()
		// The microbatch is retried forever. In a batch of Users, its record could fail before that of the next module.
		must(t, c.Destroy(t.Context(), m))
		synctest.Wait()
	}
	want := "input false, mirror Users"
	if object == "throws" || object == "*throws" {
		want = "input true, mirror "
	}
	for where, err := range failures {
		f, ok := errors.AsType[*task.Failure](err)
		if !ok {
			t.Errorf("%s: got %v, want a failure", where, err)
		} else if got := fmt.Sprint("input ", task.BlamesInput(f), ", mirror ", f.Mirror); got != want {
			t.Errorf("%s: got %q, want %q: %v", where, got, want, err)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }
