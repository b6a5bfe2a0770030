// Package invariant reads the state of a review's replay, for the functions given to Cluster.Invariant and
// Cluster.Assume. docs/modules/review.md#invariants is the guide.
//
//	c.Invariant("balances are the sums of deposits", func(s *invariant.State) error {
//		want := map[string]int{}
//		for _, d := range invariant.Sent[Deposit](s) {
//			want[d.Account] += d.Cents
//		}
//		return invariant.Diff(invariant.PState[map[string]int](s, "$$balances"), want)
//	})
//
// A name may start with its module, as in "Shop/$$stock". A name or a Go type that does not fit the module is
// reported at the line of the invariant.
package invariant

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

func init() { ramabridge.State = func(w ramabridge.World) any { return &State{w} } }

// State is a replay at a moment when no topology has work to do. It is valid only during the call that receives it.
type State struct{ w ramabridge.World }

// Record is a record that a client has sent.
type Record struct {
	Depot string
	// Value is the record. A struct has its Go type, and is not a pointer.
	Value any
	// Ack is the first value other than nil that a stream topology returned with AckReturn.
	Ack any
	// Acks has the values of AckReturn by topology, as Depot.Append returns them.
	Acks map[string]any
	// Millis is the simulated time of the append.
	Millis int64
}

// Records returns the records that clients have sent so far, in order. If a crash has left a client without its
// acknowledgement, an invariant that calls Records is not checked in the rest of that replay.
func (s *State) Records() []Record {
	var out []Record
	for _, r := range s.w.Records() {
		out = append(out, Record(r))
	}
	return out
}

// NowMillis returns the simulated time.
func (s *State) NowMillis() int64 { return s.w.NowMillis() }

// Idle returns the simulated time since the last record.
func (s *State) Idle() time.Duration { return time.Duration(s.w.IdleMillis()) * time.Millisecond }

// Pending returns the number of records that were sent and may not be processed yet. It is 0 in an invariant.
func (s *State) Pending() int { return s.w.Pending() }

// Before returns the state before the latest step: a record, some overlapping records, a tick, or a wait. Queries
// cannot be invoked on it. In an assumption, Before returns the same state as s.
func (s *State) Before() *State { return &State{s.w.Before()} }

// IsResend reports whether the record that an assumption is asked about equals an earlier one in the same depot. It is
// false in an invariant.
func (s *State) IsResend() bool {
	isResend, _ := s.w.Offered()
	return isResend
}

// AllKeys is a condition for Cluster.Assume: the maps in a record have all the keys that they have in Main.
func AllKeys(record any, s *State) bool {
	_, lacksKey := s.w.Offered()
	return !lacksKey
}

// ReadPState is PState with a pointer to the result.
func (s *State) ReadPState(dst any, name string) { s.w.PState(dst, name) }

// ReadPartitions is Partitions with a pointer to the result.
func (s *State) ReadPartitions(dst any, name string) { s.w.Partitions(dst, name) }

// ReadQuery is Query with a pointer to the result.
func (s *State) ReadQuery(dst any, name string, args ...any) { s.w.Query(dst, name, args) }

// ReadSent is Sent with a pointer to the result.
func (s *State) ReadSent(dst any) { s.w.Sent(dst, true) }

// ReadSentOnce is SentOnce with a pointer to the result.
func (s *State) ReadSentOnce(dst any) { s.w.Sent(dst, false) }
