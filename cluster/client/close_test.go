package client

import (
	"testing"
	"testing/synctest"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// refusedAtOnce is the Reply of a queued request that a leaving worker refuses before the route table has become active.
type refusedAtOnce struct {
	*task.Future
	m *module
}

// GivenUp is called just before the request is sent.
func (r refusedAtOnce) GivenUp() bool {
	r.m.latest.workerLeaving.Store(true)
	return false
}

// TestCloseStopsPolling closes the client in each state in which it polls. The pending request must fail without a
// delay, and synctest reports a goroutine that is still waiting for its next poll.
func TestCloseStopsPolling(t *testing.T) {
	states := map[string]func(s *shop, table *routeTable, result *task.Future){
		"reconnecting": func(s *shop, table *routeTable, result *task.Future) {
			s.net.Listen("a", nil)
			s.net.Break("a")
			synctest.Wait()
			table.Send(&task.Await{Reply: result})
		},
		"awaiting a successor": func(s *shop, table *routeTable, result *task.Future) {
			table.m.resend(table, queuedMessage{table: table, m: &task.Await{Reply: refusedAtOnce{result, table.m}}})
		},
		"draining": func(s *shop, table *routeTable, result *task.Future) {
			table.Send(&task.Await{Reply: result})
			s.awaitMessage()
			go table.drain(&routeTable{})
		},
	}
	for name, enter := range states {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newShop(t)
				s.start(0, "a")
				s.start(1, "b")
				s.setAddresses("a", "b")
				result := task.NewFuture()
				enter(s, s.awaitTable(), result)
				synctest.Wait()
				s.c.Close()
				synctest.Wait()
				select {
				case <-result.Done():
				default:
					t.Error("the request is still pending")
				}
			})
		})
	}
}
