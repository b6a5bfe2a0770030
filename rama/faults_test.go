package rama_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The transfers module takes an amount from one account and adds it to another one.
var transfers = Module("Transfers", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*transfers", HashBy("from"))
	s := topologies.Stream("core")
	s.DeclarePState("$$accounts", MapSchema(String, Long))
	s.Source("*transfers", Keys("*from", "*to"),
		LocalTransform("$$accounts", Key("*from"), NilToVal(0), Term(ops.Dec)),
		HashPartition("*to"),
		LocalTransform("$$accounts", Key("*to"), NilToVal(0), Term(ops.Inc)),
	)
})

// runTransfers makes ten transfers, and returns the total debited and the total credited. A fault can make these totals
// differ, for example by repeating a debit.
func runTransfers(t *testing.T, seed int64, faults string) (from, to int64, err error) {
	t.Helper()
	c := NewCluster(Seed(seed), Faults(faults))
	if err := c.Launch(t.Context(), transfers, Launch{Tasks: 4, Threads: 4}); err != nil {
		return 0, 0, errors.Join(err, c.Close())
	}
	for range 10 {
		for {
			_, err := c.Depot("Transfers", "*transfers").Append(t.Context(), M{"from": "ann", "to": "bob"})
			var failed *TopologyError
			// Do not resend after a TopologyError: the record is stored, and the topology will retry it.
			if err == nil || errors.As(err, &failed) {
				break
			}
			if !errors.Is(err, ErrUnanswered) {
				t.Fatal(err)
			}
		}
	}
	balance := func(name string, atLeast int64) (v int64) {
		for tries := 0; v < atLeast && tries < 1000; tries++ {
			got, err := c.PState("Transfers", "$$accounts").SelectOne(t.Context(), Key(name), NilToVal(0))
			if err != nil && !errors.Is(err, ErrUnanswered) {
				t.Fatal(err)
			}
			if v, _ = got.(int64); name == "ann" {
				v = -v
			}
		}
		return v
	}
	return balance("ann", 10), balance("bob", 10), c.Close()
}

func TestFaults(t *testing.T) {
	for words, want := range map[string]string{
		"delay; delay hop 2":         "10 10",
		"lose hop 3":                 "11 10", // the record is processed again, from its first event
		"double hop 3":               "10 11", // a stream topology runs the duplicated event twice
		"lose hop 1, hop 2":          "invalid fault",
		"stop task 99":               "10 10",
		"lose hop 3000":              `fault "lose hop 3000" was not injected: there were 10 hops`,
		"Stop Task 9 after  write 1": `fault "stop task 9 after write 1" was not injected: its task does not exist (the highest task number is 3)`,
		" ; ":                        "no fault specified",
	} {
		from, to, err := runTransfers(t, 1, words)
		got := fmt.Sprint(from, to)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, and not %s", words, got, want)
		}
	}
}

// TestFaultsOfSeeds checks that the same seed gives the same run, and different seeds give different runs.
func TestFaultsOfSeeds(t *testing.T) {
	seen := map[string]bool{}
	for seed := range int64(30) {
		from, to, err := runTransfers(t, seed+1, "stop; lose; double; delay")
		from2, to2, _ := runTransfers(t, seed+1, "stop; lose; double; delay")
		if from != from2 || to != to2 || err != nil || from < 10 || to < 10 {
			t.Errorf("seed %d: %d %d, then %d %d, %v", seed+1, from, to, from2, to2, err)
		}
		seen[fmt.Sprint(from, to)] = true
	}
	if len(seen) < 3 {
		t.Errorf("all histories are alike: %v", seen)
	}
}

// TestFaultsAnswerAppends crashes a thread that has stored a record but not yet acknowledged it. The append must fail
// instead of hanging. The module has no stream topology, so that nothing else can answer the append.
func TestFaultsAnswerAppends(t *testing.T) {
	m := Module("Clicks", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*clicks", HashBy(ops.Identity))
	})
	c := NewCluster(Seed(1), Faults("stop after write 1"))
	defer c.Close()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Depot("Clicks", "*clicks").Append(t.Context(), "go"); !errors.Is(err, ErrUnanswered) {
		t.Errorf("the append is answered with %v", err)
	}
	if got, err := c.Depot("Clicks", "*clicks").Read(t.Context(), 0, 0, 1); err != nil || len(got) != 1 {
		t.Errorf("the depot has %v, %v", got, err)
	}
}
