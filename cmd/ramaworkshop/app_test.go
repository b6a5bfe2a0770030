//go:build unix

package main

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestAppOnCluster uses the App pane through a failover, and through the loss of a quorum.
func TestAppOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "")
	d.startCluster(3)
	openWindow(t, "ramaworkshop", "--dir", d.dir).awaitText("exercises passed").follow(`
		open exercise:sign-up
		A => cannot read
		shell ramaworkshop deploy --action launch --source 06-todo-app/remove-list --replication-factor 3 => + sign up
		shell ramaworkshop append TodoAppModule '*listDepot' 'CreateList{NewUUID(), "alice", "Home"}' => Home  alice
		j => ▸ Home
		enter => ▸share with bob
		→ => RemoveList handler is still empty
		←
		enter => Home  alice, bob
		shell ramaworkshop cluster kill node1
		j
		enter => new item:
		run *"milk" $HOME => [ ] *"milk" $HOME
		shell ramaworkshop cluster kill node2 => may be outdated
		enter => new item:
		run eggs => restart
		shell ramaworkshop cluster start node2 => [ ] eggs
		q`, d.dir)
}
