package rama_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestAnswersFindTheirTask checks the routing of replies. A record starts on task A, hops to task B, and makes a
// request there, such as a depot append. B must receive the response, and A must learn that the record is finished. The
// test covers successful and failed requests, with A and B on the same thread or on different threads.
func TestAnswersFindTheirTask(t *testing.T) {
	t.Parallel()
	// Disable retries. The retry of a failed record could share a streaming batch with a later record, and make that
	// record fail too.
	noRetry := func(depot string) SourceOptions { return SourceOptions{Depot: depot, Retry: NoRetry} }
	other := Module("Other", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("to"))
		s := topologies.Stream("s")
		s.DeclarePState("$$n", MapSchema(String, Long))
		s.SourceWith(noRetry("*in"), Keys("*to", "*fails"),
			LocalTransform("$$n", Key("*to"), TermVal(1)),
			If("*fails", Throw("refused there")))
	})
	asyncFn := func(_ context.Context, fails bool) (int, error) {
		if fails {
			return 0, errors.New("refused there")
		}
		return 1, nil
	}
	requests := map[string][]Stmt{
		"Async": {Async(asyncFn, "*fails").Out("*got")},
		"append": {
			HashPartitionOf("*other", "*to"),
			DepotAppend("*other", M{"to": "*to", "fails": "*fails"}, FullAck).Out("*acks"),
			ops.Identity(1).Out("*got"),
		},
		"own append": {
			DepotAppend("*log", "*fails", FullAck).Out("*acks"),
			ops.Identity(1).Out("*got"),
		},
		"select": {
			Select("$$n", Key("*to"), View(RamaFn("there", In("*n", "*f"),
				If("*f", Throw("refused there")), Emit("*n")), "*fails")).Out("*got"),
		},
	}
	here(t, func(t *testing.T, c *Cluster) {
		if err := c.Launch(t.Context(), other, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		keys := HashingKeys("k", 8)
		// Populate the other module, so that the selects find data.
		for _, k := range keys {
			if _, err := c.Depot("Other", "*in").Append(t.Context(), M{"to": k, "fails": false}); err != nil {
				t.Fatal(err)
			}
		}
		for name, request := range requests {
			m := Module(strings.ReplaceAll(name, " ", ""), func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", HashBy("from"))
				setup.DeclareDepot("*log", Random)
				setup.MirrorDepot("*other", "Other", "*in")
				setup.MirrorPState("$$n", "Other", "$$n")
				topologies.Stream("log").SourceWith(noRetry("*log"), "*fails", If("*fails", Throw("refused there")))
				body := slices.Concat([]Stmt{HashPartition("*to")}, request, []Stmt{AckReturn("*got")})
				topologies.Stream("s").SourceWith(noRetry("*in"), Keys("*to", "*fails"), body...)
			})
			if err := c.Launch(t.Context(), m, Launch{Tasks: 8, Threads: 4}); err != nil {
				t.Fatal(err)
			}
			for i, to := range keys {
				for _, fails := range []bool{false, true} {
					acks, err := c.Depot(m.Name, "*in").Append(t.Context(), M{"from": keys[i/2], "to": to, "fails": fails})
					if !fails && (err != nil || !Equal(acks["s"], 1)) || fails && !strings.Contains(fmt.Sprint(err), "refused there") {
						t.Errorf("%s, from task %d to %d, fails %v: %v, %v", name, i/2, i, fails, acks, err)
					}
				}
			}
		}
	})
}
