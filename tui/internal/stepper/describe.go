package stepper

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Entries is a journal. The entry with ID n is at index n-1.
type Entries []*journal.Entry

// ByID returns the entry with an ID, or nil if there is none.
func (s Entries) ByID(id int64) *journal.Entry {
	if id < 1 || id > int64(len(s)) {
		return nil
	}
	return s[id-1]
}

// record returns the append of the record that an entry comes of, nil where there is none.
func (s Entries) record(e *journal.Entry) *journal.Entry {
	for e != nil && e.Kind != journal.Append {
		switch {
		case e.Kind == journal.Event && e.Cause < e.ID:
			e = s.ByID(e.Cause)
		case e.Event > 0 && e.Event < e.ID:
			e = s.ByID(e.Event)
		default:
			return nil
		}
	}
	return e
}

// Describer describes entries, with the keys of the run in colour.
type Describer struct {
	Entries
	// Keys colours partitioning keys. It may be nil.
	Keys     *valueview.KeyColors
	Notation brief.Notation
}

// Describe returns a one-line description of an entry, without colours. It omits the task and the kind, which have
// their own columns.
func (s Entries) Describe(e *journal.Entry) string { return Describer{Entries: s}.Describe(e) }

// InWords is like Describe, but for a screen reader.
func (s Entries) InWords(e *journal.Entry) string {
	return Describer{Entries: s, Notation: brief.Words}.Describe(e)
}

// Describer returns a Describer for the visible entries.
func (t *Travel) Describer() Describer { return Describer{Entries: t.Visible, Keys: t.Keys} }

// Describe is like Entries.Describe, but colours keys and names IDs, including those in errors.
func (t Describer) Describe(e *journal.Entry) string {
	if e.Kind == journal.Print {
		return t.describe(e)
	}
	return t.Keys.Abbreviate(t.describe(e))
}

func (t Describer) describe(e *journal.Entry) string {
	switch e.Kind {
	case journal.Launch:
		return fmt.Sprintf("%s launched with %s on %s: %s", e.Module, plural.Count(e.To, "task"),
			plural.Count(e.Partition, "thread"), texts(e.Vals, ", "))
	case journal.Updated:
		return fmt.Sprintf("%s updated: %s", e.Module, texts(e.Vals, ", "))
	case journal.Rewritten:
		if e.Removed {
			return fmt.Sprintf("%s #%d removed by a migration", e.Object, e.Offset)
		}
		return fmt.Sprintf("%s #%d migrated to %s", e.Object, e.Offset, t.Keys.FormatRecord(e.New))
	case journal.Append:
		return fmt.Sprintf("%s #%d appended: %s  (%s)", e.Object, e.Offset, t.Keys.FormatRecord(e.New), t.why(e))
	case journal.Event:
		return t.event(e)
	case journal.Bind:
		return t.bindings(e)
	case journal.Print:
		return draw.OneLine(e.Text)
	case journal.Write:
		return t.wrote(e)
	case journal.Hop:
		return t.hop(e)
	case journal.Branch, journal.Stop, journal.Unchanged, journal.Row:
		return draw.Sanitize((&history.Index{Shorten: t.Keys.Abbreviate}).Decision(e))
	case journal.Read:
		return fmt.Sprintf("topology %s reads %s #%d: %s", e.Topology, e.Object, e.Offset, t.Keys.FormatRecord(e.New))
	case journal.AckReturn:
		return "returns " + t.Keys.Format(e.New) + " to the client"
	case journal.Commit:
		if isTestPState(e.Module) {
			return "the transform is committed"
		}
		return fmt.Sprintf("topology %s commits: its writes to %s are now visible", e.Topology, strings.Join(e.Names, ", "))
	case journal.Discard:
		if isTestPState(e.Module) {
			return "the transform is rolled back"
		}
		return fmt.Sprintf("topology %s rolls back its writes in this batch", e.Topology)
	case journal.Error:
		return draw.OneLine(e.Text)
	case journal.Ack:
		return t.acked(e)
	case journal.Fail:
		return t.fails(e)
	case journal.Fault:
		return t.fault(e)
	case journal.Replica:
		return describeReplica(e)
	case journal.Skip:
		return fmt.Sprintf("%s #%d skipped: topology %s marks it as processed", e.Object, e.Offset, e.Topology)
	case journal.Phase:
		return phase(e)
	case journal.Ask:
		if len(e.Vals) == 0 {
			return fmt.Sprintf("query %s invoked with no arguments", e.Topology)
		}
		return fmt.Sprintf("query %s invoked with %s", e.Topology, t.arguments(e.Vals))
	case journal.Answer:
		if e.Text != "" {
			return fmt.Sprintf("query %s fails: %s", e.Topology, draw.OneLine(e.Text))
		}
		return fmt.Sprintf("query %s returns %s", e.Topology, t.Keys.Format(e.New))
	case journal.Rows:
		return t.waiting(e)
	case journal.Run:
		return "dataflow runs outside a module"
	case journal.Select:
		if e.Why != "" {
			return fmt.Sprintf("a client fails to read %s at %s: %s", e.Object, t.Keys.FormatPath(e.Text), draw.OneLine(e.Why))
		}
		return fmt.Sprintf("a client reads %s at %s: %s", e.Object, t.Keys.FormatPath(e.Text), t.results(e.Vals))
	}
	return ""
}

// fails says what came of an attempt to process a record.
func (t Describer) fails(e *journal.Entry) string {
	next, again := e.Key.(int64)
	f := journal.Failing{Attempts: e.To, At: e.At, Text: e.Text, GivenUp: !again, NextMillis: next}
	return fmt.Sprintf("%s #%d %s (topology %s): %s", e.Object, e.Offset, DescribeAttempts(f, e.Millis), e.Topology,
		draw.OneLine(e.Text))
}

// waiting says which rows of a Batch wait for others.
func (t Describer) waiting(e *journal.Entry) string {
	vals := make([]string, len(e.Vals))
	for i, v := range e.Vals {
		vals[i] = t.Keys.Format(v)
	}
	s := e.Object + " holds "
	if len(vals) == 0 {
		return s + "rows on this task"
	}
	s += strings.Join(vals, ", ")
	if e.To > len(vals) {
		s += fmt.Sprintf(" … %d total", e.To)
	}
	return s
}

// fault says what has gone wrong, because somebody wanted to see what comes of it.
func (s Entries) fault(e *journal.Entry) string {
	of := e.Text + ": the message sent at entry " + strconv.Itoa(int(e.Cause))
	switch sched.FaultKind(e.Why) {
	case sched.Lose:
		return of + " is lost"
	case sched.Double:
		if s.knowsAgain(e) {
			return of + " is delivered twice; the microbatch drops the duplicate"
		}
		return of + " is delivered twice"
	case sched.Delay:
		return of + " is delayed"
	case sched.Rerun:
		return e.Text + ": the task finishes its records, then moves back and processes them again"
	case sched.CrashLeader:
		return e.Text + ": the write is committed, but the leader cannot respond"
	case sched.PartitionLeader:
		return e.Text + ": the write is committed, and then the leader is cut off"
	case sched.PartitionFollower:
		return e.Text + ": the leader continues with the other replicas"
	}
	return e.Text + ": the machine crashes, loses its memory and restarts"
}

// knowsAgain reports whether a fault doubles a message of a microbatch, which takes each once.
func (s Entries) knowsAgain(e *journal.Entry) bool {
	hop := s.ByID(e.Cause)
	return e.Why == string(sched.Double) && hop != nil && slices.ContainsFunc(s[:hop.ID], func(o *journal.Entry) bool {
		return o.Kind == journal.Phase && o.Module == hop.Module && o.Topology == hop.Topology
	})
}

// phase says how far a microbatch has come.
func phase(e *journal.Entry) string {
	s := fmt.Sprintf("microbatch %d of topology %s", e.Offset, e.Topology)
	switch e.Why {
	case journal.PhaseWorks:
		s += " starts with " + plural.Count(e.Partition, "record")
		if e.To > 1 {
			s += fmt.Sprintf(", attempt %d", e.To)
		}
	case journal.PhaseCommits:
		s += " commits: its writes become visible on all tasks"
	case journal.PhaseDone:
		s += " is complete"
	case journal.PhaseFailed:
		s += " fails, rolls back and is retried"
		if next, ok := e.Key.(int64); ok {
			s += " " + in(next-e.Millis)
		}
		s += ": " + draw.OneLine(e.Text)
	}
	return s
}

// mostAsked is how many events an answer may be away from its question to be known as one.
const mostAsked = 50

// asked reports whether an event is a part of a query.
func (s Entries) asked(e *journal.Entry) bool {
	for range mostAsked {
		c := s.ByID(e.Cause)
		if c == nil || c.Kind != journal.Hop || c.ID >= e.ID {
			return c != nil && c.Kind == journal.Ask
		}
		if e = s.ByID(c.Event); e == nil || e.Kind != journal.Event {
			return false
		}
	}
	return false
}

// event says what a task begins.
func (t Describer) event(e *journal.Entry) string {
	name := "topology " + e.Topology
	if t.asked(e) {
		name = "query " + e.Topology
	}
	switch c := t.ByID(e.Cause); {
	case c == nil && e.Offset < 0:
		return name + " continues here"
	case c == nil:
		return fmt.Sprintf("topology %s retries record #%d of task %d", e.Topology, e.Offset, e.Partition)
	case c.Kind == journal.Ask:
		return fmt.Sprintf("query %s starts here", e.Topology)
	case c.Kind == journal.Phase:
		return fmt.Sprintf("topology %s starts microbatch %d", e.Topology, c.Offset)
	case c.Kind == journal.Hop && c.Task == e.Task:
		return name + " continues on the same task"
	case c.Kind == journal.Hop:
		return fmt.Sprintf("from task %d: %s continues here", c.Task, name)
	default:
		return fmt.Sprintf("topology %s starts processing %s #%d", e.Topology, c.Object, c.Offset)
	}
}

func texts(vs []any, sep string) string {
	return lists.Join(vs, sep, func(v any) string { return draw.Sanitize(value.Text(v)) })
}

// why says how the partition of a record was found.
func (t Describer) why(e *journal.Entry) string {
	if e.Key == nil {
		return fmt.Sprintf("%s: task %d", e.Why, e.To)
	}
	return fmt.Sprintf("%s: %s%stask %d", e.Why, t.Keys.FormatKey(e.Key), t.Notation.To(), e.To)
}

func (t Describer) bindings(e *journal.Entry) string {
	var out []string
	for i, n := range e.Names {
		if i >= len(e.Vals) {
			continue
		}
		said := t.Keys.FormatNamed(n, e.Vals[i], valueview.MaxFormatted)
		if of, ok := e.Vals[i].(string); ok && strings.HasPrefix(n, "%") { // no text, but what a microbatch has
			said = strings.Trim(of, "<>")
		}
		out = append(out, n+" = "+said)
	}
	return strings.Join(out, ", ")
}

// hop says where an event goes on and why: HashPartition *k1 = "a" → task 12.
func (t Describer) hop(e *journal.Entry) string {
	s := e.Why
	if e.Key != nil {
		s += " " + keyVar(e) + t.Keys.FormatKey(e.Key)
	}
	s += t.Notation.To() + "task " + strconv.Itoa(e.To)
	if e.To == e.Task {
		s += " (same task)"
	}
	return s
}

// keyVar names the variable that was hashed, when only one of those that travel can be it.
func keyVar(e *journal.Entry) string {
	name := ""
	for i, n := range e.Names {
		if i < len(e.Vals) && value.Equal(e.Vals[i], e.Key) {
			if name != "" {
				return ""
			}
			name = n + " = "
		}
	}
	return name
}

// Carrying describes the variables that a hop carries.
func (t Describer) Carrying(e *journal.Entry) string {
	if len(e.Names) == 0 {
		return "carrying no variables"
	}
	return "carrying " + t.bindings(e)
}

func (t Describer) wrote(e *journal.Entry) string {
	at := e.Object + t.place(e)
	switch {
	case e.Container == journal.InSet && e.Removed:
		return at + " removed from the set"
	case e.Container == journal.InSet && e.Old != nil:
		return at + " is already in the set"
	case e.Container == journal.InSet:
		return at + " added to the set"
	case e.Removed:
		return fmt.Sprintf("%s: removed, was %s", at, t.Keys.Format(e.Old))
	}
	path, old, now := changedWithin(e.Old, e.New)
	for _, k := range path {
		at += t.Notation.At() + t.Keys.FormatKey(k)
	}
	was, is := t.Keys.FormatChange(old, now, 4*valueview.SentenceWidth)
	return at + ": " + was + t.Notation.To() + is
}

// changedWithin returns the innermost value that contains all differences: that is what a write was for. A collection
// that gained or lost an element counts as changed itself, except for a map with a new key.
func changedWithin(old, now any) (path []any, was, is any) {
	c := brief.Change{Old: old, New: now}.Narrowed()
	if part, ok := changeInShortened(c.Old, c.New); ok {
		path, was, is = changedWithin(part.Old, part.New)
		return slices.Concat(c.Path, part.Path, path), was, is
	}
	if !c.Added && !c.Removed {
		return c.Path, c.Old, c.New
	}
	path = c.Path[:len(c.Path)-1]
	was, _ = brief.At(old, path...)
	is, _ = brief.At(now, path...)
	if c.Added && value.KindOf(is) == value.KindMap {
		return c.Path, nil, c.New
	}
	return path, was, is
}

// changeInShortened returns the only element that differs between two values that were shortened alike.
func changeInShortened(old, now any) (part brief.Change, ok bool) {
	was, omittedBefore, wasShortened := value.AsShortened(old)
	is, omitted, isShortened := value.AsShortened(now)
	if !wasShortened || !isShortened || omitted != omittedBefore {
		return part, false
	}
	parts := brief.Change{Old: was, New: is}.Parts()
	if len(parts) != 1 || parts[0].Added || parts[0].Removed {
		return part, false
	}
	return parts[0], true
}

// place is where in a PState an entry wrote.
func (t Describer) place(e *journal.Entry) string {
	s := ""
	for i, k := range e.Path {
		if e.Container == journal.InList && i == len(e.Path)-1 {
			s += t.Notation.At() + valueview.Format(k) // its place in the list
		} else {
			s += t.Notation.At() + t.Keys.FormatKey(k)
		}
	}
	return s
}

func (t Describer) acked(e *journal.Entry) string {
	if e.Text != "" {
		return fmt.Sprintf("%s #%d failed: %s", e.Object, e.Offset, draw.OneLine(e.Text))
	}
	if e.Why == journal.Stored {
		return fmt.Sprintf("%s #%d stored; a microbatch will process it later", e.Object, e.Offset)
	}
	s := fmt.Sprintf("%s #%d processed", e.Object, e.Offset)
	if len(e.Names) > 0 {
		s += "; the client receives " + t.bindings(e)
	}
	return s
}

func (t Describer) arguments(vs []any) string {
	if len(vs) == 0 {
		return "no arguments"
	}
	return t.results(vs)
}

func (t Describer) results(vs []any) string {
	if len(vs) == 0 {
		return "nothing"
	}
	return lists.Join(vs, ", ", t.Keys.Format)
}
