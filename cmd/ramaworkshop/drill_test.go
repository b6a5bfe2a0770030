//go:build unix

package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestDrillExercisesOnCluster checks that each fault of a drill can be diagnosed from command output, and that the
// exercise passes only after the fault is repaired.
func TestDrillExercisesOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "production")
	e := exercises.All().Find("diagnose")
	d.startCluster(3)
	d.retryTimeout = waitLimit
	d.wantFinding("no-drill", e, "before a drill", e.Solution, "")
	// checkExercise covers the drill whose fault is a hot partition. The table below covers the other faults.
	d.checkExercise(e)
	const failing, lost = `\*orders (partition \d) offset`, `on (node\d) is unreachable`
	for _, c := range []struct{ seed, cause, symptom, finding, repair string }{
		{
			"4", "PoisonRecord", failing, "still-failing",
			"ramaworkshop status DrillOrders | grep -o 'ramaworkshop skip-record.*' | sh",
		},
		{"2", "PausedNode", lost, "node-paused", "ramaworkshop cluster resume node1"},
		{"7", "NetworkPartition", lost, "node-partitioned", "ramaworkshop cluster heal node2"},
	} {
		output := d.runCommands(e, e.Start,
			"ramaworkshop cluster drill --seed "+c.seed+" && ramaworkshop status DrillOrders")
		where := regexp.MustCompile(c.symptom).FindStringSubmatch(output)
		if where == nil {
			t.Fatalf("%s: status does not show %s:\n%s", c.cause, c.symptom, output)
		}
		if out := d.runCommands(e, e.Start, "ramaworkshop cluster up"); regexp.MustCompile("paused|partitioned").MatchString(out) {
			t.Errorf("%s: cluster up reveals the answer:\n%s", c.cause, out)
		}
		answer := []byte(strings.NewReplacer("= NotAnswered", "= "+c.cause, `Where = ""`, `Where = "`+where[1]+`"`).
			Replace(string(e.Start)))
		d.wantFinding("other-cause", e, c.cause+", misdiagnosed", e.Solution, output)
		d.wantFinding(c.finding, e, c.cause+", not repaired", answer, output)
		d.wantFinding("", e, c.cause+", repaired", answer, d.runCommands(e, answer, c.repair))
	}
}
