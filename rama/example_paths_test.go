package rama_test

import (
	"fmt"
	"log"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Key follows one or more keys. A missing key leads to nil.
func ExampleKey() {
	users := map[string]map[string]int{"ann": {"age": 31}}
	fmt.Println(rama.SelectIn(users, rama.Key("ann", "age")))
	fmt.Println(rama.SelectIn(users, rama.Key("bob", "age")))
	// Output:
	// [31] <nil>
	// [<nil>] <nil>
}

// Unlike Key, Must stops at a missing key, so a transform does not create it.
func ExampleMust() {
	stock := map[string]int{"tea": 1}
	fmt.Println(rama.TransformIn(stock, rama.Must("tea"), rama.TermVal(5)))
	fmt.Println(rama.TransformIn(stock, rama.Must("jam"), rama.TermVal(5)))
	// Output:
	// map[tea:5] <nil>
	// map[tea:1] <nil>
}

// TermVal replaces the value at the end of a path.
func ExampleTermVal() {
	fmt.Println(rama.TransformIn(map[string]string{"ann": "Oslo"}, rama.Key("ann"), rama.TermVal("Lima")))
	// Output: map[ann:Lima] <nil>
}

// Path groups navigators where one path is expected.
func ExamplePath() {
	counts := map[string]int{"a": 1, "b": 2}
	fmt.Println(rama.TransformIn(counts, rama.MultiPath(
		rama.Path(rama.Key("a"), rama.Term(ops.Inc)),
		rama.Path(rama.Key("b"), rama.TermVal(0)),
	)))
	// Output: map[a:2 b:0] <nil>
}

// All visits each element.
func ExampleNav_all() {
	fmt.Println(rama.TransformIn([]int{1, 2, 3}, rama.All, rama.Term(ops.Inc)))
	// Output: [2 3 4] <nil>
}

// A subindexed map stores each entry separately, so a range query reads only the entries that it returns.
func ExampleMapSchema() {
	p := rama.NewTestPState(rama.MapSchema(rama.String, rama.MapSchema(rama.Long, rama.String).Subindexed()))
	defer p.Close()
	if err := p.Transform(rama.Key("ann"), rama.TermVal(map[int]string{1: "a", 2: "b", 3: "c"})); err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.SelectOne(rama.Key("ann"), rama.SortedMapRange(2, 4)))
	// Output: map[2:b 3:c] <nil>
}

// A PState refuses a value that does not fit its schema.
func ExampleSchema_string() {
	p := rama.NewTestPState(rama.MapSchema(rama.String, rama.String))
	defer p.Close()
	if err := p.Transform(rama.Key("ann"), rama.TermVal("Oslo")); err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.Transform(rama.Key("ann"), rama.TermVal(7)) != nil)
	fmt.Println(p.SelectOne(rama.Key("ann")))
	// Output:
	// true
	// Oslo <nil>
}

// A Long is read as an int64.
func ExampleSchema_long() {
	p := rama.NewTestPState(rama.MapSchema(rama.String, rama.Long))
	defer p.Close()
	if err := p.Transform(rama.Key("tea"), rama.TermVal(3)); err != nil {
		log.Fatal(err)
	}
	n, err := p.SelectOne(rama.Key("tea"))
	fmt.Printf("%T %v %v\n", n, n, err)
	// Output: int64 3 <nil>
}

// Value converts a Go value to the form that dataflow uses.
func ExampleValue() {
	fmt.Println(rama.Value(map[string][]int{"a": {1, 2}}))
	// Output: {"a": [1 2]}
}

// UUIDValue is the Go type of the schema UUID.
func ExampleUUIDValue() {
	type Order struct{ ID rama.UUIDValue }
	order := Order{ID: rama.NewUUID()}
	p := rama.NewTestPState(rama.MapSchema(rama.UUID, rama.String))
	defer p.Close()
	if err := p.Transform(rama.Key(order.ID), rama.TermVal("paid")); err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.SelectOne(rama.Key(order.ID)))
	// Output: paid <nil>
}

// Generate an ID in the client and put it in the record, so that a retry has the same ID.
func ExampleNewUUID() {
	first, second := rama.NewUUID(), rama.NewUUID()
	fmt.Println(len(first.String()), first == second)
	// Output: 36 false
}
