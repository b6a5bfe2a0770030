package main

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Order struct{ User, Cents int64 }

type Unseen struct{ N int64 }

// want (get *m "blue")
var Blue = RamaFn("blue", In("*m"), Emit(ops.Get("*m", "blue")))

var Pair = RamaOp("pair", In(), Emit(1, 2))

var KeyForms = Module("KeyForms", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	setup.DeclareDepot("*copies", HashBy("grey")) // want (get data "grey")
	s := topologies.Stream("s")
	s.DeclarePState("$$votes", MapSchema(String, MapSchema(String, Long)))
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"email": String}))
	s.DeclarePState("$$listed", MapSchema(String, FixedKeys{"bio": String})) // want {"bio" String}
	s.Source("*in", "*k",
		Let(M{"green": 1}).Out("*new"),                                             // want {"green" 1}
		LocalTransform("$$votes", Key("*k"), TermVal(ops.Assoc("*new", "tan", 2))), // want (assoc *new "tan" 2)
		LocalSelect("$$votes", Key("*k")).Out("*votes"),
		ops.Println(ops.Get("*votes", "red"), Blue.Call("*votes")),     // want (get *votes "red")
		LocalSelect("$$votes", All).Out(Elems("*poll", Keys("*pink"))), // want {*pink "pink"}
		LocalSelect("$$votes", Subselect(MapVals)).Out("*all"),
		Loop(In("*rest", "*all"), Emit(ops.First("*rest"))).Out(Keys("*teal")),        // want {*teal "teal"}
		If("*k", Let(M{"gold": 0}).Out("*either")).Else(Let("*votes").Out("*either")), // want {"gold" 0}
		InvokeQuery("votes", "*either").Out(Keys("*lime")),                            // want {*lime "lime"}
		LocalSelect("$$users", Key("*k")).Out("*user"),
		Filter(ops.Contains("*user", "email")),                  // want (contains? *user :email)
		LocalTransform("$$users", Key("*k", "*k"), TermVal("")), // want (keypath *k (keyword *k))
		LocalSelect("$$listed", Key("*k"), MapKeys),
		ops.Println(ops.Get(M{"letter": 1}, "*k")), // want (get {"letter" 1} *k)
		ops.Println(ops.Get(Order{}, "*k")),        // want (get (->Order 0 0) (keyword *k))
		DepotAppend("*copies", "*votes"),           // want (|direct (ops/current-task-id)) (depot-partition-append! *copies *votes
		HashPartition("*k"),
		DepotAppend("*copies", M{"grey": 1}), // want (|hash *k) (depot-partition-append! *copies {"grey" 1}
	)
	topologies.Query("votes", In("*k"), "*v", Select("$$votes", Key("a")).Out("*v"), OriginPartition())
})

const limit = 3

var rates = map[int]int{1: limit}

func rate(n int) int { return rates[n] }

// want func rate(n int) int { return rates[n] } var rates = map[int]int{1: limit} const limit = 3 (defn go-price
func price(n int) int { return n * rate(n) }

var Forms = Module("Forms", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy(ops.MinOf)) // want (hash-by ws/MinOf)
	setup.DeclareTickDepot("*tick", time.Second)
	setup.MirrorPState("$$theirs", "KeyForms", "$$votes") // want "workshop/KeyForms"
	s := topologies.Stream("s")
	s.DeclarePState("$$n", MapSchema(String, Long))
	s.DeclarePState("$$total", Long) // want $$total Long {:initial-value 0}
	s.DeclarePState("$$lists", MapSchema(List, ListSchema(String)))
	s.Source("*tick", "_", ops.Println(ops.NowMillis())) // want (source> *tick) (println (System/currentTimeMillis))
	s.Source("*in", "*x",
		Select("$$theirs", Key("*x", "navy")),                            // want (keypath *x "navy")
		ops.Count(L{"*x"}).Out("*size"),                                  // want (long (count [*x]) :> *size)
		LocalTransform("$$n", Key(ops.TypeName("*x")), TermVal("*size")), // want (keypath (ws/TypeName *x))
		LocalSelect("$$n", View(ops.Count)).Out("*viewed"),               // want (:> (long (count *v__)))
		Compound("$$n", M{"most": aggs.Max("*viewed")}),
		Filter(ops.Gt(ops.Count("*x"), 1)), // want (> (ws/Count *x) 1)
		aggs.Sum(Call(price, 1)).Into("$$total"),
		ops.ExplodeMap(M{"j": 2}).Out("*key"),                                // want :> *key *_1)
		Pair.Call().Out("*one"),                                              // want (pair :> *one *_2)
		Filter(ops.Contains(L{"a", "b"}, "*x")),                              // want (contains? #{"a" "b"} *x)
		Filter(ops.Contains(ops.Str("*x"), "a")),                             // want (clojure.string/includes? (ws/Str *x) "a")
		LocalSelect("$$lists", SortedMapRangeTo(L{1}), MapVals).Out("*list"), // want strings of fixed width.
		Filter(ops.Contains("*list", "x")),                                   // want (contains? (set *list) "x")
		ops.MapVals(M{"k": 2}),                                               // want (ws/MapVals {:k 2})
		Switch("*x", Case(1, Let(1).Out("*fee")), Default(Throw("no"))),      // want (default> :unify false)
		If("*fee", Throw("no")).Else(Let(1).Out("*tax")),                     // want (identity nil :> *tax) (else>)
		ops.Get(ops.Sort("*list"), 0),                                        // want (get (ws/Sort *list) 0)
		ops.Get(Set{"elem"}, "elem"),                                         // want (get #{"elem"} "elem")
		ops.IsA(ClassOf(Unseen{}), "*tax"),                                   // want (defrecord Unseen
	)
})

// want (defmodule Built
func built() *ModuleDef { return Module("Built", func(*Setup, *Topologies) {}) }

func named(name string) *ModuleDef { return Module(name, func(*Setup, *Topologies) {}) }

var Named = named("Named") // want (defmodule Named

// want is not shown, because a function builds it.
func never(name string) *ModuleDef { return Module(name, func(*Setup, *Topologies) {}) }
