//go:build unix

package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestReleasedModules starts a stopped cluster of v0.12.0 that has a replicated module, an unreplicated one and the
// monitoring module. internal/released/testdata/twelfth/write/cluster.sh describes their data.
func TestReleasedModules(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	c := unpackReleased(t, "twelfth/stopped")
	stores := func() []string {
		dirs, _ := filepath.Glob(filepath.Join(c.dir, "node?", "modules", "*", "*", "LOCK")) // the pattern is valid
		return dirs
	}
	before := stores()
	c.start(3)
	c.checkLedger()
	c.checkTokens()
	c.awaitRunning("Ledger")
	c.run("verify", "Ledger")
	c.checkTally()
	c.checkMonitoring()
	// Ledger has six stores, Tally three, and Monitoring one.
	if after := stores(); len(before) != 10 || !slices.Equal(before, after) {
		t.Errorf("the stores were %q, and are now %q", before, after)
	}
}

// awaitRunning waits until all workers and replicas of a module are running.
func (c *releasedCluster) awaitRunning(module string) {
	c.Helper()
	c.eventually(module+" is running", func() bool {
		c.last = string(c.run("status", module, "--json"))
		return strings.Contains(c.last, `"condition": "running"`)
	})
}

// checkTally checks that the module Tally has 20 records, of which its paused microbatch topology has processed 12, and
// that both topologies continue.
func (c *releasedCluster) checkTally() {
	c.awaitRunning("Tally")
	c.awaitCounted("$$streamed", 20)
	c.awaitCounted("$$batched", 12)
	c.run("append", "Tally", "*numbers", "21")
	c.run("resume-topology", "Tally", "microbatch")
	c.awaitCounted("$$streamed", 21)
	c.awaitCounted("$$batched", 21)
	if records := c.exported("Tally", "*numbers"); len(records) != 21 {
		c.Errorf("want 21 records, got %q", records)
	}
}

// awaitCounted waits until a PState of Tally has counted each number from 1 to last once, and nothing else.
func (c *releasedCluster) awaitCounted(pstate string, last int) {
	c.Helper()
	var want []string
	for n := 1; n <= last; n++ {
		want = append(want, fmt.Sprintf(`{"path":[%d],"value":1}`, n))
	}
	slices.Sort(want)
	c.eventually(fmt.Sprint(pstate, " has counted ", last, " numbers once"), func() bool {
		return slices.Equal(c.exported("Tally", pstate), want)
	})
}

var partitionField = regexp.MustCompile(`"partition":\d+,`)

// exported returns the sorted lines of an export, without their partitions.
func (c *releasedCluster) exported(module, object string) []string {
	c.Helper()
	c.last = strings.TrimSpace(string(c.run("export", module, object)))
	return slices.Sorted(strings.SplitSeq(partitionField.ReplaceAllString(c.last, ""), "\n"))
}

// checkMonitoring updates the monitoring module, as an upgrade does, and checks that it keeps and adds series.
func (c *releasedCluster) checkMonitoring() {
	c.run("deploy", "--action", "update", "--system-module", "monitoring")
	c.run("append", "Monitoring", "*reports", `M{"new": L{8}}`)
	// A report adds a point at each of four resolutions.
	c.await("[8 8 8 8]", "Monitoring", "$$series", `Key("new"), Subselect(MapVals, Last)`)
	c.await("[7 7 7 7]", "Monitoring", "$$series", `Key("archived"), Subselect(MapVals, Last)`)
}
