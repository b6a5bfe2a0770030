package conductor

import (
	"errors"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestSuspendedLeaderWithHungDiskIsReplaced(t *testing.T) {
	t.Parallel()
	nodes := threeNodes(t)
	if _, err := submit(t, nodes, launchAction(0)); err != nil {
		t.Fatal(err)
	}
	awaitSameState(t, nodes)
	var old *testNode
	suite.Eventually(t, "a conductor leads", func() bool {
		at := slices.IndexFunc(nodes, func(n *testNode) bool { return n.Leads() })
		old = nodes[max(at, 0)]
		return at >= 0
	})
	others := slices.DeleteFunc(slices.Clone(nodes), func(n *testNode) bool { return n == old })
	func() {
		old.hangMu.Lock()
		defer old.hangMu.Unlock()
		writes, pending := old.diskWrites.Load(), make(chan error, 1)
		go func() {
			_, err := old.Apply(t.Context(), meta.Command{Do: launchAction(1)})
			pending <- err
		}()
		suite.Eventually(t, "the leader waits for its disk", func() bool { return old.diskWrites.Load() > writes })
		old.Suspend(true)
		if err := <-pending; !errors.Is(err, ErrUnsure) && !errors.Is(err, ErrNotLeader) {
			t.Errorf("the pending command returned %v", err)
		}
		if _, err := old.Fresh(t.Context()); !errors.Is(err, ErrNotLeader) || old.Leads() || old.Leader().ID != "" {
			t.Errorf("the suspended conductor names the leader %q, and Fresh returns %v", old.Leader().ID, err)
		}
		if _, err := submit(t, others, launchAction(2)); err != nil {
			t.Error("the other conductors accept no command:", err)
		}
	}()
	old.Suspend(false)
	awaitSameState(t, nodes)
}
