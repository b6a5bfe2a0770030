package conductor

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A busy leader must keep replicating to a follower that rejects some appends. With Raft's pipelining, it deadlocks.
func TestReplicationSurvivesRejectedAppends(t *testing.T) {
	t.Parallel()
	leader := newNode(t, "a")
	if err := leader.Bootstrap([]meta.Member{leader.Member}); err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "the conductor is the leader", leader.Leads)
	follower, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(func() {
		running.Wait()
		follower.Close()
	})
	var appends atomic.Int64
	running.Go(func() {
		for {
			select {
			case <-t.Context().Done():
				return
			case rpc := <-follower.Consumer():
				request := rpc.Command.(*raft.AppendEntriesRequest)
				// Commit another entry before each response, so that the leader always has more to send.
				err := leader.raft.Barrier(0).Error()
				accept := len(request.Entries) == 0 || appends.Add(1)%4 != 0
				rpc.Respond(&raft.AppendEntriesResponse{
					Term: request.Term, LastLog: request.PrevLogEntry, Success: accept, NoRetryBackoff: true,
				}, err)
			}
		}
	})
	running.Go(func() {
		for t.Context().Err() == nil && leader.raft.Barrier(0).Error() == nil {
		}
	})
	if err := leader.raft.AddNonvoter("b", follower.LocalAddr(), 0, 0).Error(); err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "the follower has received 400 appends", func() bool { return appends.Load() >= 400 })
}

// Replication must continue while the stored address of a follower changes. With -race, this test can report a race
// inside the Raft library; see race_cluster in .ci/long.
func TestReplicationSurvivesAddressChanges(t *testing.T) {
	t.Parallel()
	nodes := threeNodes(t)
	for i := range 30 {
		renamed := nodes[i%3].Member
		renamed.Name = fmt.Sprint("n", i) // part of the Raft address
		suite.Eventually(t, "the leader has stored the new address", func() bool {
			return slices.ContainsFunc(nodes, func(n *testNode) bool { return n.Add(t.Context(), renamed) == nil })
		})
		for _, n := range nodes {
			suite.Eventually(t, n.ID+" has the new address", func() bool { return slices.Contains(n.Members(), renamed) })
		}
	}
}
