package torture

import (
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"
)

// outcome is the result of an operation, as far as the client knows it.
type outcome string

const (
	// acknowledged is the outcome of a successful append or read.
	acknowledged outcome = "acknowledged"
	// stored means that the append returned an error, but the record is in the depot and may be processed later.
	stored outcome = "stored"
	// rejected means that the record was not stored.
	rejected outcome = "rejected"
	// unknown is the outcome of a failed read, of an unanswered append, and of an operation in progress.
	unknown outcome = "unknown"
)

// op is an append or a read. Its JSON form is a line of history.jsonl.
type op struct {
	Workload string `json:"workload"`
	Client   string `json:"client"`
	Key      string `json:"key"`
	// Depot and Record are set for an append. No two appends have the same Record.
	Depot  string `json:"depot,omitempty"`
	Record string `json:"record,omitempty"`
	// Value is the payload of an append:
	//  - for a set, the element to add
	//  - for a register, the value to write
	//  - for a transfer, the amount to move from account Key to account To
	//
	// The consistency checks ignore an append whose Value is 0.
	Value int64  `json:"value,omitempty"`
	To    string `json:"to,omitempty"`
	// Rows is the number of PState rows that the record writes. Only the "bulk" workload sets it.
	Rows int `json:"rows,omitempty"`
	// Result is what a read returned.
	Result []int64 `json:"result,omitempty"`
	// Call and Return are the times at which the operation started and ended, relative to the start of the run.
	Call    time.Duration `json:"call_ns"`
	Return  time.Duration `json:"return_ns"`
	Outcome outcome       `json:"outcome"`
	Error   string        `json:"error,omitempty"`
	// Copies is how often the record was found in the depot at the end of the run.
	Copies int `json:"copies,omitempty"`
}

func (o op) isRead() bool { return o.Record == "" }

// doneBy returns the time by which the operation has certainly taken effect. For an unacknowledged operation, there is
// no such time, so it returns the maximum duration.
func (o op) doneBy() time.Duration {
	if o.Outcome == acknowledged {
		return o.Return
	}
	return math.MaxInt64
}

func (o op) String() string {
	what := "the append of " + o.Record
	if o.isRead() {
		what = "the read"
	}
	return fmt.Sprintf("%s by client %s (%.3fs to %.3fs, %s)", what, o.Client, o.Call.Seconds(), o.Return.Seconds(),
		o.Outcome)
}

// history records the operations of one workload.
type history struct {
	began time.Time

	mu    sync.Mutex
	ops   []*op
	byKey map[string][]*op
	// When an operation finishes, its key is added to this set. takeChanged empties the set.
	changed map[string]bool
	// ops[nextWritten:] holds the operations that takeWritten still has to examine.
	nextWritten int
}

func newHistory(began time.Time) *history {
	return &history{began: began, byKey: map[string][]*op{}, changed: map[string]bool{}}
}

func (h *history) add(o *op) {
	h.ops, h.byKey[o.Key] = append(h.ops, o), append(h.byKey[o.Key], o)
	if o.To != "" && o.To != o.Key {
		h.byKey[o.To] = append(h.byKey[o.To], o)
	}
}

// begin records the start of an operation. The caller must record the result by calling the returned function.
func (h *history) begin(o op) (end func(out outcome, result []int64, err error) op) {
	h.mu.Lock()
	defer h.mu.Unlock()
	o.Call, o.Outcome = time.Since(h.began), unknown
	h.add(&o)
	return func(out outcome, result []int64, err error) op {
		h.mu.Lock()
		defer h.mu.Unlock()
		o.Return, o.Outcome, o.Result, h.changed[o.Key] = time.Since(h.began), out, result, true
		if err != nil {
			o.Error = err.Error()
		}
		return o
	}
}

// opsOn returns the operations on a key, in the order in which they started.
func (h *history) opsOn(key string) []op {
	h.mu.Lock()
	defer h.mu.Unlock()
	ops := make([]op, len(h.byKey[key]))
	for i, o := range h.byKey[key] {
		ops[i] = *o
	}
	return ops
}

func (h *history) takeChanged() map[string]bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	keys := h.changed
	h.changed = map[string]bool{}
	return keys
}

// takeWritten returns the keys that may have been written since the previous call. An unfinished append can still write
// its key later, so the next call returns that key again.
func (h *history) takeWritten() map[string]bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	keys, from := map[string]bool{}, h.nextWritten
	h.nextWritten = len(h.ops)
	for n, o := range h.ops[from:] {
		if o.isRead() {
			continue
		}
		if keys[o.Key] = true; o.Return == 0 {
			h.nextWritten = min(h.nextWritten, from+n)
		}
	}
	return keys
}

// asOf returns the history of appends to check a backup against. Appends that returned after backupStart are marked as
// unknown, because the backup may have missed them. Rejected appends stay rejected.
func (h *history) asOf(backupStart time.Duration) *history {
	h.mu.Lock()
	defer h.mu.Unlock()
	saved := newHistory(h.began)
	for _, original := range h.ops {
		if o := *original; !o.isRead() {
			if o.Return > backupStart && o.Outcome != rejected {
				o.Outcome = unknown
			}
			saved.add(&o)
		}
	}
	return saved
}

// recentKey returns the key of one of the last few operations. The history must not be empty.
func (h *history) recentKey() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ops[len(h.ops)-1-rand.IntN(min(len(h.ops), 8))].Key
}
