package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Question says what is wrong at the end of a run.
type Question struct {
	// Places are values that may be wrong. Results are the IDs of wrong selects, acks, query results or statements.
	Places  []Place
	Results []int64
	// Until, Since and Focus are those of Options.
	Until, Since int64
	Focus        []any
	// Got is the innermost part of the result that is wrong, if that is known. Fields are the keys that lead to it.
	Got    any
	Fields []any
	// Elements has an element that only Got or only the wanted collection has.
	Elements []any
	// Sources, if set, has the text of the reader's files by name.
	Sources map[string][]byte
	// Own, if set, selects the positions that the reader can change.
	Own func(at string) bool
}

// Suspect is a line to look at.
type Suspect struct {
	At string `json:"at"`
	// Text says what the line did in the run.
	Text string `json:"text,omitempty"`
	// Certain is set if the run singles out the line. Only such a line gets a caret.
	Certain bool `json:"certain,omitempty"`
	// Entry is the ID of the line's journal entry.
	Entry int64 `json:"-"`
	// Lesson is the ID of a lesson about what happened at the line, or "".
	Lesson string `json:"-"`
}

// String returns the line and its text.
func (s Suspect) String() string { return Line{At: lineOf(s.At), Text: s.Text}.String() }

// MaxSuspects is the number of lines that an explanation names.
const MaxSuspects = 3

// CutShort is the note for an explanation that is not Complete.
const CutShort = "The run is too long to follow the wrong value back to its cause."

// Explanation is the answer to a Question.
type Explanation struct {
	// Suspects are the lines on the chain, with the most likely first.
	Suspects []Suspect
	// Complete is false if the chain was cut short. There are no Suspects then.
	Complete bool
	chain    *chain
}

// Explain follows a wrong value backward. The journal must have been recorded with journal.Recorder.Steps.
func (x *Index) Explain(code *Code, q Question) Explanation {
	c := &chain{
		Index: x, Question: q, code: code, relevance: map[*journal.Entry]float64{}, diverted: map[*journal.Entry]bool{},
		remarks: map[*journal.Entry]remark{}, attempts: map[*trail][]*trail{}, appends: map[location]*journal.Entry{},
		tasks: map[string]int{}, queryShare: 1, source: code.parse(q.Sources),
	}
	if len(x.entries) >= journal.DefaultLimit {
		return Explanation{chain: c}
	}
	c.groupAttempts()
	c.locateAppends()
	for _, p := range q.Places {
		c.Fields = slices.Concat(c.Fields, p.Keys)
		c.followValue(p, nil, q.Until, 1)
	}
	for _, id := range q.Results {
		c.followResult(x.Entry(id))
	}
	if c.steps > maxChain {
		return Explanation{chain: c}
	}
	c.markTiming()
	return Explanation{c.suspects(), true, c}
}

// Top returns the most likely lines. If first is not "", they start with that position, which other evidence points to.
func (e Explanation) Top(first string) []Suspect {
	all := e.Suspects
	if first != "" && len(all) > 0 {
		head := Suspect{At: first}
		isFirst := func(s Suspect) bool { return lineOf(s.At) == lineOf(first) }
		if i := slices.IndexFunc(all, isFirst); i >= 0 {
			head = all[i]
		}
		all = append([]Suspect{head}, slices.DeleteFunc(slices.Clone(all), isFirst)...)
	}
	return all[:min(len(all), MaxSuspects)]
}

// IsCutShort reports whether a chain was followed, but not to its end.
func (e Explanation) IsCutShort() bool { return e.chain != nil && !e.Complete }

// IsOnWrongTask reports whether a read and a write of the most likely lines ran on different tasks.
func (e Explanation) IsOnWrongTask() bool { return LessonOf(e.Top("")) == lessonOnTasks }

// LessonOf returns the first lesson that one of the suspects has, or "".
func LessonOf(suspects []Suspect) (id string) {
	for _, s := range suspects {
		id = cmp.Or(id, s.Lesson)
	}
	return id
}

// Excludes reports whether the statement at a position is known to have no bearing on the wrong value.
func (e Explanation) Excludes(at string) bool {
	if len(e.Suspects) == 0 {
		return false
	}
	for entry := range e.chain.relevance {
		if lineOf(entry.At) == lineOf(at) {
			return false
		}
	}
	return e.chain.code.statements[at] != nil
}

// Uses reports whether one of the most likely lines has a statement or a navigator, such as "Filter" or "Must".
func (e Explanation) Uses(name string) bool {
	return slices.ContainsFunc(e.Top(""), func(s Suspect) bool {
		entry := e.chain.Entry(s.Entry)
		return entry.Why == name || slices.ContainsFunc(e.chain.Steps(entry), func(step path.Step) bool {
			return step.Nav == name || strings.HasPrefix(step.Nav, name+"(")
		})
	})
}

// Via separates the position of a macro's statement from that of its caller, in the journal of a review.
const Via = " via "

func lineOf(at string) string { return string(dataflow.Pos(at).WithoutColumn()) }

// A line's score is its relevance, multiplied by how much room it has for a mistake.
const (
	// anomalous is a statement that fails, writes on the wrong task, or makes a repetition differ.
	anomalous = 1.5
	// logic is a condition, a write, or a computation.
	logic = 1
	// storing is a write or an aggregation of values that other statements have computed.
	storing = 0.93
	// lookup is a select that only follows keys, and plumbing a partitioner or a helper.
	lookup, plumbing = 0.6, 0.4
	// untested multiplies the score of a statement that had never gone this way while the value was correct.
	untested = 1.2
	// delegated multiplies the score of the Go function or the macro in which a statement has its logic.
	delegated = 1.05
	// continued multiplies the score of a statement's second line, and of the condition before a return.
	continued = 0.98
)

// maxStatementLines is the distance from which a nested expression is taken for the body of a macro.
const maxStatementLines = 6

func (c *chain) suspects() (out []Suspect) {
	tested := map[outcome]bool{}
	for _, e := range c.entries[:min(c.Since, c.Until)] {
		tested[outcomeOf(e)] = true
	}
	scores := map[Suspect]float64{}
	for e, relevance := range c.relevance {
		if !tested[outcomeOf(e)] {
			relevance *= untested
		}
		if c.trail(e.ID).start.Kind == journal.Ask && c.remarks[e].text == "" {
			relevance *= c.queryShare
		}
		lesson := c.remarks[e].lesson
		if c.stopsOnlyRetry(e) || c.changesAgain(e) {
			lesson = lessonOnRetries
		}
		add := func(at, text string, weight float64) {
			at, _, _ = strings.Cut(at, Via)
			if at != "" && weight > 0 && (c.Own == nil || c.Own(at)) {
				s := Suspect{At: at, Text: text, Entry: e.ID, Lesson: lesson}
				scores[s] = max(scores[s], relevance*weight)
			}
		}
		text, weight := cmp.Or(c.remarks[e].text, c.summary(e)), max(c.remarks[e].weight, c.ownWeight(e))
		for _, call := range c.callsOf(e) {
			if c.nameOf(call) == "" || len(call.results) == 0 && e.Kind != journal.Error {
				continue
			}
			weight = max(weight, logic*toOperand)
			add(cmp.Or(call.returnedAt, e.At), c.context(e)+c.describeCall(call), max(c.ownWeight(e), logic)*delegated)
			l := c.deciders[lineOf(call.returnedAt)]
			add(l.At, "in "+c.nameOf(call)+": "+l.Text, logic*continued)
		}
		at := e.At
		if statement, caller, ok := strings.Cut(at, Via); ok { // the macro works for its other callers
			at = caller
			add(statement, text, weight*toOlder)
		}
		add(at, text, weight)
		for i, l := range c.continuations[e.At] {
			code := fmt.Sprintf("part of line %d: %s", lineNumber(e.At), l.Text)
			if l.names(c.Fields[max(0, len(c.Fields)-1):]) {
				add(l.At, code, max(c.ownWeight(e), logic)*delegated)
			} else if i == 0 {
				add(l.At, code, c.ownWeight(e)*continued)
			}
		}
		for _, part := range c.code.at(e.At).parts {
			if distance := lineNumber(part) - lineNumber(e.At); distance < 0 || distance > maxStatementLines {
				add(part, "used at "+lineOf(at)+": "+text, weight*delegated)
			}
		}
	}
	out = slices.SortedFunc(maps.Keys(scores), func(a, b Suspect) int {
		return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(b.Entry, a.Entry), cmp.Compare(a.At+a.Text, b.At+b.Text))
	})
	out = lists.FirstOfEach(out, 1, func(s Suspect) string { return lineOf(s.At) })
	if len(out) > 0 {
		out[0].Certain = c.singlesOut(out[0], len(out) == 1)
	}
	return out
}

// singlesOut reports whether no other line explains the run as well as s. A statement that finds nothing is not singled
// out, because the mistake may be a missing write.
func (c *chain) singlesOut(s Suspect, alone bool) bool {
	e := c.Entry(s.Entry)
	if !c.stopsOnlyRetry(e) {
		return alone && e.Kind == journal.Write && c.remarks[e].text == "" && c.relevance[e] == 1
	}
	// The condition may be right if it is the hop that is unnecessary.
	hop := lostHop(c.firstAttempt(c.trail(e.ID)))
	return e.Kind == journal.Stop && s.At == e.At && (hop == nil || hop.To != hop.Task)
}

func lineNumber(at string) int {
	_, rest, _ := strings.Cut(at, ":")
	var n int
	_, _ = fmt.Sscanf(rest, "%d", &n) // 0 for an unknown position
	return n
}

// ownWeight is the weight of an entry without its remark.
func (c *chain) ownWeight(e *journal.Entry) float64 {
	s := c.code.at(e.At)
	switch {
	case e.Kind == journal.Error, c.stopsOnlyRetry(e), c.changesAgain(e):
		return anomalous
	case e.Kind == journal.Hop && c.isRoutine(e), e.Kind == journal.Event, e.Kind == journal.Read:
		return 0
	case e.Kind == journal.AckReturn && !s.computes && len(s.uses) > 0:
		return lookup
	case s.isLibrary, e.Kind == journal.Hop && !s.computes:
		return plumbing
	case e.Kind == journal.Branch && e.Why == "On":
		return 0
	case e.Kind != journal.Bind && len(e.Names) == 1 && e.Text == e.Names[0]: // it only tests a variable
		return logic * toOlder
	case (e.Kind == journal.Branch || e.Kind == journal.Stop) && len(e.Vals) == 2 &&
		value.KindOf(e.Vals[0]) == value.KindLong && value.Equal(e.Vals[0], e.Vals[1]): // a comparison at its boundary
		return logic * untested
	case e.Kind == journal.Row, e.Kind == journal.Write && !s.computes:
		return storing
	case e.Kind != journal.Bind || s.computes:
		return logic
	case e.Object != "" && c.Got == nil && slices.Contains(e.Vals, nil) && involves(e, c.Focus):
		return logic
	case e.Object != "":
		return lookup
	}
	return 0 // it only names the parts of a value
}

// stopsOnlyRetry reports whether a statement kept a retry from work that the first attempt was on its way to do. That
// is where the run first differs from one without the fault.
func (c *chain) stopsOnlyRetry(e *journal.Entry) bool {
	r := c.trail(e.ID)
	first := c.firstAttempt(r)
	if first == nil || first.source != r.source || !c.diverted[e] {
		return false
	}
	reached := false
	for _, earlier := range first.entries {
		if outcomeOf(earlier) == outcomeOf(e) {
			return false
		}
		reached = reached || earlier.At == e.At
	}
	return reached && (e.Kind == journal.Stop || c.skipsRest(e, first))
}

// skipsRest reports whether an attempt was interrupted inside the conditional e.
func (c *chain) skipsRest(e *journal.Entry, attempt *trail) bool {
	hop := last(attempt.entries, journal.Hop)
	return hop != nil && c.code.at(hop.At).after[e.At]
}

// changesAgain reports whether a retry has repeated a write of its first attempt, and has changed the value again.
func (c *chain) changesAgain(e *journal.Entry) bool {
	r := c.trail(e.ID)
	first := c.firstAttempt(r)
	if first == nil || first.source != r.source || e.Kind != journal.Write {
		return false
	}
	return e.Container != journal.InSet && !value.Equal(e.Old, e.New) &&
		slices.ContainsFunc(first.entries, func(w *journal.Entry) bool { return w.At == e.At && !c.isUndone(w) })
}

// callsOf returns the calls of Go functions that led to an entry. A statement that emits several times has made them
// before its first entry.
func (c *chain) callsOf(e *journal.Entry) []goCall {
	for _, other := range slices.Backward(c.trail(e.ID).until(e.ID)) {
		if calls := c.code.calls[other.ID]; other.At == e.At && other.Event == e.Event && len(calls) > 0 {
			return calls
		}
	}
	return nil
}

// nameOf returns "" for a function of a library.
func (c *chain) nameOf(call goCall) string {
	if c.code.NameOf == nil {
		return call.fn.Name
	}
	return c.code.NameOf(call.fn.Func())
}

func (c *chain) describeCall(call goCall) string {
	return fmt.Sprintf("%s(%s) returned %s", c.nameOf(call), c.list(call.args), cmp.Or(c.list(call.results), "nothing"))
}

// context returns a prefix that names the query or the repetition in which an entry occurred, or "".
func (c *chain) context(e *journal.Entry) string {
	r := c.trail(e.ID)
	switch first := c.firstAttempt(r); {
	case r.start.Kind == journal.Ask:
		return fmt.Sprintf("in %s(%s): ", r.start.Topology, c.list(r.start.Vals))
	case c.stopsOnlyRetry(e):
		return "only in the retry: "
	case first != nil && r.attempt > 1:
		return "in a retry: "
	case first != nil && e.Kind != journal.Hop: // it may be a resend, or a new request with the same content
		return "same record again: "
	}
	return ""
}

// summary is a shorter form of describe, without the tasks unless they matter.
func (c *chain) summary(e *journal.Entry) string {
	text, keys := c.describe(e), PlaceOf(e).Keys
	switch {
	case e.Kind == journal.Write:
		// Show only the wrong field of a larger value.
		if field := c.Fields[max(0, len(c.Fields)-1):]; value.KindOf(e.New) == value.KindMap && dig(e.New, field) != nil {
			keys = slices.Concat(keys, field)
		}
		text = c.place(e.Object, keys) + " written here: " + strings.TrimPrefix(c.change(e, keys), "wrote ")
	case e.Kind == journal.Bind && e.Object != "":
		text = fmt.Sprintf("read %s from %s", c.variables(e), c.place(e.Object, keys))
	case e.Kind == journal.Bind:
		text = c.variables(e) + c.operands(e)
	}
	return c.context(e) + text
}

// operands returns a suffix with the variables that a statement has read, or "".
func (c *chain) operands(e *journal.Entry) string {
	var read journal.Entry
	for _, p := range c.preceding(e) {
		for i, name := range p.Names[:min(len(p.Names), len(p.Vals))] {
			if slices.Contains(c.code.at(e.At).uses, name) && !slices.Contains(read.Names, name) && p.At != e.At {
				read.Names, read.Vals = append(read.Names, name), append(read.Vals, p.Vals[i])
			}
		}
	}
	if len(read.Names) == 0 {
		return ""
	}
	return ", from " + c.variables(&read)
}
