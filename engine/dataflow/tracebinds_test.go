package dataflow

import (
	"slices"
	"testing"
)

// TestTracedVariables checks that the journal hides generated variables, such as "*sum__7". The outer-join variable
// "*___entry" also contains "__", but must stay visible.
func TestTracedVariables(t *testing.T) {
	c := &checker{prog: &prog{}, vars: scope{}}
	binds := []Bind{{Var: "*v"}, {Var: "*___entry"}, {Var: "*sum__7"}, {Var: "*___entry__8"}}
	c.bindAll("", binds)
	n := &nTrace{}
	c.traceBinds(n, binds)
	if want := []string{"*v", "*___entry"}; !slices.Equal(n.names, want) {
		t.Errorf("got %v, want %v", n.names, want)
	}
}
