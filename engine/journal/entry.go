package journal

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// Kind is what an entry tells of.
type Kind uint8

// The kinds.
const (
	// Launch: a module runs; To is its number of tasks, Partition its number of threads, Vals
	// the names of its depots and PStates. Path has the PStates that clients read on the task of a key's hash.
	Launch Kind = iota
	// Append: a depot partition took a record, New, at Offset; Why, Key and To say how the
	// partition was found. In a state that leaves out records before it, Vals is how many.
	Append
	// Event: a task begins an event of a topology; Cause is the entry that led to it. The first event of a record that
	// has no Cause, such as a retry, has the depot as Object and the record as New.
	Event
	// Bind: a statement bound the variables Names to Vals.
	Bind
	// Print: a statement printed Text; outside of a module it may be one of Go.
	Print
	// Write: an element of a PState changed from Old to New, or was Removed. An element of a set has
	// no value: New is nil, and Old is the element itself when it was there before.
	Write
	// Hop: an event goes on on task To; Vals of Names travel.
	Hop
	// AckReturn: an event returns New to the appender.
	AckReturn
	// Commit: what a topology wrote on a task in this batch is visible to everyone; Discard:
	// it is dropped, with the reason Text; Names are the PStates.
	Commit
	Discard
	// Error: an event failed with Text.
	Error
	// Ack: a record is processed as a whole, or failed with Text; New is what its appender gets. With a
	// Topology only that one has processed it, in a later attempt.
	Ack
	// Select: a client read a path, Text, of a PState on a task; Vals is what it got. Path has the leading keys. Why is
	// the error if the read failed.
	Select
	// Run: statements run at once, outside of any module. They are an event of their own: what
	// they bind and print has its entry as Event.
	Run
	// Updated: a module took the place of the running one of its name; as with Launch.
	Updated
	// Rewritten: a migration made New of the record Old of a depot partition, at Offset, or dropped it:
	// then it is Removed.
	Rewritten
	// Fail: an attempt to process a record failed, the To-th, with Text; Key is when it is tried again, in
	// milliseconds since 1970, nil when it is given up. Why is the id of the source.
	Fail
	// Skip: a record that failed counts as processed, because somebody said so. Why is as for Fail.
	Skip
	// Phase: the To-th attempt of a microbatch, whose number is Offset, has come to Why, one of the phases below, with
	// Partition records. One that failed says so with Text and At, and Key is when the next begins, in milliseconds
	// since 1970.
	Phase
	// Ask: a query begins, with the arguments Vals. Answer: it ended with New, or failed with Text. Both
	// and the query's events have its number as To, which is unique on the task where it began.
	Ask
	Answer
	// Rows: To rows of a Batch, or groups of them, wait on a task for the rest, where Object says, and Vals are the
	// first of them.
	Rows
	// Unchanged: the path of a transform reached nothing to change. Path has its leading keys. This kind, and Branch,
	// Stop, Row and Read, occur only with Recorder.Steps.
	Unchanged
	// Fault: something has gone wrong as it was wanted; Text says what. Why is "stop": the machine of the task is
	// gone, and begins again; or "lose", "double" or "delay": the message of the hop Cause does not come to the
	// task, comes twice, or late. Vals are the ids of the hops that never arrive.
	// Why is "rerun" if the task is about to process finished records again.
	// In a replicated module, Why may also name a fault of a replica; a Replica entry then follows.
	Fault
	// Replica: replica To of worker Partition takes a step of an election, or is affected by a fault. Why is one of the
	// constants in replicas.go, and Replicas includes the worker's whole group.
	Replica
	// Branch: a statement let the record continue. Why is the statement or clause, such as "If", "Else", "On" or
	// "Filter", and Text its arguments. The variables Names, with the values Vals, decided it. If it read a PState,
	// Object, Path and Steps describe the read; a Bind has them too.
	Branch
	// Stop: a statement did not emit, so the statements after it did not run. The fields are those of Branch.
	Stop
	// Row: a row of a Batch, Names and Vals, entered the aggregators or the join Text on task To.
	Row
	// Read: a microbatch begins to process the record New, at Offset in a Partition of the depot Object.
	Read
)

// The Why of a Branch or a Stop. An operation that emits nothing has its own name, such as "ops.Explode".
const (
	WhyFilter, WhySelect         = "Filter", "LocalSelect"
	WhyIf, WhyElse               = "If", "Else"
	WhyCond, WhyCase, WhyDefault = "Cond", "Case", "Default"
	WhySubSource, WhyOn          = "SubSource", "On"
)

// WhyFailed is the Why of the first entry of a TestPState's transform that has failed.
const WhyFailed = "failed"

// WhyTick is the Why of an Append to a tick depot.
const WhyTick = "Tick"

// Stored is the Why of an Ack for which only microbatch topologies read the depot: they take the record later.
const Stored = "stored"

// The phases of an attempt: its dataflow runs; it is decided, and every task shows what it wrote; all of it is in its
// place; it failed, and what it wrote is dropped.
const (
	PhaseWorks   = "works"
	PhaseCommits = "commits"
	PhaseDone    = "done"
	PhaseFailed  = "failed"
)

var kindNames = [...]string{"launch", "append", "event", "bind", "print", "write", "hop",
	"ack-return", "commit", "discard", "error", "ack", "select", "run", "update", "rewrite",
	"fail", "skip", "phase", "ask", "answer", "rows", "unchanged", "fault", "raft",
	"branch", "stop", "row", "read"}

// String returns the kind's name.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind %d", k)
}

// Container says what an element that was written is part of.
type Container uint8

// The containers.
const (
	InMap Container = iota
	InSet
	InList
	// AtTop is a PState that is one value.
	AtTop
)

// Entry is one thing that happened. Which fields mean something depends on Kind.
type Entry struct {
	ID     int64 // from 1, without gaps
	Kind   Kind
	Millis int64 // when, as the cluster's clock says

	Module   string // "" for what happens outside of any
	Task     int
	Thread   int
	Event    int64 // the entry of the event in which it happened, 0 outside of events
	Cause    int64
	Topology string
	Object   string // the depot or PState
	At       string // the statement, file:line:col

	Partition int
	Offset    int64

	Why string // the partitioner of an Append or a Hop; see each Kind for its other meanings
	Key any
	To  int

	Path      []any
	Old, New  any
	Removed   bool
	Container Container

	Names []string
	Vals  []any
	Text  string

	// Steps are what each navigator visited, of the path that has read Vals, or led to this write and those that
	// follow it for the same statement and event. nil where the journal does not tell them.
	Steps []path.Step

	// Replicas has the states of the replicas that changed since the previous entry. It can be set for any Kind.
	Replicas []ReplicaState

	// Cut says that a value was too large for the journal: a text in it tells what was left out.
	Cut bool
}

// Encode appends the encoding of one entry, by itself.
func Encode(b []byte, e *Entry) []byte { return new(Encoder).Encode(b, e) }

// Decode reads an entry that Encode wrote and returns the rest.
func Decode(b []byte) (e *Entry, rest []byte, err error) { return new(Decoder).Decode(b) }
