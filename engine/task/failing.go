package task

import "github.com/ramaworkshop/ramaworkshop/engine/journal"

// FailedAttempt describes a failed attempt to process a record of a stream topology, or a microbatch.
type FailedAttempt struct {
	// Work is the record. Of a microbatch it has only the module and the topology.
	journal.Work
	// Microbatch is the number of the microbatch, from 1, and 0 for a record.
	Microbatch int64
	// Attempt counts the failures of the record or microbatch since its thread started, from 1.
	Attempt int
	// Final is set when the record will not be retried.
	Final bool
	Why   *Failure
}

// reportFailed passes a failed attempt of a record to Env.Failed.
func (s *stream) reportFailed(src *source, offset int64, attempt int, final bool, why *Failure) {
	if failed := s.t.th.env.Failed; failed != nil {
		failed(FailedAttempt{Work: s.work(src, offset), Attempt: attempt, Final: final, Why: why})
	}
}

// reportFailed passes the failure of the current attempt to Env.Failed.
func (r *runner) reportFailed(why *Failure) {
	if env := r.m.t.th.env; env.Failed != nil {
		env.Failed(FailedAttempt{
			Work:       journal.Work{Module: env.Program.Name, Topology: r.m.Name},
			Microbatch: r.root.Key.Offset, Attempt: r.tries + 1, Why: why,
		})
	}
}

// tellFailed records that an attempt failed and when the next one is, and skips the record where somebody
// has asked for that.
func (s *stream) tellFailed(src *source, f *failing) {
	w := s.work(src, f.offset)
	e := entryOf(journal.Fail, w)
	e.At, e.Text, e.To = f.why.At, f.why.Text, f.attempts
	if !f.givenUp {
		e.Key = s.t.th.dayAt(f.next)
	}
	s.t.journal(e)
	s.reportFailed(src, f.offset, f.attempts, f.givenUp, f.why)
	if s.skips(src, f.offset) {
		s.t.th.timers.add(s.t.th.now, &Skip{
			Task: s.t.ID, Stream: s.index, Source: src.index, Partition: w.Partition, Offset: w.Offset,
		})
	}
}

// skips reports whether somebody has asked for a record to be skipped when it fails.
func (s *stream) skips(src *source, offset int64) bool {
	skip := s.t.th.env.Skip
	return skip != nil && skip(s.work(src, offset))
}

// tellSkipped records that a record is skipped.
func (s *stream) tellSkipped(src *source, offset int64) {
	s.t.journal(entryOf(journal.Skip, s.work(src, offset)))
}

func (s *stream) work(src *source, offset int64) journal.Work {
	p := s.t.th.env.Program
	return journal.Work{
		Module: p.Name, Topology: s.prog.Name, Depot: p.Depots[src.Depot].Name, Source: src.ID,
		Partition: s.partition(src), Offset: offset,
	}
}

func entryOf(k journal.Kind, w journal.Work) journal.Entry {
	return journal.Entry{
		Kind: k, Topology: w.Topology, Object: w.Depot, Why: w.Source, Partition: w.Partition, Offset: w.Offset,
	}
}
