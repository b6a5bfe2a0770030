package main

import (
	"context"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Note struct {
	Done bool
	Text string
}

// want (defn go-newNote [v1] (->Note false v1))
func newNote(text string) Note { return Note{Text: text} }

// want (defn go-shout [& args] (throw
// want (is (matches? "ann!" (app/go-shout "ann")))
func shout(s string) string { return s + "!" }

func upTo(_ []any, from int) int { return from }

func notes() *ModuleDef {
	return Module("Notes", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("user"))
		s := topologies.Stream("s")
		s.DeclarePState("$$notes", MapSchema(String, Object))
		s.Source("*in", Keys("*user"),
			LocalTransform("$$notes", Key("*user"), TermVal(M{
				"at": ops.NowMillis(), "id": ops.NewUUID(), "note": Call(newNote, "*user"), "task": ops.CurrentTaskID(),
			})),
			AckReturn(M{"said": Call(shout, "*user")}),
		)
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$counts", MapSchema(String, Long))
		mb.Source("*in", "%in", Invoke("%in").Out(Keys("*user")), Compound("$$counts", M{"*user": aggs.Count()}))
		topologies.Query("half", In("*n", "*by"), "*half", ops.Div("*n", "*by").Out("*half"), OriginPartition())
	})
}

func Main(ctx context.Context) error {
	c := NewCluster(OnDisk("never-written"))
	defer c.Close()
	c.Launch(ctx, notes(), Launch{Tasks: 4}) // want (rtest/launch-module! ipc app/Notes {:tasks 4 :threads 1})
	in, p := c.Depot("Notes", "*in"), c.PState("Notes", "$$notes")
	in.Append(ctx, M{"user": "ann"})                                // want {"s" {:said "ann!"}} (foreign-append!
	in.Append(ctx, M{"user": "\") #=(println 1) ;\n"})              // want {:user "\") #=(println 1) ;\n"}
	p.SelectOne(ctx, Key("ann"))                                    // want [{:at :any :id :any :note (app/->Note false "ann") :task :any}]
	p.SelectOne(ctx, Key("ann", "id"))                              // want left out: Select of \"$$notes\", because its result depends
	p.SelectOne(ctx, Key("ann", "note", "text"), View(ops.Take, 2)) // want (defn client-fn [v] (ws/Take v 2))
	p.Select(ctx, Key("nobody"), NilToVal(L{1, 2}), SRangeDynamic(ops.Count, upTo))
	// want [v1 v2] (go-upTo v1 v2))
	for n := any(nil); n == nil; {
		n, _ = c.PState("Notes", "$$counts").SelectOne(ctx, Key("ann")) // want [1] #(foreign-select (keypath "ann")
	}
	c.WaitForMicrobatch(ctx, "Notes", "mb", 2) // want ipc "workshop/Notes" "mb" 2)
	c.Query("Notes", "half").Invoke(ctx, 3, 2) // want 1.5 #(foreign-invoke-query
	c.Query("Notes", "half").Invoke(ctx, 3, 0) // want (is (thrown? Exception (foreign-invoke-query
	for i := range 100 {
		c.Query("Notes", "half").Invoke(ctx, i, 1) // want (cluster-1-part-1 ipc)
	}
	in.Append(ctx, M{"user": "bob", "text": strings.Repeat("😀", 12_000)}) // want (clojure.core/str "😀
	c.Invariant("holds", func(*invariant.State) error { return nil })     // want left out: the invariant \"holds\"
	return nil
}
