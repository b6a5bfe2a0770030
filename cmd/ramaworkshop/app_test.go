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
	const list = "01941f29-7c00-7000-8000-000000007115"
	d.startCluster(3)
	openWindow(t, "ramaworkshop", "--dir", d.dir).awaitText("exercises passed").follow(`
		open exercise:sign-up
		A => cannot read
		shell ramaworkshop deploy --action launch --source 06-todo-app/remove-list --replication-factor 3 => + sign up
		enter => name:
		enter => ▸ Alice
		enter => ▸edit location
		←
		enter => name:
		enter => ! User already exists
		shell ramaworkshop append TodoAppModule '*listDepot' 'CreateList{`+list+`, "alice", "Home"}' => Home  alice
		j => ▸ Home
		enter => ▸share with bob
		→ => RemoveList handler is still empty
		←
		enter => ! bob must sign up first.
		shell ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "bob", "Bob"}' => Bob
		enter => ▸share with bob
		enter => Home  alice, bob
		shell ramaworkshop cluster kill node1
		j
		enter => new item:
		run *"milk" $HOME => [ ] *"milk" $HOME
		shell ramaworkshop cluster kill node2 => may be outdated
		enter => new item:
		run eggs => restart
		enter => new item:
		run flour
		enter => new item:
		run grapes
		enter => new item:
		run honey
		shell ramaworkshop cluster start node2 => [ ] honey
		q`, d.dir)
	d.expect(`"eggs" "flour" "grapes" "honey"`,
		"select", "TodoAppModule", "$$lists", `Key(`+list+`, "items"), Subselect(All, Key("content"))`)
}
