package telemetry

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
)

// TestLaggingFollowerCountsAsUnderReplicated checks that a worker with a lagging follower counts as under-replicated,
// even though the cluster's metadata shows the follower as running.
func TestLaggingFollowerCountsAsUnderReplicated(t *testing.T) {
	current, lagging := Follower{Voter: true, Current: true}, Follower{ID: 1, Voter: true, Active: true}
	leader := func(worker int, followers ...Follower) Worker {
		return Worker{Module: "Words", Worker: worker, Group: &Group{Followers: followers}}
	}
	node := func(context.Context) Node {
		return Node{Replication: []Replication{{Module: "Words", Factor: 3, UnderReplicated: []int{0}}}}
	}
	workers := func(context.Context) []Worker {
		return []Worker{leader(0, current, lagging), leader(1, current, lagging), leader(2, current, current)}
	}
	r := httptest.NewRecorder()
	Metrics(node, workers).ServeHTTP(r, httptest.NewRequest("GET", "/", nil))
	if want := `ramaworkshop_module_under_replicated_workers{module="Words"} 2`; !strings.Contains(r.Body.String(), want) {
		t.Errorf("no %s in %s", want, r.Body)
	}
}
