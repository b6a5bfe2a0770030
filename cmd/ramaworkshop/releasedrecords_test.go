//go:build unix

package main

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestReleasedStructRecords starts a node whose interpreted modules stored structs without descriptions of their
// types.
func TestReleasedStructRecords(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	c := unpackReleased(t, "fourth/node")
	c.start(1)
	c.checkStock()
}

// TestReleasedRecordTypes starts nodes of v0.5.0 and later, which also have anonymous and generic structs, a struct
// with two fields of one key, and unfinished migrations.
func TestReleasedRecordTypes(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, release := range []string{"fifth", "sixth", "seventh"} {
		t.Run(release, func(t *testing.T) { testReleasedRecordTypes(t, release) })
	}
}

func testReleasedRecordTypes(t *testing.T, release string) {
	if release == "sixth" { // its formats are a subset of the next release's
		suite.OnlyLong(t)
	}
	t.Parallel()
	c := unpackReleased(t, release+"/node")
	c.start(1)
	update := func(file, module string, flags ...string) string {
		t.Helper()
		return string(c.run(append([]string{"deploy", "--action", "update", "--source", releasedData + "fifth/" + file,
			"--module", module}, flags...)...))
	}
	if release == "fifth" { // later releases do not launch this module
		c.await("500", "Fees", "$$fees", `Key("last", "amount")`)
	}
	c.await("100", "Bank", "$$batched", `Key(1, "cents")`)
	c.checkStock()

	update("shapes/shapes.go", "Shapes")
	c.run("append", "Shapes", "*orders", "NthOrder(12)")
	c.checkEntries("Shapes", map[string]string{"$$totals": "24", "$$latest": "12"})

	if plan := update("bank/bank.go", "Fixed", "--dry-run"); strings.Count(plan, "resumes") != 3 {
		t.Errorf("want three unfinished migrations, got:\n%s", plan)
	}
	update("bank/bank.go", "Fixed")
	c.eventually("the migrations have finished", func() bool {
		return !strings.Contains(update("bank/bank.go", "Fixed", "--dry-run"), "resumes")
	})
	update("bank/bank.go", "Unwrapped")
	c.await("700", "Bank", "$$streamed", `Key(7, "cents")`)
	c.await("700", "Bank", "$$batched", `Key(7, "cents")`)
	if release == "seventh" {
		c.checkWallet()
	}
}

// TestReleasedRemovedNode starts a node of v0.8.0 whose metadata records a removal, and then the removed node.
func TestReleasedRemovedNode(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	c := unpackReleased(t, "eighth/node")
	c.start(1)
	c.await("100", "Wallet", "$$batched", "Key(1)")
	c.checkWallet()
	if nodes := string(c.run("nodes")); strings.Contains(nodes, "node2") {
		t.Errorf("the removed node is listed:\n%s", nodes)
	}
	startNode(t, "node2", "--data", c.dir+"/node2", "--tls-dir", c.dir+"/tls", "--roles", "supervisor",
		"--join", c.nodes[0].gossip)
	c.eventually("node2 has joined again", func() bool { return strings.Contains(string(c.run("nodes")), "node2") })
}

// checkWallet checks the lineage of a PState, and the marks of the rows that were written during a migration.
func (c *releasedCluster) checkWallet() {
	update := []string{"deploy", "--action", "update", "--source", releasedData + "seventh/wallet", "--module"}
	plan := string(c.run(append(update, "Recounted", "--dry-run", "--yes")...))
	if !strings.Contains(plan, "12 records") {
		c.Errorf("want a warning that 12 records count twice, got:\n%s", plan)
	}
	c.run(append(update, "Cents")...)
	for _, pstate := range []string{"$$streamed", "$$batched"} {
		c.await("700", "Wallet", pstate, "Key(7)")
		if out := string(c.run("export", "Wallet", pstate)); strings.Count(out, "00") != 20 || strings.Contains(out, "0000") {
			c.Errorf("want 20 amounts in %s that were each converted once, got:\n%s", pstate, out)
		}
	}
}

// await waits until a select prints want.
func (c *releasedCluster) await(want, module, pstate, path string) {
	c.Helper()
	c.eventually(pstate+" has "+want, func() bool {
		c.last = strings.TrimSpace(string(c.run("select", module, pstate, path)))
		return c.last == want
	})
}

// checkStock checks the modules Stock and Audit. Stock has 12 records, and the mirror of Audit's paused microbatch
// topology has read 8 of them.
func (c *releasedCluster) checkStock() {
	c.await("4", "Stock", "$$slots", `Key("north", "plain"), View(ops.Count)`)
	c.await("432", "Audit", "$$batched", `Key("sum")`)

	c.run("deploy", "--action", "update", "--source", releasedData+"fourth/stock/stock.go", "--module", "Stock")
	c.run("append", "Stock", "*in", `Shipment{Slot{"north", "rice"}, 13}`)
	c.run("resume-topology", "Audit", "microbatch")
	c.checkEntries("Stock", map[string]string{"$$units": "336", "$$latest": "156"})
	c.await("4", "Stock", "$$slots", `Key("north", "subindexed"), View(ops.Count)`)
	c.await("1092", "Audit", "$$streamed", `Key("sum")`)
	c.await("1092", "Audit", "$$batched", `Key("sum")`)
}

// checkEntries checks that a new record has updated one of the four stored entries of each PState, and not added one.
func (c *releasedCluster) checkEntries(module string, updated map[string]string) {
	c.Helper()
	for pstate, want := range updated {
		if out := string(c.run("export", module, pstate)); strings.Count(out, "\n") != 4 || !strings.Contains(out, want) {
			c.Errorf("want 4 entries in %s, one with %s, got:\n%s", pstate, want, out)
		}
	}
}
