package review

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// The budgets of a review. docs/modules/review.md states them. Options.Effort multiplies those that pass through
// Runner.Budget.
const (
	maxClusters      = 4
	maxCallsPerShape = 2000
	maxTickSeries    = 6

	// These limit the sample of each cluster's calls.
	maxRecords = 50
	maxReads   = 60
	maxTicks   = 16

	maxFaultsPerCall = 60

	// Package replay defines the unit of work.
	maxWorkPerCheck = 120_000
	// maxWorkPerFaultCheck applies to crashes, reruns and races.
	maxWorkPerFaultCheck = 400_000
	maxWorkPerSurvey     = 400_000

	// These limit the search with generated inputs. workPerDuplicate ends a search that has nothing new to try.
	workWithInvariants    = 1_200_000
	workWithoutInvariants = 60_000
	workPerDuplicate      = 10
	maxWorkPerInput       = 40_000
	maxNewTrails          = 12
	maxPoisons            = 3
	maxCandidates         = 4
	maxAcceptedFailures   = 8
)

// MaxEffort is the largest Options.Effort.
const MaxEffort = 100

func (o Options) budget(n int) int { return n * max(1, o.Effort) }

// exhausted reports whether the current check must stop.
func (r *reviewer) exhausted(work int) bool { return r.Work > r.Budget(work) || r.over() }

// ranOut reports what a budget has left out.
func (r *reviewer) ranOut(format string, args ...any) {
	r.report.Incomplete = true
	r.gap("", format, args...)
}

// stopped reports why a replay ended early.
func (r *reviewer) stopped(p *replay.Replay, format string, args ...any) {
	r.report.Incomplete = r.report.Incomplete || p.Err == replay.ErrBudget
	r.gap("", format+": %v.", append(args, p.Err)...)
}

// listOf names the first of some calls, with examples of each shape.
func listOf(calls []*replay.Call) string {
	const maxNamed = 3
	var names []string
	calls = lists.FirstOfEach(calls, 1, (*replay.Call).Identity)
	for _, c := range lists.InTurns(calls, (*replay.Call).Shape)[:min(len(calls), maxNamed)] {
		names = append(names, c.String())
	}
	if len(calls) > maxNamed {
		names = append(names, fmt.Sprintf("and %d more", len(calls)-maxNamed))
	}
	return strings.Join(names, ", ")
}
