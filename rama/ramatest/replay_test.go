package ramatest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

type Pay struct {
	ID, User string
	Cents    int
}

// payments adds up cents, which is wrong after a resend or a lost hop.
var payments = Module("Payments", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*pay", HashBy("id"))
	s := topologies.Stream("core")
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"cents": Long, "ids": SetSchema(String).Subindexed()}))
	s.Source("*pay", Keys("*id", "*user", "*cents"),
		HashPartition("*user"),
		LocalTransform("$$users", Key("*user", "cents"), NilToVal(0), Term(ops.Plus, "*cents")),
		LocalTransform("$$users", Key("*user", "ids"), NoneElem, TermVal("*id")),
		HashPartition("*id"),
		AckReturn("*cents"))
	topologies.Query("cents", In("*user"), "*cents",
		Select("$$users", Key("*user", "cents")).Out("*cents"), OriginPartition())
})

type users = map[string]struct {
	Cents int
	IDs   []string
}

// replay sends an input to payments, and returns the spy.
func replay(t *testing.T, input []ramatest.Step, check func(s *invariant.State) error, assumptions ...any) *spy {
	s := &spy{T: t}
	ramatest.Replay(s, func(ctx context.Context) error {
		c := NewCluster()
		c.Invariant("it", check)
		for _, a := range assumptions {
			c.Assume(a)
		}
		return errors.Join(c.Launch(ctx, payments, Launch{Tasks: 4}),
			ramatest.Send(ctx, c.Depot("Payments", "*pay"), Pay{"p0", "cy", 1}))
	}, input)
	return s
}

var threePayments = []ramatest.Step{
	{Depot: "*pay", Record: Pay{"p1", "ana", 5}},
	{Depot: "Payments/*pay", Record: M{"id": "p2", "user": "bob", "cents": 7}},
	{Wait: time.Minute},
	{Depot: "*pay", Record: Pay{"p1", "ana", 5}},
}

func TestState(t *testing.T) {
	type S = *invariant.State
	for want, read := range map[string]func(s S) any{
		"map[ana:{10 [p1]} bob:{7 [p2]}]": func(s S) any { return invariant.PState[users](s, "Payments/$$users") },
		"map[ana:{5 [p1]} bob:{7 [p2]}]":  func(s S) any { return invariant.PState[users](s.Before(), "$$users") },
		"fails: 4.":                       func(s S) any { return len(invariant.Partitions[users](s, "$$users")) },
		"fails: 10.":                      func(s S) any { return invariant.Query[int](s, "cents", "ana") },
		"[{p1 ana 5} {p2 bob 7}].":        func(s S) any { return invariant.SentOnce[Pay](s) },
		"[{p1} {p2} {p1}]":                func(s S) any { return invariant.Sent[struct{ ID string }](s) },
		"[{5} {7}]":                       func(s S) any { return invariant.Sent[struct{ Cents int }](s.Before()) },
		"[*pay 7 map[core:7]]":            func(s S) any { r := s.Records()[1]; return []any{r.Depot, r.Ack, r.Acks} },
		"[0s 1m0s]":                       func(s S) any { return []any{s.Idle(), s.Before().Idle()} },

		`there is no PState "$$user"; the modules have $$users`: func(s S) any { return invariant.PState[any](s, "$$user") },
		"$$users does not fit the type map[string]int":          func(s S) any { return invariant.PState[map[string]int](s, "$$users") },
		"the data has no field Sum":                             func(s S) any { return invariant.PState[map[string]struct{ Sum int }](s, "$$users") },
		"takes 1 argument, but got 0":                           func(s S) any { return invariant.Query[int](s, "cents") },
		"cannot be invoked on the result of Before":             func(s S) any { return invariant.Query[int](s.Before(), "cents", "") },
		"cannot be evaluated: panic: runtime error: index":      func(s S) any { return s.Records()[3] },
	} {
		got := replay(t, threePayments, func(s S) error {
			if len(s.Records()) < 3 {
				return nil
			}
			return fmt.Errorf("%v", read(s))
		}).errors
		if !strings.Contains(got, want) || !strings.Contains(got, "replay_test.go:") {
			t.Errorf("want %q, got: %s", want, got)
		}
	}
}

func TestAssumptions(t *testing.T) {
	user := func(r struct{ User string }) string { return r.User }
	input := append(threePayments, ramatest.Step{Depot: "*pay", Record: Pay{"p3", "bob", 1}})
	for _, test := range []struct {
		assumption any
		want       string
	}{
		{invariant.Unique(user), `refuses Pay{id: "p1"`},
		{invariant.UniqueOrResent(user), `refuses Pay{id: "p3"`},
		{func(any, *invariant.State) bool { return true }, ""},
		{func(Pay) {}, "Assume needs a func(record T) bool"},
		{nil, "but got <nil>"},
	} {
		got := replay(t, input, func(*invariant.State) error { return nil }, test.assumption).errors
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("want %q, got: %s", test.want, got)
		}
	}
}

func TestReplaySteps(t *testing.T) {
	once := func(s *invariant.State) error { return invariant.Diff(invariant.Query[int](s, "cents", "ana"), 5) }
	for want, step := range map[string]ramatest.Step{
		"":                                 threePayments[0],
		"The failure needs a fault":        {Depot: "*pay", Record: Pay{"p1", "ana", 5}, Fault: "lose hop 2"},
		`0 depots named "*p"`:              {Depot: "*p"},
		"either a Depot or a positive":     {},
		"makes no further Launch":          {Setup: true},
		"Step 1 of the input cannot be re": {Depot: "*pay", Fault: "explode"},
	} {
		if got := replay(t, []ramatest.Step{step}, once).errors; !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("want %q, got: %s", want, got)
		}
	}
}
