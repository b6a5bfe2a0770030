package grade

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Write is a change of a PState. An element of a set has neither Old nor New: it is the end of the path.
type Write struct {
	Event    int64 // the entry of the journal
	Task     int
	At       string // the statement
	Path     []any
	Old, New any
	PState   string
}

// Hop is an event that went on on another task, or on the same one.
type Hop struct {
	Event    int64
	From, To int
	At       string
	Why      string // the partitioner: "HashPartition"
	Key      any
}

// Read is a select of a client, on the task that it was routed to.
type Read struct {
	Event int64
	Task  int
	Path  string // as it prints: Must("a")
	Got   []any
}

// Bind is what a statement bound. A definition binds its parameters each time it is called, and a Loop its variables
// in each turn.
type Bind struct {
	Event  int64
	At     string
	Names  []string
	Values []any
}

// Record is an append to a depot.
type Record struct {
	Event  int64
	Task   int // the partition
	Thread int // the task thread that runs the task
	Offset int64
	Value  any
	Key    any // what the depot's partitioner hashed
	// Why is the partitioner: "Random", "HashBy", "PartitionBy".
	Why string
}

func goList(vs []any) []any {
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = value.ToGo(v)
	}
	return out
}

// entries calls f for the entries of a kind.
func (t *T) entries(k journal.Kind, f func(e *journal.Entry)) {
	for _, e := range t.recorded() {
		if e.Kind == k {
			f(e)
		}
	}
}

// Writes returns what was written to a PState so far, in order; "" stands for all of them.
func (t *T) Writes(pstate string) []Write {
	var out []Write
	t.entries(journal.Write, func(e *journal.Entry) {
		if e.Object != pstate && pstate != "" {
			return
		}
		w := Write{Event: e.ID, Task: e.Task, At: e.At, Path: goList(e.Path), PState: e.Object}
		if e.Container != journal.InSet {
			w.Old, w.New = value.ToGo(e.Old), value.ToGo(e.New)
		}
		out = append(out, w)
	})
	return out
}

// Reads returns what clients selected from a PState so far, in order.
func (t *T) Reads(pstate string) []Read {
	var out []Read
	t.entries(journal.Select, func(e *journal.Entry) {
		if e.Object == pstate {
			out = append(out, Read{e.ID, e.Task, e.Text, goList(e.Vals)})
		}
	})
	return out
}

// Binds returns what was bound in modules so far, in order.
func (t *T) Binds() []Bind {
	var out []Bind
	t.entries(journal.Bind, func(e *journal.Entry) {
		out = append(out, Bind{e.ID, e.At, e.Names, goList(e.Vals)})
	})
	return out
}

// Hops returns the hops so far, in order.
func (t *T) Hops() []Hop {
	var out []Hop
	t.entries(journal.Hop, func(e *journal.Entry) {
		out = append(out, Hop{e.ID, e.Task, e.To, e.At, e.Why, value.ToGo(e.Key)})
	})
	return out
}

// Records returns what was appended to a depot so far, in order.
func (t *T) Records(depot string) []Record {
	var out []Record
	t.entries(journal.Append, func(e *journal.Entry) {
		if e.Object == depot {
			out = append(out, Record{
				e.ID, e.Task, e.Thread, e.Offset, value.ToGo(e.New), value.ToGo(e.Key), e.Why,
			})
		}
	})
	return out
}

// Partitions returns what each partition of a PState holds, by task, as of the module's last launch;
// subindexed structures are in it with all that they hold.
func (t *T) Partitions(module, pstate string) []any {
	if t.fold == nil {
		t.fold = journal.NewFold()
	}
	for _, e := range t.recorded()[t.fold.N:] {
		t.fold.Apply(e)
	}
	m := t.fold.Modules[module]
	if m == nil || m.PStates[pstate] == nil {
		return nil
	}
	out := make([]any, m.Tasks)
	for i := range out {
		out[i] = value.ToGo(m.PStates[pstate].Tasks[i])
	}
	return out
}

// Print is something that dataflow printed.
type Print struct {
	Event int64
	At    string
	Text  string
}

// Prints returns what dataflow printed so far, in order.
func (t *T) Prints() []Print {
	var out []Print
	t.entries(journal.Print, func(e *journal.Entry) { out = append(out, Print{e.ID, e.At, e.Text}) })
	return out
}

// Printed returns the text that dataflow printed so far.
func (t *T) Printed() string {
	var b strings.Builder
	t.entries(journal.Print, func(e *journal.Entry) { b.WriteString(e.Text) })
	return b.String()
}

// TaskOf returns the task of n that a key hashes to.
func TaskOf(key any, n int) int {
	v, err := value.From(key)
	if err != nil {
		return -1
	}
	return value.TaskOf(v, n)
}

// Field returns a field of a record, or the value at a key of a map.
func Field(record any, name string) any {
	v, err := value.From(record)
	if err != nil {
		return nil
	}
	switch r := v.(type) {
	case *value.Record:
		return value.ToGo(r.Get(name))
	case *value.Map:
		e, _ := r.Get(name)
		return value.ToGo(e)
	}
	return nil
}
