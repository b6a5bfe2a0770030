package cost

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// Note tells the learner about an avoidable cost in their module, that is, a cost that the reference solution does not
// have.
type Note struct {
	Code string `json:"code"`
	Text string `json:"text"`
	At   string `json:"at,omitempty"`
	// The Run and Operation fields identify where the cost was measured. Operation is empty if Code is HotTask or
	// TooExpensive.
	Run       Run    `json:"run,omitempty"`
	Operation string `json:"operation,omitempty"`

	pstate, advice string
}

// The values of Note.Code, which identify the kind of problem.
const (
	GrowsWithData  = "grows-with-data"
	GrowsWithTasks = "grows-with-tasks"
	HotTask        = "hot-task"
	ExtraHops      = "extra-hops"
	LongEvent      = "long-event"
	TooExpensive   = "too-expensive"
	RetainsRows    = "retains-rows"
	LongChain      = "serial-hops"

	// A workload reports these codes without a comparison with the reference solution.
	WrongResult = "wrong-at-scale"
	SharedState = "shared-state"
	MemoryGrows = "memory-grows"
	CacheFull   = "cache-full"
)

// A design gets a Note if it costs at least noteThreshold times as much as the reference solution.
const noteThreshold = 3

// Event returns the journal ID of the expensive event that the note describes, or 0 if there is none. The argument must
// be the report from rerunning the workload with a journal.
func (n Note) Event(recorded *Report) int64 {
	op := recorded.Operation(n.Operation)
	if op == nil {
		return recorded.BusiestEvent
	}
	if i := slices.IndexFunc(op.Lines, func(l Line) bool { return l.At == n.At }); i >= 0 {
		return op.Lines[i].Event
	}
	return 0
}

// Compare compares r with the reference solution's report. It adds the reference's counts to r, and fills in r.Notes
// and r.Savings. Both reports must come from Combine, for the same workload.
func (r *Report) Compare(reference *Report) {
	for i := range r.Operations {
		op := &r.Operations[i]
		ref := reference.Operation(op.Name)
		if ref == nil && op.Idle {
			ref = &Operation{Growth: &Growth{WithData: []string{}, WithTasks: []string{}}}
		}
		if ref == nil {
			continue
		}
		growth := *ref.Growth
		// Omit the costs per statement. They would reveal the reference solution, which may be hidden from the learner.
		growth.Base.Lines, growth.MoreTasks.Lines = nil, nil
		op.Reference, op.ReferenceGrowth = &ref.Counts, &growth
		r.add(r.dataNotes(op)...)
		if !op.Idle { // a tick has to visit every task
			r.add(r.taskNotes(op)...)
		}
	}
	if share, ref := r.BusiestTaskShare, reference.BusiestTaskShare; r.hasHotTask() &&
		share >= noteThreshold*ref && ref > 0 {
		r.add(r.HotTaskNote(fmt.Sprintf("In the reference solution, the busiest task does %s.", percent(ref))))
	}
	for i := range r.Operations {
		if op := &r.Operations[i]; op.Reference != nil {
			r.add(r.accumulationNotes(op)...)
		}
	}
	praise := len(r.Notes) == 0 && !slices.ContainsFunc(r.Operations, muchWorse) &&
		!(r.hasHotTask() && r.BusiestTaskShare >= 2*reference.BusiestTaskShare)
	for i := range r.Operations {
		if op := &r.Operations[i]; op.Reference != nil && praise {
			r.addSaving(op)
		}
	}
	if reference.hasHotTask() && reference.BusiestTaskShare >= noteThreshold*r.BusiestTaskShare && praise {
		r.Savings = append(r.Savings, "Your design spreads the work more evenly than the reference solution.")
	}
	r.ReferenceBalance = &Balance{
		TaskLoad: reference.TaskLoad, BusiestTask: reference.BusiestTask, BusiestTaskShare: reference.BusiestTaskShare,
	}
}

// muchWorse reports whether any cost of op is far higher than in the reference solution, even if it does not grow.
func muchWorse(op Operation) bool {
	return op.Reference != nil && slices.ContainsFunc(growing, func(c Counter) bool {
		return c.exceeds(&op, MoreData) && (!op.Idle || c.Name != Tasks.Name) || !op.Idle && c.exceeds(&op, MoreTasks)
	})
}

// DropBudgetedNotes removes the notes about costs that an exercise's budget limits, because any design within the
// budget is acceptable.
func (r *Report) DropBudgetedNotes() {
	r.Notes = slices.DeleteFunc(r.Notes, func(n Note) bool {
		op := r.Operation(n.Operation)
		return (op == nil || !op.Idle) &&
			slices.Contains([]string{GrowsWithData, GrowsWithTasks, HotTask, ExtraHops, LongEvent}, n.Code)
	})
}

// accumulationNotes returns notes about costs that add up: rows over time, and hops within one operation.
func (r *Report) accumulationNotes(op *Operation) (notes []Note) {
	note := func(code string, c Counter, run Run) {
		notes = append(notes, r.Note(op, code, c, run,
			fmt.Sprintf("The reference solution %s.", c.Phrase(c.Of(op.ReferenceIn(run))))))
	}
	// Even one row is significant if the operation needs none.
	if op.RowsRetained >= 0.75 && op.Reference.RowsRetained == 0 || RowsRetained.exceeds(op, MoreData) {
		note(RetainsRows, RowsRetained, MoreData)
	}
	if SerialHops.exceeds(op, MoreData) {
		note(LongChain, SerialHops, MoreData)
	} else if SerialHops.exceeds(op, MoreTasks) {
		note(LongChain, SerialHops, MoreTasks)
	}
	return notes
}

// add appends notes to the report, skipping any note with the same cause as an earlier one. A problem is thus reported
// once, even if it affects several operations.
func (r *Report) add(notes ...Note) {
	for _, n := range notes {
		if !slices.ContainsFunc(r.Notes, func(o Note) bool {
			return o.Code == n.Code && o.At == n.At && o.pstate == n.pstate ||
				n.advice == subindexToRead && o.pstate == n.pstate &&
					(o.advice == subindexToWrite || o.advice == subindexToRead)
		}) {
			r.Notes = append(r.Notes, n)
		}
	}
}

// exceeds reports whether the counter c is far higher for op than for the reference solution, in the given run.
func (c Counter) exceeds(op *Operation, run Run) bool {
	own, ref := c.Of(op.In(run).Counts), c.Of(op.ReferenceIn(run))
	return own >= noteThreshold*ref && own-ref >= c.noise
}

// dataNotes returns notes about costs that grow with the amount of data. There is at most one note about PState access
// and one about messages.
func (r *Report) dataNotes(op *Operation) (notes []Note) {
	wasteful := func(c Counter) bool { return c.grows(op.In(Base).Counts, op.Counts) && c.exceeds(op, MoreData) }
	// wastesRows reports whether the operation accesses too many rows. It also considers the byte counts, because the
	// reference solution may just store the same data in fewer, larger rows.
	wastesRows := func(c, bytes Counter) bool {
		return wasteful(c) && (wasteful(bytes) || !bytes.grows(op.ReferenceIn(Base), *op.Reference))
	}
	note := func(code string, c Counter) {
		notes = append(notes, r.Note(op, code, c, MoreData,
			fmt.Sprintf("The reference solution %s.", c.Phrase(c.Of(*op.Reference)))))
	}
	switch {
	case wastesRows(RowsWritten, BytesWritten):
		note(GrowsWithData, RowsWritten)
	case wasteful(BytesWritten):
		note(GrowsWithData, BytesWritten)
	case wastesRows(RowsRead, BytesRead):
		note(GrowsWithData, RowsRead)
	case wasteful(BytesRead):
		note(GrowsWithData, BytesRead)
	case wasteful(LongestEvent) && RowsRead.grows(op.ReferenceIn(Base), *op.Reference):
		note(LongEvent, LongestEvent)
	}
	switch {
	case wasteful(Hops) && len(notes) == 0:
		note(GrowsWithData, Hops)
	case wasteful(BytesSent) && !wasteful(Hops):
		note(GrowsWithData, BytesSent)
	}
	return notes
}

func (r *Report) taskNotes(op *Operation) []Note {
	own, ref := op.In(MoreTasks).Counts, op.ReferenceIn(MoreTasks)
	comparison := fmt.Sprintf("The reference solution %s.", Hops.Phrase(ref.Hops))
	switch {
	case Hops.grows(op.In(Base).Counts, own) && Hops.exceeds(op, MoreTasks):
		return []Note{r.Note(op, GrowsWithTasks, Hops, MoreTasks, comparison)}
	// Report a design that needs at least twice as many hops as the reference solution. The margin of 2.5 hops is there
	// to tolerate two extra partitioners.
	case own.Hops >= 2*ref.Hops && own.Hops >= ref.Hops+2.5 && !Hops.grows(op.In(Base).Counts, op.Counts):
		return []Note{r.Note(op, ExtraHops, Hops, MoreTasks, comparison)}
	}
	return nil
}

// The texts for Note.advice.
const (
	subindexToWrite = "This line rewrites a whole collection, because it is stored as one value. Subindex the " +
		"collection, and write only the element that changes."
	subindexToRead = "This line loads a whole collection, because it is stored as one value. Subindex the collection, " +
		"and navigate to the elements that you need."
	lookUp = "This line scans rows one by one. Navigate to what you need with a key or a limited range, or maintain the " +
		"answer when the data is written."
	seekLess = "This line looks up rows one by one, and a seek costs far more than the next row of a scan. Store what " +
		"one read needs together, in one value or one range, or maintain the answer when the data is written."
	askOnce = "This line makes the most requests, and each takes a network round trip. Store what one call needs " +
		"together, or let a topology do the steps next to the data."
	writeLess = "This line writes a row for each stored item. Write only what changes, and store shared data once."
	hopLess   = "This line sends a message for each stored item. Filter or aggregate before the partitioner, or store " +
		"the data where it is needed."
	sendLess = "This line ships stored data to another task. Reduce it on each task first: filter it, or use an " +
		"aggregator that combines partial results, such as Sum or TopMonotonic."
	oneTask = "This line involves every task, so a larger cluster only adds work. Go directly to the task that has the " +
		"data, with HashPartition."
	colocate = "Each hop adds a network round trip. Partition the depot by the first key that you need, and do all " +
		"the work for one key before you leave its task."
	yield = "The task can serve nobody else until that event ends. Let a long select yield with AllowYield, or call " +
		"YieldIfOvertime in a loop."
	retainLess = "This line adds rows, so storage grows with the number of operations. Store only what the reads need, " +
		"such as a total, or delete rows that are no longer needed."
	parallelize = "Each of these hops waits for the previous one, so their latencies add up. Emit independent items " +
		"first, for example with ops.Explode, so that they hop in parallel."
	onlyDue = "This line handles stored items although none is due. Store pending items in the order of their times, as " +
		"a scheduler does, and remove each one when it is finished."
	spreadOut = "This line brings the most work to that task; if it reads a depot, the depot's partitioner does. " +
		"Partition by a key that has many values. If one key is hot, combine its writes on each task first, and serve " +
		"its reads from copies."
)

// Note builds the advice for an operation that costs too much in the given run. c says which cost is too high, such as
// RowsRead. The comparison argument is a sentence to include, such as "The reference solution reads 3 rows."
func (r *Report) Note(op *Operation, code string, c Counter, run Run, comparison string) Note {
	base, own, s := op.In(Base), op.In(run), r.Scale
	line := costliest(c, base, own, c.grows(base.Counts, own.Counts))
	n := Note{Code: code, At: line.At, Run: run, Operation: op.Name, pstate: line.PState}
	switch c.Name {
	case RowsWritten.Name:
		n.advice = writeLess
	case BytesWritten.Name:
		n.advice = subindexToWrite
	case Requests.Name:
		n.advice = askOnce
	case Seeks.Name:
		n.advice = seekLess
	case RowsRead.Name:
		n.advice = lookUp
		if line.Seeks > line.RowsInSequence {
			n.advice = seekLess
		}
	case BytesRead.Name:
		if n.advice = subindexToRead; line.RowsRead > RowsRead.noise {
			n.advice = lookUp
		}
	case BytesSent.Name:
		n.advice = sendLess
	case LongestEvent.Name:
		n.advice = yield
	case RowsRetained.Name:
		n.advice = retainLess
	case SerialHops.Name:
		n.advice = parallelize
	default:
		switch {
		case c.grows(base.Counts, op.In(MoreTasks).Counts) && run == MoreTasks:
			n.advice = oneTask
		case c.grows(base.Counts, op.Counts):
			n.advice = hopLess
		default:
			n.advice = colocate
		}
	}
	if op.Idle && code == GrowsWithData {
		n.advice = onlyDue
	}
	from, to := c.Of(base.Counts), c.Of(own.Counts)
	switch {
	case !c.grows(base.Counts, own.Counts):
		n.Text = fmt.Sprintf("Each %s %s.", op.Noun, c.Phrase(to))
	case run == MoreTasks:
		n.Text = fmt.Sprintf("Each %s %s on %d tasks, and %s on %d.", op.Noun, c.Phrase(from), s.Tasks, c.Amount(to),
			s.ManyTasks)
	default:
		n.Text = fmt.Sprintf("Each %s %s with %d %s, and %s with %d.", op.Noun, c.Phrase(from), s.Size, s.Items,
			c.Amount(to), s.LargeSize)
	}
	if line.PState != "" {
		n.Text += fmt.Sprintf(" Most of that is in %s.", line.PState)
	}
	advice := n.advice
	if line.At == "" {
		advice = strings.Replace(advice, "This line", "The client's path", 1)
	}
	n.Text += " " + comparison + " " + advice
	return n
}

// WithIdea returns a copy of the note in which the given advice replaces the default advice.
func (n Note) WithIdea(advice string) Note {
	n.Text, n.advice = strings.TrimSuffix(n.Text, n.advice)+advice, advice
	return n
}

// costliest returns the source line in own.Lines that costs the most, as measured by c. With byGrowth, it returns the
// line whose cost has grown the most compared with base.Lines.
func costliest(c Counter, base, own Figures, byGrowth bool) (line Line) {
	if c.Name == Tasks.Name || c.Name == SerialHops.Name {
		c = Hops
	}
	highest := math.Inf(-1)
	for _, l := range own.Lines {
		v := c.Of(l.Counts)
		i := slices.IndexFunc(base.Lines, func(b Line) bool { return b.At == l.At && b.PState == l.PState })
		if byGrowth && i >= 0 {
			v -= c.Of(base.Lines[i].Counts)
		}
		if v > highest {
			line, highest = l, v
		}
	}
	return line
}

// HotTaskNote builds a note about uneven load on the tasks. The caller supplies the sentence that states the expected
// load, such as "The budget is 30%."
func (r *Report) HotTaskNote(comparison string) Note {
	text := r.Balance.String() + " " + comparison + " " + spreadOut
	return Note{Code: HotTask, At: r.BusiestAt, Run: MoreTasks, Text: text}
}

// addSaving adds a sentence to r.Savings if op needs far fewer bytes or hops than in the reference solution.
func (r *Report) addSaving(op *Operation) {
	for _, c := range []Counter{BytesWritten, BytesRead, Hops} {
		own, ref := c.Of(op.Counts), c.Of(*op.Reference)
		enough := ref-own >= c.noise
		if c.Name == Hops.Name {
			own, ref = op.In(MoreTasks).Hops, op.ReferenceIn(MoreTasks).Hops
			enough = ref-own >= 0.75
		}
		if enough && 2*own <= ref {
			r.Savings = append(r.Savings, fmt.Sprintf("Each %s %s, where the reference solution %s.", op.Noun,
				c.Phrase(own), c.Phrase(ref)))
			return
		}
	}
}
