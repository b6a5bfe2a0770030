package stepper

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// This file explains the effect of a fault in words. It compares the journal of the original run with the journal of
// the run that had the fault.

// faultClause returns the opening clause of a sentence about a fault, such as "If hop 2 is lost,".
func faultClause(f sched.Fault) string {
	hop := "hop " + strconv.Itoa(f.N)
	switch f.Kind {
	case sched.Lose:
		return "If " + hop + " is lost,"
	case sched.Double:
		return "If " + hop + " is duplicated,"
	case sched.Delay:
		return "If " + hop + " is delayed,"
	case sched.Rerun:
		return "If task " + strconv.Itoa(f.Task) + " processes its last record again,"
	case sched.CrashLeader:
		return "If " + replicaOf(f) + " crashes after write " + strconv.Itoa(f.N) + ","
	case sched.PartitionLeader, sched.PartitionFollower:
		return "If " + replicaOf(f) + " is partitioned after write " + strconv.Itoa(f.N) + ","
	}
	return "If task " + strconv.Itoa(f.Task) + " crashes after write " + strconv.Itoa(f.N) + ","
}

// replicaOf names the replica that a fault affects.
func replicaOf(f sched.Fault) string {
	if f.Kind == sched.PartitionFollower {
		return "a follower of task " + strconv.Itoa(f.Task)
	}
	return "the leader of task " + strconv.Itoa(f.Task)
}

// Label returns a label for the run in which the fault was injected, for example "with hop 2 lost".
func (f *FaultRuns) Label() string { return f.Labels[Faulty] }

func (f *FaultRuns) faultLabel() string {
	hop := "with hop " + strconv.Itoa(f.fault.N)
	switch f.fault.Kind {
	case sched.Lose:
		return hop + " lost"
	case sched.Double:
		return hop + " duplicated"
	case sched.Delay:
		return hop + " delayed"
	case sched.Rerun:
		return "with a rerun on task " + strconv.Itoa(f.fault.Task)
	case sched.CrashLeader:
		return "with " + replicaOf(f.fault) + " crashed"
	case sched.PartitionLeader, sched.PartitionFollower:
		return "with " + replicaOf(f.fault) + " partitioned"
	}
	return "with task " + strconv.Itoa(f.fault.Task) + " crashing after write " + strconv.Itoa(f.fault.N)
}

// describeSurvival returns the sentence that opens a comparison, or "" if there are no final states to compare.
func (f *FaultRuns) describeSurvival() string {
	switch {
	case len(f.Differences) == 0 && len(f.SamePStates) == 0:
		return ""
	case len(f.Differences) == 0:
		return "The data survived. "
	case f.Runs[Faulty].Repeat.Wrong != "" && f.Runs[Original].Repeat.Wrong == "":
		return "The data differs, but the program did not finish. "
	}
	return "The data did not survive unchanged. "
}

func (f *FaultRuns) describeOutcome() []string {
	originalErr, faultyErr := f.Runs[Original].Repeat.Wrong, f.Runs[Faulty].Repeat.Wrong
	record, reason := f.describeRecord()
	var out []string
	add := func(s string) {
		if s != "" {
			out = append(out, s)
		}
	}
	// If the fault made the program fail, say so first. The PStates may then differ merely because the program stopped
	// early.
	if faultyErr != "" && originalErr == "" {
		text := " the program fails: " + draw.Truncate(draw.FirstLine(faultyErr), maxErrorWidth) +
			draw.FullStop(draw.FirstLine(faultyErr))
		if reason != "" && strings.Contains(draw.OneLine(faultyErr), reason) {
			text = " the program fails because an append returned an error."
		}
		add(faultClause(f.fault) + text)
		add(record)
		add(f.describeFinalState("When the run ends,", "Even so,"))
		add(f.describeTimestamps())
		return out
	}
	add(f.describeFinalState(faultClause(f.fault), faultClause(f.fault)))
	add(f.describeTimestamps())
	add(f.describeDeduplication())
	add(f.describeFailover())
	add(record)
	if faultyErr == "" && originalErr != "" {
		add("The program no longer ends with an error.")
	}
	return out
}

// describeDeduplication returns an explanation if the fault duplicated a message and a microbatch discarded the copy.
// Otherwise it returns "".
func (f *FaultRuns) describeDeduplication() string {
	s := f.Journals[Faulty]
	for _, e := range s {
		if e.Kind == journal.Fault && e.Text == f.fault.String() && s.knowsAgain(e) {
			return "The duplicate was dropped: a microbatch processes each message exactly once."
		}
	}
	return ""
}

// describeFailover returns a sentence that states which replica took over after the fault, and when.
func (f *FaultRuns) describeFailover() string {
	s := f.Journals[Faulty]
	i := slices.IndexFunc(s, func(e *journal.Entry) bool { return e.Kind == journal.Fault && e.Text == f.fault.String() })
	if i < 0 || !f.fault.Kind.AfterWrite() || f.fault.Kind == sched.PartitionFollower || i+1 == len(s) ||
		s[i+1].Kind != journal.Replica {
		return ""
	}
	failed := s[i+1]
	for _, e := range s[i:] {
		if e.Why == journal.ReplicaServes && e.Module == failed.Module && e.Partition == failed.Partition {
			return fmt.Sprintf("Replica %d takes over in term %d, after %d ms of simulated time.", e.To, e.Subject().Term,
				e.Millis-failed.Millis)
		}
	}
	return ""
}

// maxErrorWidth is the maximum width of a quoted error, in cells.
const maxErrorWidth = 200

// describeFinalState returns a sentence that compares the final PStates of the two runs. The sentence describes the
// first difference and counts the others. It starts with diffPrefix if there are differences, and with samePrefix
// otherwise.
func (f *FaultRuns) describeFinalState(diffPrefix, samePrefix string) string {
	if f.truncated {
		return faultClause(f.fault) +
			" the final state of the PStates is unknown, because the journal is truncated. Use fewer " +
			"records so that the whole run fits in the journal."
	}
	if len(f.Differences) == 0 && len(f.SamePStates) == 0 {
		return samePrefix + " nothing changes: neither run writes to a PState."
	}
	if len(f.Differences) == 0 && len(f.delayed) > 0 {
		return samePrefix + " only timestamps change."
	}
	if len(f.Differences) == 0 {
		return samePrefix + " every PState ends up the same as in the original run."
	}
	p := f.Differences[0]
	original, faulty := p.Shown(f.ids, valueview.SentenceWidth)
	if !p.change.Removed && !p.change.InSet {
		faulty = "as " + faulty
	}
	s := diffPrefix + " " + p.Name() + " ends up " + faulty + " (" + original + " without the fault)."
	switch more := len(f.Differences) - 1; {
	case more == 1:
		s += " 1 other value also differs."
	case more > 1:
		s += " " + strconv.Itoa(more) + " other values also differ."
	}
	return s
}

// describeRecord describes what happened to the depot record that the fault affected. If processing of the record
// failed, it also returns the reason.
func (f *FaultRuns) describeRecord() (text, reason string) {
	if f.fault.Kind == sched.Rerun {
		return "Rama can process a finished record again after a failover, because it saves a stream's progress " +
			"separately from its writes.", ""
	}
	if f.affectedRecord == nil {
		return "", ""
	}
	failed, retried, done := false, false, false
	s := f.Journals[Faulty]
	for _, e := range s[min(f.Fork, len(s)):] {
		if e.Module != f.affectedRecord.Module || e.Partition != f.affectedRecord.Partition ||
			e.Offset != f.affectedRecord.Offset {
			continue
		}
		switch {
		case e.Kind == journal.Event:
			retried = retried || e.Cause == 0
		case e.Object != f.affectedRecord.Object:
		case e.Kind == journal.Ack && e.Text == "":
			done = true
		case e.Kind == journal.Ack:
			failed = true
		case e.Kind == journal.Fail && reason == "":
			reason = draw.OneLine(e.Text)
		}
	}
	name := f.affectedRecord.Object + " #" + strconv.Itoa(int(f.affectedRecord.Offset)) +
		" of task " + strconv.Itoa(f.affectedRecord.Task)
	switch {
	case failed && reason != "":
		text = "The append of " + name + " failed: " + draw.Truncate(reason, maxErrorWidth)
	case failed:
		text = "The append of " + name + " failed"
	case retried:
		text = name + " was not processed on the first attempt"
	case done:
		return "", ""
	case f.truncated:
		return "", reason // the outcome is unknown, because the truncated journal may lack the ack
	default:
		return "The append of " + name + " was never acknowledged.", reason
	}
	switch {
	case retried && done:
		return text + ". The record was retried and then processed.", reason
	case retried && f.truncated:
		return text + ". The record was retried.", reason
	case retried:
		return text + ". The record was retried but was still unprocessed when the run ended.", reason
	}
	return text + draw.FullStop(text), reason
}

// Shown shortens both values to w cells each. ids may be nil.
func (p Difference) Shown(ids *idnames.Table, w int) (original, faulty string) {
	c, printer := p.change, brief.Printer{Names: ids.Apply}
	if !c.Added && !c.Removed {
		return printer.Pair(c.Old, c.New, w)
	}
	missing, present := brief.Text("missing", w), brief.Text("present", w)
	if !c.InSet {
		present = printer.Value(cmp.Or(c.Old, c.New), w)
	}
	if c.Added {
		return missing, present
	}
	return present, missing
}
