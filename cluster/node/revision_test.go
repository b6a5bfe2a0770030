package node

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// No command may reach the Raft log with a revision that some node lacks.
func TestRevisionDuringUpgrade(t *testing.T) {
	launch := func(name string, needs ...string) meta.Launch {
		return meta.Launch{
			Module: name, Source: []byte("x"), Args: []byte("{}"), Tasks: 1, Replication: 2, Nodes: []string{"a", "b"}, Needs: needs,
		}
	}
	s, _, err := new(meta.State).Apply(meta.Command{Do: &meta.LaunchReplicated{Launch: launch("first")}})
	if err != nil {
		t.Fatal(err)
	}
	for revision := range 2 {
		nodes := []member{{Name: "a", Revision: 1}, {Name: "b", Revision: revision}}
		got, err := revisionFor(meta.Command{Do: &meta.LaunchReplicated{Launch: launch("second")}}, s, nodes, nil)
		if got != revision || err != nil {
			t.Errorf("node b has revision %d: the launch gets %d, %v", revision, got, err)
		}
		restore := &meta.Restore{Launch: launch("second", "third"), Pending: []string{"third"}}
		got, err = revisionFor(meta.Command{Do: restore}, s, nodes, nil)
		if refused := err != nil && strings.Contains(err.Error(), "upgrade that node"); got != revision || refused != (revision == 0) {
			t.Errorf("node b has revision %d: the restore gets %d, %v", revision, got, err)
		}
	}
}
