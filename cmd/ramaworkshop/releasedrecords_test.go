//go:build unix

package main

import (
	"strings"
	"testing"
)

// TestReleasedStructRecords starts a node whose interpreted modules stored structs without descriptions of their
// types. It has 12 records, and the mirror of a paused microbatch topology has read 8 of them.
func TestReleasedStructRecords(t *testing.T) {
	t.Parallel()
	c := unpackReleased(t, "fourth/node")
	c.start(1)
	await := func(want, module, pstate, path string) {
		t.Helper()
		c.eventually(pstate+" has "+want, func() bool {
			c.last = strings.TrimSpace(string(c.run("select", module, pstate, path)))
			return c.last == want
		})
	}
	await("4", "Stock", "$$slots", `Key("north", "plain"), View(ops.Count)`)
	await("432", "Audit", "$$batched", `Key("sum")`)

	c.run("deploy", "--action", "update", "--source", releasedData+"fourth/stock/stock.go", "--module", "Stock")
	c.run("append", "Stock", "*in", `Shipment{Slot{"north", "rice"}, 13}`)
	c.run("resume-topology", "Audit", "microbatch")
	// The new record must update the stored entry for rice, and not add one.
	for pstate, want := range map[string]string{"$$units": "336", "$$latest": "156"} {
		if out := string(c.run("export", "Stock", pstate)); strings.Count(out, "\n") != 4 || !strings.Contains(out, want) {
			t.Errorf("want 4 entries in %s, one with %s, got:\n%s", pstate, want, out)
		}
	}
	await("4", "Stock", "$$slots", `Key("north", "subindexed"), View(ops.Count)`)
	await("1092", "Audit", "$$streamed", `Key("sum")`)
	await("1092", "Audit", "$$batched", `Key("sum")`)
}
