package cost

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
		for _, c := range Counters {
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
