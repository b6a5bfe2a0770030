package dataflow

import (
	"slices"
	"testing"
)

// TestTracedVariables checks that the journal omits generated variables, such as "*sum__7". The variables of outer
// joins, such as "*___entry", also contain "__", but are written by the programmer and must be shown.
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
