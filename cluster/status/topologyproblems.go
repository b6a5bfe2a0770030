package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// topologyProblems returns the problems that a module's workers have reported.
func (h *Health) topologyProblems(m *meta.Module) (all []Problem) {
	if h.reported != nil {
		return h.reported
	}
	if len(h.Busy) > 0 {
		all = append(all, BlockedThreads(m, h.Busy))
	}
	for _, g := range h.Migrations {
		if g.Error != "" {
			all = append(all, stoppedMigration(m, g))
		}
	}
	// While a worker is unavailable, its own problem mentions the topologies that wait for it.
	workerIsMissing := len(h.absentWorkers()) > 0
	for _, records := range groupBy(h.Failing, func(f Failing) string { return f.Topology }) {
		waiting, failing := Waiting(records)
		if slices.ContainsFunc(failing, Failing.persists) {
			all = append(all, h.failingRecords(m, failing))
		}
		waiting = lists.Filter(waiting, Failing.persists)
		if at := slices.IndexFunc(waiting, func(f Failing) bool { return f.Blame == BlameMirror }); at >= 0 {
			f := waiting[at]
			all = append(all, waitingForMirror(m, f.Topology, f.Mirror, describeErrors(waiting), anyGivenUp(waiting)))
		} else if len(waiting) > 0 && !workerIsMissing {
			all = append(all, waitingTopology(m, waiting[0].Topology, describeErrors(waiting), anyGivenUp(waiting)))
		}
	}
	for _, records := range groupBy(h.delayed, func(f Failing) string { return f.Topology }) {
		f := records[0]
		isReported := func(p Problem) bool { return p.Kind == TopologyWaiting && p.Topology == f.Topology }
		if !slices.ContainsFunc(all, isReported) {
			p := waitingForMirror(m, f.Topology, f.failure.Mirror, []string{f.failure.Text}, false)
			p.Remedies[0].Text = "The records continue when it responds. Check that module."
			all = append(all, p)
		}
	}
	for _, b := range h.Microbatches {
		switch {
		case !isLasting(b.failure, b.Failed):
		case b.Blame == BlameMirror:
			all = append(all, waitingForMirror(m, b.Topology, b.Mirror, []string{errorText(b.failure, b.Why)}, false))
		case b.Blame != BlameWorker:
			all = append(all, h.failingMicrobatch(m, b))
		case !workerIsMissing:
			all = append(all, waitingTopology(m, b.Topology, []string{errorText(b.failure, b.Why)}, false))
		}
		if b.Paused {
			all = append(all, Problem{
				Kind: TopologyPaused, Topology: b.Topology, Text: "Topology " + b.Topology + " is paused.",
				Remedies: []Remedy{{
					Text: "Its records wait until you resume it.", Command: command("resume-topology", m.Name, b.Topology),
				}},
			})
		}
	}
	return all
}

func stoppedMigration(m *meta.Module, g Migration) Problem {
	return Problem{
		Kind: MigrationStopped, Object: g.Object, Details: []string{shorten(g.Error)},
		Text: fmt.Sprintf("The migration of %s has stopped. Values that it cannot convert are unreadable.", g.Object),
		Remedies: []Remedy{
			{Text: "Fix the migration function without changing the migration's ID, and deploy it.", Command: updateCommand(m)},
			{Text: "To go back instead, deploy the version without this migration. If it needs a reverse migration, " +
				"deploy says so."},
		},
	}
}

// failingRecords returns the problem of one stream topology.
func (h *Health) failingRecords(m *meta.Module, records []Failing) Problem {
	p := Problem{Kind: RecordsFailing, Topology: records[0].Topology}
	oldest := slices.MinFunc(records, func(a, b Failing) int { return cmp.Compare(a.oldestMillis, b.oldestMillis) })
	updated := h.updateBefore(oldest.oldestMillis)
	p.Text = countAre(len(records), "record") + " failing in " + p.Topology + "." + describeUpdate(updated)
	// A record that fails only because of its batch says nothing about the cause.
	suspects := lists.Filter(records, func(f Failing) bool { return f.Blame != BlameBatch })
	if len(suspects) == 0 {
		suspects = records
	}
	p.Details = describeErrors(suspects)
	if n := len(records) - len(suspects); n > 0 {
		p.Details = append(p.Details, fmt.Sprint("records that last failed because of another in their batch: ", n))
	}
	fate := "Failing records are stored, and will be retried. "
	if anyGivenUp(records) {
		fate = givenUp + " "
	}
	p.Remedies = []Remedy{h.codeRemedy(m, fate, updated)}
	at := slices.IndexFunc(records, Failing.Skippable)
	if at < 0 || h.OtherCause() != "" {
		return p
	}
	p.Remedies = append(p.Remedies, Remedy{
		Text: "If a record is invalid, you can skip it instead.", Command: records[at].SkipCommand(m.Name),
		Discards: "its remaining effects",
	})
	return p
}

// Reason returns the statement and the error of the record's latest failure.
func (f Failing) Reason() string { return errorText(f.failure, f.Why) }

// SkipCommand returns the words of the command that skips the record.
func (f Failing) SkipCommand(module string) []string {
	args := command("skip-record", module, f.Topology, f.Depot, strconv.Itoa(f.Partition), fmt.Sprint(f.Offset))
	if f.Source != "" {
		args = append(args, "--source", f.Source)
	}
	return args
}

const givenUp = "Failing records are stored. Those that have reached topology.max.retries are retried after an update."

func anyGivenUp(records []Failing) bool {
	return slices.ContainsFunc(records, func(f Failing) bool { return f.GivenUp })
}

func (h *Health) failingMicrobatch(m *meta.Module, b Microbatch) Problem {
	updated := h.updateBefore(b.oldestMillis)
	p := Problem{
		Kind: MicrobatchFailing, Topology: b.Topology, Details: []string{errorText(b.failure, b.Why)},
		Text: fmt.Sprintf("Topology %s is blocked after %s.%s", b.Topology, plural.Count(b.Failed, "failed attempt"),
			describeUpdate(updated)),
		Remedies: []Remedy{h.codeRemedy(m, "The records are stored, and will be retried. ", updated)},
	}
	if b.Blame == BlameRecord && h.OtherCause() == "" {
		p.Remedies = append(p.Remedies, Remedy{
			Text: "If a record is invalid, the update can drop it with Filter.", Discards: "its effects",
		})
	}
	return p
}

func waitingTopology(m *meta.Module, topology string, details []string, hasGivenUp bool) Problem {
	r := Remedy{Text: "The records are stored, and will be retried. If this persists, check the workers' network."}
	if hasGivenUp {
		r = Remedy{Text: givenUp, Command: updateCommand(m)}
	}
	return Problem{
		Kind: TopologyWaiting, Topology: topology, Details: details, Remedies: []Remedy{r},
		Text: "Topology " + topology + " is waiting for a retry after a worker was lost.",
	}
}

func waitingForMirror(m *meta.Module, topology, mirror string, details []string, hasGivenUp bool) Problem {
	p := Problem{
		Kind: TopologyWaiting, Topology: topology, Details: details,
		Text: fmt.Sprintf("Topology %s is waiting for the mirrored module %s.", topology, mirror),
		Remedies: []Remedy{{
			Text: "The records are stored, and will be retried. Check that module.", Command: command("status", mirror),
		}},
	}
	if hasGivenUp {
		p.Remedies[0].Text = "Check that module first."
		p.Remedies = append(p.Remedies, Remedy{Text: givenUp, Command: updateCommand(m)})
	}
	return p
}

// TasksOf returns the tasks whose answers show a problem of a topology. For other problems, it returns nil.
func (h *Health) TasksOf(m *meta.Module, p Problem) []int {
	if p.Topology == "" {
		return nil
	}
	if slices.ContainsFunc(h.Microbatches, func(b Microbatch) bool { return b.Topology == p.Topology }) {
		return []int{0}
	}
	tasks := map[int]bool{}
	for _, f := range slices.Concat(h.Failing, h.delayed) {
		if f.Topology == p.Topology && f.persists() {
			tasks[f.Partition%m.Now().Tasks] = true // a mirrored depot can have more partitions
		}
	}
	return slices.Sorted(maps.Keys(tasks))
}

// Answered reports whether all the given tasks have reported their status. There must be at least one.
func (h *Health) Answered(m *meta.Module, tasks []int) bool {
	i := m.Now()
	isUnknown := func(t int) bool { return h.unanswered[t] || !h.asks(i.Workers[i.Layout().WorkerOfTask(t)]) }
	return h.Silent == "" && !h.superseded && !slices.ContainsFunc(tasks, isUnknown)
}

// describeWaiting describes the records and microbatches that have failed only because a worker or a mirrored module
// is unavailable.
func (h *Health) describeWaiting() (out []string) {
	if waiting, _ := Waiting(h.Failing); len(waiting) > 0 {
		out = append(out, fmt.Sprint("stored records that are waiting for a retry: ", len(waiting)))
		if anyGivenUp(waiting) {
			out = append(out, "those that have reached topology.max.retries are retried only after an update")
		}
	}
	for _, b := range h.Microbatches {
		if b.Failed > 0 && b.Blame == BlameWorker {
			out = append(out, "topology "+b.Topology+" is waiting, and will retry automatically")
		}
	}
	return firstFew(out)
}

// OtherCause names a problem of the module that makes valid records fail, or returns "".
func (h *Health) OtherCause() string {
	switch {
	case len(h.Busy) > 0:
		return "A blocked task thread"
	case slices.ContainsFunc(h.Migrations, func(g Migration) bool { return g.Error != "" }):
		return "A stopped migration"
	}
	return ""
}

// codeRemedy returns the harmless remedy for a failing topology. fate says what happens to the records meanwhile.
// updated is the result of updateBefore.
func (h *Health) codeRemedy(m *meta.Module, fate string, updated time.Time) Remedy {
	switch {
	case h.OtherCause() != "":
		return Remedy{Text: fate + h.OtherCause() + " can make valid records fail, so repair that first."}
	case updated.IsZero():
		return Remedy{Text: fate + "If the code is at fault, deploy a fix.", Command: updateCommand(m)}
	}
	return Remedy{Text: fate + "If the code is at fault, deploy a fix or the previous version.", Command: updateCommand(m)}
}

// describeErrors groups failing records by their statement and error, and describes the largest groups. Errors often
// quote their record, so a statement with many different errors gets a single line.
func describeErrors(records []Failing) (out []string) {
	statement := func(f Failing) string { return cmp.Or(f.failure, &task.Failure{}).At }
	describe := func(f Failing, group string) {
		out = append(out, fmt.Sprintf("%s (%s%s partition %d offset %d, %s)", f.Reason(), group, f.Depot,
			f.Partition, f.Offset, plural.Count(f.Attempts, "attempt")))
	}
	for _, ofStatement := range largestFirst(groupBy(records, statement)) {
		groups := largestFirst(groupBy(ofStatement, func(f Failing) string { return f.Why }))
		if len(groups) >= maxListed {
			describe(groups[0][0], fmt.Sprintf("%d records fail at this statement, including ", len(ofStatement)))
			continue
		}
		for _, g := range groups {
			if len(g) == 1 {
				describe(g[0], "")
			} else {
				describe(g[0], fmt.Sprintf("%d records, including ", len(g)))
			}
		}
	}
	return firstFew(out)
}

// groupBy groups records by a key, in the order of each key's first record.
func groupBy(records []Failing, key func(Failing) string) (groups [][]Failing) {
	indexes := map[string]int{}
	for _, f := range records {
		at, ok := indexes[key(f)]
		if !ok {
			at, indexes[key(f)] = len(groups), len(groups)
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], f)
	}
	return groups
}

func largestFirst(groups [][]Failing) [][]Failing {
	slices.SortStableFunc(groups, func(a, b []Failing) int { return len(b) - len(a) })
	return groups
}

// errorText returns the statement and the error of a failure, without its topology. If f is nil, it uses fallback.
func errorText(f *task.Failure, fallback string) string {
	if f == nil {
		return shorten(fallback)
	}
	return shorten(task.ReasonOf(f))
}

// shorten omits the middle of a long error. Its start names the statement, and its end often names the record.
func shorten(text string) string {
	const kept = 300 // bytes at each end
	if len(text) <= 2*kept {
		return text
	}
	return strings.ToValidUTF8(text[:kept]+" … "+text[len(text)-kept:], "")
}

// countAre returns a phrase such as "1 record is" or "2 records are".
func countAre(n int, noun string) string {
	if n == 1 {
		return plural.Count(n, noun) + " is"
	}
	return plural.Count(n, noun) + " are"
}
