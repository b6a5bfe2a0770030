package rama_test

import (
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// However a function gets into a collection, storing or sending that collection fails the record, and not the process.
func TestFunctionInCollection(t *testing.T) {
	function := RamaFn("function", In("*v"), Emit(ops.Times))
	write := func(path ...Nav) Stmt { return LocalTransform("$$p", path...) }
	for name, body := range map[string]Stmt{
		"template":   write(Key(1), TermVal(M{"k": L{"*f"}})),
		"map value":  write(Key(1, 2), TermVal("*f")),
		"map key":    write(Key(1, "*f"), TermVal(1)),
		"element":    write(Key(1), AfterElem, TermVal("*f")),
		"term":       Do(write(Key(1), TermVal(L{1})), write(Key(1), All, Term(function))),
		"aggregator": Compound("$$p", M{1: aggs.VecAgg("*f")}),
		"ack":        AckReturn(L{"*f"}),
		"append":     DepotAppend("*out", L{"*f"}, AppendAck),
		"hop":        Do(ops.Identity(L{"*f"}).Out("*list"), AllPartition(), write(Key(1), TermVal(ops.Count("*list")))),
	} {
		t.Run(name, func(t *testing.T) {
			c := NewCluster()
			defer c.Close()
			must(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", Random)
				setup.DeclareDepot("*out", Random)
				s := topologies.Stream("t")
				s.DeclarePState("$$p", MapSchema(Long, Object))
				s.Source("*in", "*v", function.Call("*v").Out("*f"), body)
			}), Launch{Tasks: 2}))
			const want = "a collection that contains the function <ops.Times> cannot be sent or stored"
			if _, err := c.Depot("M", "*in").Append(t.Context(), 1); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}
