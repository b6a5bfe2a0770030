package transfer

import (
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// These constants limit the number and total size of the records that have been read, and whose outcome has not been
// reported. A record larger than windowBytes is sent alone.
const (
	windowRecords = 1024
	// groupedRecords replaces windowRecords for groups. Only one batch of them is in flight, so it must be large enough
	// to be worth a round trip and a commit.
	groupedRecords = 8192
	windowBytes    = 2 << 20 // encoded bytes; the decoded values can be twenty times as large
)

// window passes records from the goroutine that reads them to the one that sends them, and then to the one that reports
// their outcomes.
type window struct {
	maxRecords int
	// queue holds the batches that have been taken.
	queue chan *batch

	mu             sync.Mutex
	changed        sync.Cond
	unsent         *batch
	records, bytes int
	// atEOF is set when all records have been read, and complete if all had been taken when the window was closed.
	atEOF, closed, complete bool
}

func newWindow(grouped bool) *window {
	w := &window{maxRecords: windowRecords, unsent: &batch{}}
	if grouped {
		w.maxRecords = groupedRecords
	}
	w.queue, w.changed.L = make(chan *batch, w.maxRecords), &w.mu
	return w
}

// fill adds each record that next returns, until there are no more or w is closed.
func (w *window) fill(next func() (Record, bool)) {
	for r, ok := next(); ok; r, ok = next() {
		r.Size = max(r.Size, value.Size(r.Value)) // a struct also has the fields that its JSON omits
		if !w.admit(r) {
			return
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.atEOF = true
	w.changed.Broadcast()
}

// admit adds a record as soon as it fits. It returns false if the window is closed.
func (w *window) admit(r Record) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.closed && !w.fits(r) {
		w.changed.Wait()
	}
	w.records, w.bytes = w.records+1, w.bytes+r.Size
	w.unsent.records, w.unsent.bytes = append(w.unsent.records, r), w.unsent.bytes+r.Size
	w.changed.Broadcast()
	return !w.closed
}

// fits reports whether there is space for a record. A batch gets half of the window, so that the next one can be read
// in the meantime.
func (w *window) fits(r Record) bool {
	within := func(records, bytes, divisor int) bool {
		return records == 0 || records < w.maxRecords/divisor && bytes+r.Size <= windowBytes/divisor
	}
	return within(w.records, w.bytes, 1) && within(len(w.unsent.records), w.unsent.bytes, 2)
}

// take waits for unsent records, and queues them as a batch. It returns nil if no more may be sent.
func (w *window) take() *batch {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.closed && !w.atEOF && len(w.unsent.records) == 0 {
		w.changed.Wait()
	}
	b := w.unsent
	if w.closed || len(b.records) == 0 {
		w.closeLocked()
		return nil
	}
	w.unsent = &batch{records: make([]Record, 0, len(b.records))}
	b.submitted = make(chan struct{})
	w.queue <- b
	w.changed.Broadcast()
	return b
}

func (w *window) release(b *batch) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.records, w.bytes = w.records-len(b.records), w.bytes-b.bytes
	w.changed.Broadcast()
}

// close stops the window from accepting and queuing records.
func (w *window) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closeLocked()
}

// closeLocked has an effect only on its first call.
func (w *window) closeLocked() {
	if !w.closed {
		w.closed, w.complete = true, w.atEOF && len(w.unsent.records) == 0
		close(w.queue)
		w.changed.Broadcast()
	}
}
