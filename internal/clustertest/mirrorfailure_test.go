package clustertest_test

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// An answer from another process still shows whether the record or the mirrored module is at fault.
func TestBlameForAMirrorsError(t *testing.T) {
	t.Parallel()
	users := func(values Schema) *ModuleDef {
		return Module("Users", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random)
			s := topologies.Stream("s")
			byLength := KeyPartitioner(func(n int, key any) int { return len(key.(string)) % n })
			s.DeclarePState("$$p", MapSchema(String, values), byLength)
			s.Source("*d", "*k", PathPartition("$$p", Key("*k")), LocalTransform("$$p", Key("*k"), TermVal("v")))
			topologies.Query("q", In("*k"), "*v", PathPartition("$$p", Key("*k")), LocalSelect("$$p", Key("*k")).Out("*v"),
				OriginPartition())
		})
	}
	c, err := clustertest.New(t.TempDir(), 1, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	appendTo := func(module, depot string, v any) error {
		p, err := c.Append(module, depot, v, task.FullAck)
		if err == nil {
			_, err = p.Wait(t.Context())
		}
		return err
	}
	launchModule(t, c, users(String), 2)
	if err := appendTo("Users", "*d", "a"); err != nil {
		t.Fatal(err)
	}
	broken, err := ramabridge.Module(users(Migrated(String, "m", func(string) (string, error) {
		return "", errors.New("cannot convert")
	})))
	if err == nil {
		err = c.Update(t.Context(), broken, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	launchModule(t, c, Module("Feed", func(setup *Setup, topologies *Topologies) {
		setup.MirrorPState("$$p", "Users", "$$p")
		setup.MirrorQuery("q", "Users", "q")
		for name, read := range map[string]Stmt{
			"select": Select("$$p", Key("*k")).Out("*v"), "query": InvokeQuery("q", "*k").Out("*v"),
		} {
			setup.DeclareDepot("*"+name, Random)
			topologies.Stream(name).SourceWith(SourceOptions{Depot: "*" + name, Retry: NoRetry}, "*k", read)
		}
	}), 1)
	for _, depot := range []string{"*select", "*query"} {
		// The partitioner panics for a number, and the value of "a" is unreadable.
		for key, want := range map[any]string{int64(7): "", "a": "Users"} {
			err := appendTo("Feed", depot, key)
			if f, ok := errors.AsType[*task.Failure](err); !ok || f.Mirror != want || want != "" && f.Cause != task.CausePath {
				t.Errorf("%s of %v: got %#v, want the mirror %q", depot, key, err, want)
			}
		}
	}
}
