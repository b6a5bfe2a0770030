//go:build medium

package lifecycle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
)

// The ingredients of histories.
const (
	streams             = "streams"
	microbatches        = "microbatches"
	mirrors             = "mirrors"
	retriedAppends      = "retried appends"
	structEdits         = "struct edits"
	refactorings        = "refactorings"
	changedPartitioners = "partitioners"
	pstateMigrations    = "PState migrations"
	depotMigrations     = "depot migrations"
	resumedMigrations   = "resumed migrations"
	unwrapping          = "unwrapping"
	backfills           = "backfills"
	remedies            = "remedies"
	crashes             = "crashes"
	restores            = "restores"
	laggingReplicas     = "lagging replicas"
	rebuilds            = "rebuilds"
	scaling             = "scaling"
	copiedBack          = "copied-back stores"
	imports             = "imports"
)

var ingredients = []string{
	streams, microbatches, mirrors, retriedAppends, structEdits, changedPartitioners, pstateMigrations, depotMigrations,
	resumedMigrations, unwrapping, backfills, remedies, crashes, restores, laggingReplicas, rebuilds, scaling, copiedBack,
	imports, refactorings,
}

// The counts of verdicts that the default suite must include.
const (
	refusedDamage     = "updates refused for damage"
	confirmedDamage   = "updates with confirmed damage"
	ignoredWarnings   = "ignored warnings"
	awaitedMigrations = "updates that waited for a migration"
)

// coverage counts what histories have done. An episode is the part of a history between two checks, in which nothing
// waits for all work to finish. Two ingredients overlap if they occur in the same episode. An edit or a remedy occurs
// only if its version is deployed.
type coverage struct {
	counts   map[string]int
	overlaps map[[2]string]int
	episode  map[string]bool
	// edited holds the ingredients of the draft.
	edited []string
	// lagging is set while a replica is stopped.
	lagging bool
}

func newCoverage() *coverage {
	return &coverage{counts: map[string]int{}, overlaps: map[[2]string]int{}, episode: map[string]bool{}}
}

func (c *coverage) note(ingredients ...string) {
	for _, i := range ingredients {
		c.episode[i] = true
	}
	if c.lagging {
		c.episode[laggingReplicas] = true
	}
}

func (c *coverage) endEpisode() {
	for a := range c.episode {
		for b := range c.episode {
			c.overlaps[[2]string{a, b}]++
		}
	}
	clear(c.episode)
}

func (c *coverage) add(other *coverage) {
	for k, n := range other.counts {
		c.counts[k] += n
	}
	for k, n := range other.overlaps {
		c.overlaps[k] += n
	}
}

// String lists the counts, and the number of episodes in which each pair of ingredients overlapped.
func (c *coverage) String() string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(c.counts)) {
		fmt.Fprintf(&b, "%8d %s\n", c.counts[k], k)
	}
	w := tabwriter.NewWriter(&b, 0, 0, 1, ' ', tabwriter.AlignRight)
	fmt.Fprint(w, "\t")
	for i := range ingredients {
		fmt.Fprintf(w, "%d\t", i+1)
	}
	for i, a := range ingredients {
		fmt.Fprintf(w, "\n%s %2d\t", a, i+1)
		for _, b := range ingredients[:i+1] {
			fmt.Fprintf(w, "%d\t", c.overlaps[[2]string{a, b}])
		}
	}
	w.Flush()
	return b.String()
}
