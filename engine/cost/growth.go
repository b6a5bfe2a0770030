package cost

import (
	"slices"
	"strings"
)

// Run names one of the three runs of an exercise's workload.
type Run string

// The three runs of a workload: a baseline, one with more data, and one with more tasks. Operation.Counts holds the
// results of the MoreData run, and Operation.Growth holds those of the other two.
const (
	Base      Run = "base"
	MoreData  Run = "more-data"
	MoreTasks Run = "more-tasks"
)

// Scale holds the data size and the number of tasks for each of a workload's three runs:
//   - Base uses Size and Tasks.
//   - MoreData uses LargeSize and Tasks.
//   - MoreTasks uses Size and ManyTasks.
type Scale struct {
	// Items is a plural noun phrase for the items that Size counts, such as "messages in the room".
	Items     string `json:"items"`
	Size      int    `json:"size"`
	LargeSize int    `json:"large_size"`
	Tasks     int    `json:"tasks"`
	ManyTasks int    `json:"many_tasks"`
}

// Growth describes how an operation's costs grow. A workload runs three times: at a base size, with more data, and with
// more tasks (see Scale). The costs with more data are stored in the Operation itself, and the other two here.
type Growth struct {
	Base      Figures `json:"base"`
	MoreTasks Figures `json:"more_tasks"`
	// WithData names the counters that grow with the amount of data.
	WithData []string `json:"with_data"`
	// WithTasks names the counters that grow with the number of tasks.
	WithTasks []string `json:"with_tasks"`
}

// Figures are the cost of an operation in one run.
type Figures struct {
	Counts
	Lines []Line `json:"lines,omitempty"`
}

// In returns the operation's costs in the given run. o.Growth must be set.
func (o *Operation) In(run Run) Figures {
	switch run {
	case Base:
		return o.Growth.Base
	case MoreTasks:
		return o.Growth.MoreTasks
	}
	return Figures{o.Counts, o.Lines}
}

// ReferenceIn returns the reference solution's costs for this operation in the given run. It panics if o.Reference is
// nil.
func (o *Operation) ReferenceIn(run Run) Counts {
	reference := Operation{Counts: *o.Reference, Growth: o.ReferenceGrowth}
	return reference.In(run).Counts
}

// grows reports whether this cost at least doubles when the data or the task count grows eightfold. Increases below
// c.noise are ignored.
func (c Counter) grows(small, large Counts) bool {
	return c.Of(large) >= 2*c.Of(small) && c.Of(large)-c.Of(small) >= c.noise
}

// Combine merges the reports of three runs of one workload: a base run, a run with more data, and a run with more
// tasks. All three reports must list the same operations. The merged report's Balance is copied from moreTasks.
func Combine(s Scale, base, moreData, moreTasks *Report) *Report {
	r := &Report{Operations: moreData.Operations, Balance: moreTasks.Balance, Notes: []Note{}, Scale: &s}
	for i := range r.Operations {
		op := &r.Operations[i]
		g := &Growth{
			Base: base.Operations[i].In(MoreData), MoreTasks: moreTasks.Operations[i].In(MoreData),
			WithData: []string{}, WithTasks: []string{},
		}
		for _, c := range growing {
			if c.grows(g.Base.Counts, op.Counts) {
				g.WithData = append(g.WithData, c.Name)
			}
			if c.grows(g.Base.Counts, g.MoreTasks.Counts) {
				g.WithTasks = append(g.WithTasks, c.Name)
			}
		}
		op.Growth = g
	}
	return r
}

// GrowthNotes returns a note for each line whose cost grows with the data. It needs no reference solution: small and
// large are the same operation, measured with s.Size and s.LargeSize items. Notes about writes come first, and each
// cause has one note.
func GrowthNotes(s Scale, small, large Operation) []Note {
	r := &Report{Scale: &s}
	for _, c := range []Counter{RowsWritten, BytesWritten, RowsRead, BytesRead, Hops, BytesSent} {
		for _, l := range large.Lines {
			i := slices.IndexFunc(small.Lines, func(o Line) bool { return o.At == l.At && o.PState == l.PState })
			if i < 0 || !c.grows(small.Lines[i].Counts, l.Counts) {
				continue
			}
			base := Figures{small.Lines[i].Counts, small.Lines[i : i+1]}
			op := Operation{Name: large.Name, Noun: large.Noun, Counts: l.Counts, Lines: []Line{l}, Growth: &Growth{Base: base}}
			r.add(r.Note(&op, GrowsWithData, c, MoreData, ""))
		}
	}
	return r.Notes
}

// Parts splits the note's text into the measurement and the advice.
func (n Note) Parts() (measurement, advice string) {
	for _, start := range []string{"This line", "The client's path"} {
		if i := strings.LastIndex(n.Text, start); i >= 0 {
			return strings.TrimSpace(n.Text[:i]), n.Text[i:]
		}
	}
	return strings.TrimSpace(strings.TrimSuffix(n.Text, n.advice)), n.advice
}

// PState returns the PState that the note is about, or "".
func (n Note) PState() string { return n.pstate }

// NeedsSubindex reports whether the note is about a collection that is stored as one value.
func (n Note) NeedsSubindex() bool { return n.advice == subindexToRead || n.advice == subindexToWrite }
