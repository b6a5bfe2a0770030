package dataflow

import (
	"bytes"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// taskNames is a stub of the Names interface. It describes a module with tasks, but no depots or PStates.
type taskNames struct{ noNames }

func (taskNames) Tasks() bool { return true }

// unitWithHops compiles test code with two hops. The second hop is inside a called operation. The closure %add is still
// needed after both hops, so each hop's message must encode the closure.
func unitWithHops(t testing.TB) *Unit {
	t.Helper()
	hop := func(v string) Stmt { return &Call{Op: PartitionOp{Kind: PartHash}, Args: []any{Var(v)}} }
	inner := &Def{Name: "inner", In: []Bind{{Var: "*x"}}, Body: []Stmt{hop("*x"), emitX()}}
	add := &Def{Name: "%add", Fn: true, In: []Bind{{Var: "*x"}}, Body: []Stmt{
		&Call{Op: builtin("Plus"), Args: []any{Var("*x"), Var("*r")}, Outs: []Bind{{Var: "*x"}}}, emitX(),
	}}
	u := NewUnit()
	_, err := u.Source("t", "", taskNames{}, Bind{Var: "*r"}, []Stmt{
		&Local{Var: "%add", Def: add},
		hop("*r"),
		&Call{Op: inner, Args: []any{Var("*r")}, Outs: []Bind{{Var: "*y"}}},
		&Call{Op: Frag{Var: "%add"}, Args: []any{Var("*y")}, Outs: []Bind{{Var: "*z"}}},
		&Call{Op: builtin("Plus"), Args: []any{Var("*z"), Var("*r")}, Outs: []Bind{{Var: "*w"}}},
	}, false)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// FuzzMessage checks that arbitrary bytes either fail to decode, or decode to a message that survives a round trip.
func FuzzMessage(f *testing.F) {
	u := unitWithHops(f)
	for id, p := range u.progs {
		for at := range p.points {
			b := []byte{1, byte(id), byte(at)}
			for range p.points[at].live {
				b = value.AppendBody(append(b, slotValue), int64(7))
			}
			if _, err := u.DecodeMessage(b); err != nil {
				f.Fatal(err)
			}
			f.Add(b)
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		valuetest.InProportion(t, len(b), func() {
			m, err := u.DecodeMessage(b)
			if err != nil {
				return
			}
			encoded, err := u.EncodeMessage(nil, m)
			if err != nil {
				t.Fatalf("what was decoded does not encode: %v", err)
			}
			decoded, err := u.DecodeMessage(encoded)
			if err != nil {
				t.Fatalf("what was encoded does not decode: %v", err)
			}
			if reencoded, err := u.EncodeMessage(nil, decoded); err != nil || !bytes.Equal(encoded, reencoded) {
				t.Errorf("%x came back as %x, %v", encoded, reencoded, err)
			}
		})
	})
}
