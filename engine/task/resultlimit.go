package task

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const (
	// A large result is encoded in parts of resultPartBytes each. A result smaller than one part is exempt from the
	// memory limit.
	resultPartBytes = 256 << 10
	// resultWaitMillis is how long a select pauses when there is no memory for its next page.
	resultWaitMillis = 10
)

// Results limits the memory that a process uses to answer remote selects and depot reads.
//
// Concurrent results share a budget of Results.Others bytes. Selects pause while the budget is exceeded. One result at
// a time is exempt, and may grow to Results.Largest bytes.
type Results struct {
	Largest, Others int
	// Raise is optional advice on how to raise the limit. It is added to the error message when a result exceeds
	// Largest.
	Raise string

	mu          sync.Mutex
	large       *result // the one result that may exceed the shared budget
	sharedBytes int     // total size of all results except the large one
}

// SendParts sends an encoded answer that is split into parts. Joined together, the parts equal the output of
// EncodeAnswer. An implementation must call sent() exactly once, when it no longer needs the parts.
type SendParts func(parts [][]byte, sent func())

// Limit applies p's memory limits to the request m, if m reads a depot or scans a collection in a select.
//
// A small answer goes to m.Reply as usual. A large answer is sent in parts, through senderFor(m.Reply).
func (p *Results) Limit(m Message, senderFor func(Reply) SendParts) {
	switch m := m.(type) {
	case *Route:
		p.Limit(m.Message, senderFor)
	case *Select:
		if m.Reply != nil && m.Path.Scans() {
			m.Reply = &result{pool: p, reply: m.Reply, senderFor: senderFor, prototype: []any(nil),
				pagingHint: "select one page at a time, for example with " +
					"SortedMapRangeFrom(KEY, RangeOptions{Max: 1000})"}
		}
	case *Read:
		if m.Reply != nil {
			m.Reply = &result{pool: p, reply: m.Reply, senderFor: senderFor, prototype: []depot.Record(nil),
				pagingHint: "read a shorter range of offsets"}
		}
	}
}

// result is a Reply for a large answer. It encodes each element as soon as the element is read, so that memory holds
// only one copy of the answer.
type result struct {
	pool      *Results
	reply     Reply
	senderFor func(Reply) SendParts
	// prototype is a zero value that indicates the answer's type, such as []depot.Record(nil).
	prototype  any
	pagingHint string

	count int
	// w is the buffer into which the answer is encoded. Each full chunk of resultPartBytes moves from w to parts.
	w     wire
	parts [][]byte
	// Some paths collect rows in memory before they return anything. bufferedBytes is the encoded size of those rows.
	bufferedBytes int
	// chargedBytes is how much of the shared memory budget (pool) this result has claimed so far. It can lag behind the
	// result's actual size.
	chargedBytes int
}

func (r *result) size() int { return max(r.bufferedBytes, len(r.parts)*resultPartBytes+len(r.w.b)) }

// watch hooks r into a paginated select, so that r can track the size of the result as it grows.
func (r *result) watch(read *pstate.Paged, p []path.Nav) {
	// A module update restarts an unfinished select, so r may hold a partial result from the earlier attempt. Discard
	// that result.
	r.release()
	r.count, r.bufferedBytes, r.parts, r.w.b = 0, 0, nil, nil
	buffers, keepsKeys, keepsValues := buffersRows(p)
	if !buffers {
		read.Selected = func(v any) error {
			r.count++
			r.w.value(&v)
			return r.updateSize()
		}
		return
	}
	read.Scanned = func(k, v any) error {
		if keepsKeys {
			r.w.value(&k)
		}
		if keepsValues && value.KindOf(v) != value.KindNone {
			r.w.value(&v)
		}
		r.bufferedBytes, r.w.b = r.bufferedBytes+len(r.w.b), r.w.b[:0]
		return r.updateSize()
	}
}

// buffersRows reports whether a path must hold all scanned entries in memory before it can return the first one.
// Subselect and the range navigators do so.
//
// keepsKeys is true if every scanned key is certain to appear in the path's output. keepsValues is the same for values.
func buffersRows(p []path.Nav) (buffers, keepsKeys, keepsValues bool) {
	for len(p) > 0 && p[0].Name == "Key" {
		p = p[1:]
	}
	switch {
	case len(p) == 0:
		return false, false, false
	case p[0].Name == "Subselect" && (len(p) == 1 || len(p) == 2 && p[1].Name == "All"):
		inner := p[0].Paths[0]
		if n := len(inner); n > 0 && !slices.ContainsFunc(inner[:n-1], func(n path.Nav) bool { return n.Name != "Key" }) &&
			(inner[n-1].Name == "All" || inner[n-1].Name == "MapVals") {
			return true, false, true
		}
		return buffersRows(inner)
	case !strings.HasPrefix(p[0].Name, "SortedMapRange") && !strings.HasPrefix(p[0].Name, "SortedSetRange"):
		return false, false, false
	case len(p) == 1, len(p) == 2 && p[1].Name == "All":
		return true, true, strings.HasPrefix(p[0].Name, "SortedMap")
	}
	return len(p) == 2 && p[1].Name == "MapVals", false, true
}

// read adds the depot records in [from, to) to the result.
func (r *result) read(d *depot.Partition, from, to int64) error {
	if from < d.Start() || to > d.End() || from >= to {
		// The range is empty or invalid. Let Read produce the error, if any.
		_, err := d.Read(from, to)
		return err
	}
	for from < to {
		next, err := d.Upto(from, to, resultPartBytes)
		// If Upto fails, read the whole range, so that Read reports the error.
		if err != nil || next <= from {
			next = to
		}
		records, err := d.Read(from, next)
		if err != nil {
			return err
		}
		for i := range records {
			r.w.record(&records[i])
		}
		if r.count, from = r.count+len(records), next; r.updateSize() != nil {
			return r.tooLarge()
		}
	}
	return nil
}

// updateSize charges r's current size to the memory pool, and fails if r is too large. It also moves full chunks from
// r.w to r.parts. Call it whenever r has grown.
func (r *result) updateSize() error {
	if len(r.w.b) >= resultPartBytes {
		b := r.w.b
		for ; len(b) >= resultPartBytes; b = b[resultPartBytes:] {
			r.parts = append(r.parts, slices.Clone(b[:resultPartBytes]))
		}
		r.w.b = append(r.w.b[:0], b...)
	}
	size := r.size()
	if size > r.pool.Largest {
		return r.tooLarge()
	}
	if size-r.chargedBytes >= resultPartBytes {
		r.pool.count(r, size)
	}
	return nil
}

func (r *result) tooLarge() error {
	return markedError{fmt.Errorf("the result exceeds the worker's limit of %d MB for one response: %s%s",
		r.pool.Largest>>20, r.pagingHint, r.pool.Raise), ErrInvalidRead}
}

// drain encodes the values in vs, and clears each slot so that the value can be garbage-collected. It does the same for
// the elements of nested collections, down to the given depth.
func (r *result) drain(vs []any, depth int) error {
	for i := range vs {
		var rest []any
		if depth > 0 {
			r.w.b, rest = value.AppendHead(r.w.b, vs[i])
		} else {
			r.w.value(&vs[i])
		}
		vs[i] = nil
		if err := r.updateSize(); err != nil {
			return err
		}
		if err := r.drain(rest, depth-1); err != nil {
			return err
		}
	}
	return nil
}

// Answer implements Reply. It adds the final elements, v, to those already encoded, and sends the result. The caller
// must not use v afterwards.
func (r *result) Answer(v any, err error) {
	if err == nil && r.count == 0 && r.chargedBytes == 0 {
		r.reply.Answer(v, nil)
		return
	}
	if rest, _ := v.([]any); err == nil {
		r.count += len(rest)
		// Free each element as soon as it is encoded. Descend 2 levels, because a Subselect can return a huge Map
		// inside a List.
		err = r.drain(rest, 2)
	}
	parts, last := r.parts, r.w.b
	r.parts, r.w.b = nil, nil
	if err != nil {
		r.release()
		r.reply.Answer(nil, err)
		return
	}
	var head wire
	kind := slices.IndexFunc(answerKinds[:], func(k answerKind) bool { return k.matches(r.prototype) })
	integer(&head, &kind)
	head.count(r.count)
	r.senderFor(r.reply)(slices.Concat([][]byte{head.b}, parts, [][]byte{last}), r.release)
}

func (r *result) release() {
	if r.chargedBytes > 0 {
		r.pool.count(r, 0)
	}
}

// count records that r now uses size bytes of the memory budget. A size of 0 returns all of r's bytes to the budget.
func (p *Results) count(r *result, size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.large != r {
		p.sharedBytes += size - r.chargedBytes
	} else if size == 0 {
		p.large = nil
	}
	r.chargedBytes = size
}

// mayGrow reports whether r may grow by another page. While the shared budget is exceeded, only one large result may
// grow, so that it can finish. The first to ask gets that role. Small results, with no chargedBytes, may always grow.
func (r *result) mayGrow() bool {
	if r.chargedBytes == 0 {
		return true
	}
	p := r.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sharedBytes > p.Others && p.large == nil {
		p.large, p.sharedBytes = r, p.sharedBytes-r.chargedBytes
	}
	return p.sharedBytes <= p.Others || p.large == r
}
