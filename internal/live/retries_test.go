package live_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// The handler prints a line for each attempt, which is independent of the journal.
func TestClaimsOfRetriesAgreeWithTheHandler(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, c := range []struct{ options, filter string }{{"", `ops.IsNil("*old")`}, {"", "true"}, {"Retry: NoRetry", "true"}} {
		p := openAnswer(t, fmt.Appendf(nil, `package main
import ("time"; . "github.com/ramaworkshop/ramaworkshop/rama"; "github.com/ramaworkshop/ramaworkshop/rama/ops")
var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("list"))
	setup.DeclareTickDepot("*tick", 20*time.Second)
	topologies.Stream("clock").Source("*tick", "*now")
	s := topologies.Stream("core")
	s.DeclarePState("$$p", MapSchema(String, Long))
	s.SourceWith(SourceOptions{Depot: "*in", %s}, Keys("*list", "*user"), ops.Println("ATTEMPT"),
		LocalSelect("$$p", Key("*list")).Out("*old"), Filter(%s),
		LocalTransform("$$p", Key("*list"), NilToVal(0), Term(ops.Inc)),
		HashPartition("*user"), LocalTransform("$$p", Key("*user"), TermVal(1)))
})`, c.options, c.filter))
		for _, fault := range []string{"crash 0", "crash 1", "crash 2", "crash 3", "lose"} {
			p.enter("reset")
			p.enter(fault)
			out := p.enter(`append M{"list": "trip", "user": "alice"}`) + "\n" + p.enter("wait 2m")
			says := func(text string) bool { return strings.Contains(out, text) }
			claimed := says("was retried") || says("wrote again") || says("retried:")
			denied := says("No retry") || says("not retried") || says("not repeat")
			retried := strings.Count(out, "ATTEMPT") > 1
			if !says("ATTEMPT") || claimed != retried || denied && retried {
				t.Errorf("%+v, %s:\n%s", c, fault, out)
			}
		}
	}
}
