package live

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// retriedEvents returns the IDs of the events that belong to a later attempt of a record or a microbatch. They are
// the IDs of an Answer, which exceed those of Steps by its Base.
func (p *process) retriedEvents() map[int64]bool {
	if !p.verbose { // no summary is shown
		return nil
	}
	type record struct {
		topology, source string
		partition        int
		offset           int64
	}
	steps, _ := p.session.Steps() // see process.state
	retried := map[int64]bool{}
	hopFrom := map[int64]int64{}
	started := map[string]map[record]bool{} // by module
	batchRetried := map[[2]string]bool{}    // by module and topology
	for _, e := range steps.Entries {
		if e.Kind == journal.Launch || started[e.Module] == nil {
			started[e.Module] = map[record]bool{}
		}
		topology := [2]string{e.Module, e.Topology}
		switch {
		case e.Kind == journal.Hop:
			hopFrom[e.ID] = e.Event
		case e.Kind == journal.Phase && e.Why == journal.PhaseWorks:
			r := record{topology: e.Topology, offset: e.Offset}
			batchRetried[topology] = started[e.Module][r]
			started[e.Module][r] = true
		case e.Kind != journal.Event:
		case hopFrom[e.Cause] != 0:
			retried[e.ID+steps.Base] = retried[hopFrom[e.Cause]+steps.Base]
		case e.Offset < 0: // not the event of a stream's record
			retried[e.ID+steps.Base] = batchRetried[topology]
		default:
			r := record{e.Topology, e.At, e.Partition, e.Offset}
			retried[e.ID+steps.Base] = started[e.Module][r]
			started[e.Module][r] = true
		}
	}
	return retried
}

// describeRecovery says whether a crash made a stream repeat a record. The entries are those of one append.
func describeRecovery(entries []*journal.Entry, crash *journal.Entry, retried map[int64]bool) string {
	has := func(f func(e *journal.Entry) bool) bool { return slices.ContainsFunc(entries, f) }
	switch {
	case has(func(e *journal.Entry) bool { return e.Kind == journal.Write && retried[e.Event] }):
		return "The stream wrote again after the restart. A write from before the crash may have been repeated."
	case has(func(e *journal.Entry) bool { return retried[e.ID] }):
		return "The record was retried after the restart, and the retry wrote nothing."
	case !has(func(e *journal.Entry) bool { return e.Kind == journal.Hop }):
		return "Without a hop, this engine does not repeat the write. Rama may repeat it."
	case has(func(e *journal.Entry) bool { return isClientAppend(e) && e.Task == crash.Task }):
		// A stream's progress is stored on the record's first task, in the same batch as a write on that task.
		return "No retry: the record began on the crashed task, which stored its progress with the write. (Rama may " +
			"still repeat it.) To see a retry, crash another task, to which a record hops."
	}
	return "The record was not retried, and no retry is pending. Check whether its source has Retry: NoRetry."
}
