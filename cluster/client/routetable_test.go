package client

import (
	"testing"
	"testing/synctest"
)

// TestCallToFrozenLeaderIsRetriedAfterUpdate checks that a call to a frozen leader is retried once a module update has
// replaced that leader. A frozen leader keeps its connection open but never answers.
func TestCallToFrozenLeaderIsRetriedAfterUpdate(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.start(1, "b")
		s.place.Store(&Place{Version: 1, Instance: 1, Workers: []Worker{{"a", 1}, {"b", 1}}, Replicas: make([][]Replica, 2)})
		v := s.awaitTable()
		v.Send(requestTo(0))
		s.awaitMessage()
		synctest.Wait()
		v.drain(&routeTable{place: &Place{Instance: 2}})
		s.awaitMessage()
	})
}
