package live

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// Limits on the report of what a replay changed.
const (
	excerptWidth    = 60
	maxShownChanges = 3
)

// excerpt shortens an input or a result to a part of a line.
func excerpt(text string) string { return brief.Text(oneLine(text), excerptWidth) }

var lineBreak = regexp.MustCompile(`\n\s*|\t`)

func oneLine(text string) string {
	return cmp.Or(lineBreak.ReplaceAllString(strings.TrimSuffix(text, "\n"), " "), "no output")
}

// changedResults describes each input whose result differs between two runs of the same inputs.
func changedResults(before, after []*input, names *idnames.Table) (lines []string) {
	for i, now := range after {
		was, is := before[i].result, now.result
		if was == is {
			continue
		}
		if c, _ := syntax.Parse(now.text); c.Word == "append" {
			was, is = cmp.Or(was, "acknowledged"), cmp.Or(is, "acknowledged")
		}
		was, is = resultPair(was, is, names)
		line := fmt.Sprintf("%s: %s (was %s)", excerpt(now.text), is, was)
		if now.want != "" && now.want == now.outcome() {
			line += " ✓"
		}
		lines = append(lines, line)
	}
	return lines
}

// resultPair shortens two results to the parts in which they differ.
func resultPair(was, is string, names *idnames.Table) (string, string) {
	if oneLine(was) != oneLine(is) { // otherwise only the line breaks differ
		was, is = oneLine(was), oneLine(is)
	}
	return brief.Printer{Names: names.Apply}.PrintedPair(was, is, excerptWidth)
}

// wantRemark states the expected result. If the actual result is long or looks the same, the remark also has the part
// of it that differs.
func wantRemark(want string, result any, names *idnames.Table) string {
	const width = 4 * excerptWidth
	printer := brief.Printer{Names: names.Apply}
	want, got := printer.PrintedPair(want, value.String(result), width)
	if whole, _ := printer.Whole(result, width); got == whole || got == want {
		return "want " + want
	}
	return "want " + want + ", got " + got
}

// state returns the recorded state of a simulated process, even after it has been closed.
func (p *process) state() *journal.Fold {
	steps, _ := p.session.Steps() // a simulated session keeps its journal in this process, so this cannot fail
	return journal.At(slices.Concat(steps.Before, steps.Entries), math.MaxInt)
}

// changedState describes the first few differences between the PStates that two states have in common.
func changedState(before, after *journal.Fold, names *idnames.Table, n brief.Notation) (lines []string) {
	printer := brief.Printer{Names: names.Apply}
	for _, d := range stateDifferences(before, after, maxShownChanges) {
		place := fmt.Sprintf("task %d%s%s", d.Task, n.And(), d.PState)
		for _, key := range d.Keys {
			place += n.At() + printer.Value(key, excerptWidth)
		}
		was, is := printer.Pair(d.was, d.is, excerptWidth)
		lines = append(lines, fmt.Sprintf("%s: %s (was %s)", place, is, was))
	}
	return lines
}

// A difference is a stored value that differs between two states.
type difference struct {
	history.Place
	was, is any
}

// stateDifferences returns the first n differences in the modules that have as many tasks in both states.
func stateDifferences(before, after *journal.Fold, n int) (all []difference) {
	var compare func(p history.Place, c brief.Change)
	compare = func(p history.Place, c brief.Change) {
		if len(all) == n || value.Equal(c.Old, c.New) {
			return
		}
		entries, areMaps := c.Entries()
		if !areMaps {
			p.Keys = c.Path
			all = append(all, difference{p, c.Old, c.New})
		}
		for _, entry := range entries {
			compare(p, entry)
		}
	}
	for _, module := range slices.Sorted(maps.Keys(after.Modules)) {
		was, is := before.Modules[module], after.Modules[module]
		if was == nil || was.Tasks != is.Tasks {
			continue
		}
		for _, name := range is.Objects() {
			for task := 0; task < is.Tasks && was.PStates[name] != nil && is.PStates[name] != nil; task++ {
				place := history.Place{Module: module, PState: name, Task: task}
				compare(place, brief.Change{Old: was.PStates[name].Tasks[task], New: is.PStates[name].Tasks[task]})
			}
		}
	}
	return all
}

// unrepeatable matches a call whose result differs in each run.
var unrepeatable = regexp.MustCompile(`\b(rand\.[A-Z]\w*|time\.(?:Now|Since|Until))\(`)

// explainChanges notes if a replay has changed results for another reason than the code. old is the previous process.
func (r *Run) explainChanges(old *process) {
	for _, in := range r.p.inputs {
		if m := unrepeatable.FindStringSubmatch(in.text); m != nil {
			r.note("The input %s calls %s, which is not repeatable. NewUUID and NowMillis are.", excerpt(in.text), m[1])
			return
		}
	}
	if slices.EqualFunc(old.files, r.p.files, exercises.File.Equal) && old.sample == r.p.sample {
		r.note("The code is the same, so something in it is not repeatable, as random numbers and time.Now are not.")
	}
}
