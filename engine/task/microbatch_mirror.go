package task

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file lets a microbatch topology read a mirror (another module's depot). Records are fetched from the other
// module and stay buffered until their microbatch commits, so that every attempt sees the same records.

// mirrorReader fetches and buffers the records of one partition of a mirrored depot.
type mirrorReader struct {
	partition int
	epoch     uint64
	next      int64 // the offset of the next record to fetch
	buffered  []depot.Record
	// fetched holds the offsets that buffered covers: those of dropped records too, but not those of trimmed ones.
	fetched  []topology.Span
	fetching bool
	// readErr is set if the record at the next offset is unreadable.
	readErr *Failure
}

// Start implements recordSource.
func (f *mirrorReader) Start() int64 {
	if len(f.fetched) > 0 {
		return f.fetched[0].From
	}
	return f.next
}

// End implements recordSource.
func (f *mirrorReader) End() int64 {
	if f.readErr != nil {
		return f.next + 1
	}
	return f.next
}

// Next implements recordSource.
func (f *mirrorReader) Next() int64 { return f.End() }

// Records implements recordSource.
func (f *mirrorReader) Records(from, to int64) ([]depot.Record, error) {
	var out []depot.Record
	for _, r := range f.buffered {
		if r.Offset >= from && r.Offset < to {
			out = append(out, r)
		}
	}
	if to > f.next && f.readErr != nil {
		return nil, f.readErr
	}
	return out, nil
}

// Upto implements recordSource.
func (f *mirrorReader) Upto(_, to int64, _ int) (int64, error) { return to, nil }

func (f *mirrorReader) dropBefore(offset int64) {
	n := 0
	for n < len(f.buffered) && f.buffered[n].Offset < offset {
		n++
	}
	clear(f.buffered[:n])
	f.buffered, f.fetched = f.buffered[n:], f.fetchedIn(offset, f.next)
}

// fetchedIn returns the part of f.fetched that lies in a range of offsets.
func (f *mirrorReader) fetchedIn(from, to int64) (spans []topology.Span) {
	for _, s := range f.fetched {
		s.From, s.To = max(s.From, from), min(s.To, to)
		if last := len(spans) - 1; last >= 0 && spans[last].To == s.From && s.From < s.To {
			spans[last].To = s.To
		} else if s.From < s.To {
			spans = append(spans, s)
		}
	}
	return spans
}

// openMirror opens source i, whose depot is a mirror. It creates a cursor for each partition that this task reads. The
// first cursor is stored in m.shares[i], and the rest are appended to m.shares.
func (m *microbatch) openMirror(i int, src *Source) error {
	partitions, err := m.t.mirrored(src.Depot)
	if err != nil {
		return err
	}
	for n, partition := range partitions {
		s := sourceCursor{Source: src, key: ProgressKey(m.t.th.env.Program.ID, m.t.ID, m.Object, src.Object)}
		s.key = binary.BigEndian.AppendUint16(s.key, uint16(partition))
		s.mirror = &mirrorReader{partition: partition}
		s.depot = s.mirror
		ok, err := s.load(m.t.th.env.DB)
		if err == nil && !ok {
			s.from, err = m.t.farStart(src, partition)
			s.to, s.dirty = s.from, true
		}
		if err == nil {
			s.mirror.epoch, err = m.t.th.loadEpoch(s.key)
		}
		if err != nil {
			return err
		}
		s.mirror.next = s.next(m.over)
		if n == 0 {
			m.shares[i] = s
		} else {
			m.shares[i].siblings = append(m.shares[i].siblings, len(m.shares))
			m.shares = append(m.shares, s)
		}
	}
	return nil
}

// pull requests more records from a mirrored depot, for the cursor m.shares[n].
func (m *microbatch) pull(n int) {
	th, s := m.t.th, &m.shares[n]
	f := s.mirror
	// The cursor's start offset must be saved before the first record arrives. m.touch schedules that write.
	if s.dirty {
		m.touch()
	}
	if f.dropBefore(s.next(m.over)); f.fetching {
		return
	}
	if int64(len(f.buffered)) >= int64(m.t.options[s.Depot].MaxRecords) || th.retiring {
		th.timers.add(th.now+pullMillis, &pull{m.t.ID, m.index, n})
		return
	}
	f.fetching = true
	of := th.env.Program.Depots[s.Depot].Mirror
	follow := &Follow{
		Task: f.partition, From: f.next, Epoch: f.epoch, Reply: &pullReply{th.env, m.t.ID, m.index, n, th.start},
	}
	if f.next < s.to { // after a restart, the retry of a microbatch waits for these records
		m.watchCall(of.Module, follow)
	}
	th.sends = append(th.sends, &Away{of.Module, of.Object, m.t.ID, follow})
}

// pulled buffers the records that a mirrored depot has sent in reply to m.pull.
func (m *microbatch) pulled(p *Pulled) {
	th, f := m.t.th, m.shares[p.Slot].mirror
	if p.Start != th.start {
		return
	}
	f.fetching = false
	if p.Fail != nil {
		if p.Fail.Cause == CauseUnread {
			f.readErr = failureOf("", mirrorError{p.Fail, th.env.Program.Depots[m.shares[p.Slot].Depot].Mirror.Module})
			m.came()
		}
		th.timers.add(th.now+pullMillis, &pull{m.t.ID, m.index, p.Slot})
		return
	}
	if p.newEpoch != nil {
		m.rewind(&m.shares[p.Slot], *p.newEpoch)
	} else {
		f.buffered, f.next, f.readErr = append(f.buffered, p.Records...), p.Next, nil
		f.fetched = append(f.fetched, topology.Span{From: p.From, To: p.Next})
	}
	m.t.traceFrom(m.shares[p.Slot].Depot, f.partition, p.Traced)
	if p.From < p.Next {
		m.came()
	}
	if late := m.deferredPrime; late != nil {
		m.prime(late)
	}
	m.pull(p.Slot)
}

// hasMirrorRecords reports whether all mirrored records of the given microbatch have been fetched. A retry must wait
// until they have, so that it sees the same input as the earlier attempt.
func (m *microbatch) hasMirrorRecords(id int64) bool {
	for i := range m.shares {
		if s := &m.shares[i]; s.mirror != nil && s.id == id && s.mirror.End() < s.to {
			return false
		}
	}
	return true
}
