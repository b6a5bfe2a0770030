package dataflow

import (
	"slices"
	"testing"
)

// TestTracedVariables checks which variables the journal shows. It must omit generated variables, which are recognized
// by "__", as in "*sum__7". It must show outer-join variables such as "*___entry", although they also contain "__".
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
