package status

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// fakeConductor is a fake node that only reports its Raft progress.
type fakeConductor struct {
	api.Service
	meta.Progress
}

func (k *fakeConductor) Conducts(context.Context, *api.ConductsQuery) (meta.Progress, error) {
	return k.Progress, nil
}

func (k *fakeConductor) serve(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer()
	api.Register(s, k, func(context.Context, string) error { return nil })
	done := make(chan error)
	go func() { done <- s.Serve(l) }()
	t.Cleanup(func() {
		s.Stop()
		<-done
	})
	return l.Addr().String()
}

// TestConductors checks that each conductor's lag is measured against the longest log, and that unresponsive conductors
// do not block the result.
func TestConductors(t *testing.T) {
	var nodes []api.Node
	add := func(state string, p meta.Progress) {
		nodes = append(nodes, api.Node{
			Name: fmt.Sprint("node", len(nodes)+1), Address: (&fakeConductor{Progress: p}).serve(t),
			State: state, Roles: []string{"conductor"},
		})
	}
	add("alive", meta.Progress{Member: true, Leads: true, Members: 3, Entries: 90, Applied: 90, StateIndex: 88, Version: 51})
	add("alive", meta.Progress{Member: true, Entries: 70, Applied: 65, StateIndex: 60, Version: 34})
	add("alive", meta.Progress{Member: true, Entries: 90, Applied: 90, Version: 7})
	add("alive", meta.Progress{}) // not a voter yet
	add("failed", meta.Progress{Member: true, Entries: 99, Applied: 99})
	nodes = append(nodes, api.Node{Name: "worker", Address: "nowhere", State: "alive", Roles: []string{"supervisor"}})
	dial := func(address string) (*api.Client, error) {
		c, err := api.Dial(address, nil)
		if err == nil {
			t.Cleanup(func() { c.Close() })
		}
		return c, err
	}
	got := Conductors(t.Context(), nodes, dial)
	if len(got) != 5 {
		t.Fatalf("got %+v", got)
	}
	for i, want := range []struct{ behind, waits uint64 }{{0, 0}, {20, 5}, {0, 0}, {0, 0}, {0, 0}} {
		if c := got[i]; c.Behind != want.behind || c.Waits() != want.waits || (c.Progress == nil) != (i == 4) || (c.Silent != "") != (i == 4) {
			t.Errorf("%s is %+v, %d behind with %d to apply: %s", c.Name, c.Progress, c.Behind, c.Waits(), c.Silent)
		}
	}
	if s := Divergence(got); s != "" {
		t.Errorf("conductors that only lag are reported: %s", s)
	}
	add("alive", meta.Progress{Member: true, Entries: 90, Applied: 90, StateIndex: 88, Version: 34})
	got = Conductors(t.Context(), nodes, dial)
	if s := Divergence(got); !strings.Contains(s, ": node1 has version 51 at entry 88, node7 has version 34 at entry 88.") ||
		fmt.Sprint(got[0].DivergesFrom, got[1].DivergesFrom) != "[node7] []" {
		t.Errorf("the divergence is %q: %+v", s, got)
	}
}
