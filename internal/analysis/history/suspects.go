package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Question says what is wrong at the end of a run.
type Question struct {
	// Places are values that may be wrong. Results are the IDs of wrong selects, acks, query results or statements.
	Places  []Place
	Results []int64
	// Select is the ID of the select with which a client has read the Places, or 0.
	Select int64
	// Until, Since and Focus are those of Options.
	Until, Since int64
	Focus        []any
	// Fields are the keys that lead to the innermost part of the result that is wrong, if that is known.
	Fields []any
	// Pointed is the position of a statement that other evidence points to, or "". The trace includes it.
	Pointed string
	// Recent is the last entry that a passed check has covered. If nothing leads to the wrong value, the trace shows the
	// statements that ran after it.
	Recent int64
	// Unfocused is set if it is unknown which value is wrong. The trace then singles out no statement.
	Unfocused bool
	// Elements has an element that only the actual or only the wanted collection has.
	Elements []any
	// Sources, if set, has the text of the reader's files by name.
	Sources map[string][]byte
	// Own, if set, selects the positions that the reader can change.
	Own func(at string) bool
	// NameOf, if set, names a Go function.
	NameOf func(fn any) string
}

// Suspect is a line to look at.
type Suspect struct {
	At string `json:"at"`
	// Text says what the line did in the run.
	Text string `json:"text,omitempty"`
	// Certain is set if the line failed, ran on the wrong task, or stopped only a retry. Only such a line gets a caret.
	Certain bool `json:"certain,omitempty"`
	// Entry is the ID of the line's journal entry.
	Entry int64 `json:"-"`
}

// String returns the line and its text.
func (s Suspect) String() string { return Line{At: lineOf(s.At), Text: s.Text}.String() }

// MaxSuspects is the number of lines that an explanation names.
const MaxSuspects = 3

// CutShort is the note for an explanation that is not Complete.
const CutShort = "The run is too long to follow the wrong value back to its cause."

// Explanation is the answer to a Question.
type Explanation struct {
	// Suspects are the lines on the chain that are nearest to the wrong value, after those with an anomaly.
	Suspects []Suspect
	// Lesson is the ID of a lesson about what happened at the Suspects, or "".
	Lesson string
	// Complete is false if the recording ends before the run. There are no Suspects then.
	Complete bool
	chain    *chain
	// isPartial is set if the chain lacks some of the earlier records.
	isPartial bool
}

// Explain follows a wrong value backward. The journal must have been recorded with journal.Recorder.Steps.
func (x *Index) Explain(code *Code, q Question) Explanation {
	c := &chain{
		Index: x, Question: q, relevance: map[*journal.Entry]float64{}, diverted: map[*journal.Entry]bool{},
		remarks: map[*journal.Entry]remark{}, attempts: map[*trail][]*trail{},
		tasks: map[string]int{}, withPaths: map[*journal.Entry]*journal.Entry{}, source: parse(q.Sources),
		skipped: map[*journal.Entry]string{}, ended: map[*journal.Entry]bool{}, work: baseWork + workPerEntry*int(q.Until),
	}
	if len(x.entries) >= journal.DefaultLimit || !code.covers(q.Until) {
		return Explanation{chain: c}
	}
	c.groupAttempts()
	c.code = code.program()
	c.readFlow(code.log)
	if len(q.Places) == 1 && len(q.Elements) == 0 {
		c.Elements = c.innerKeyInRecords(q.Places[0])
	}
	for _, p := range q.Places {
		c.Fields = slices.Concat(c.Fields, p.Keys)
		c.followValue(p, nil, q.Until, 1)
	}
	if len(q.Places) == 1 && len(q.Places[0].Keys) > 0 && len(q.Elements) == 0 {
		c.followLastWrite(q.Places[0])
	}
	c.followPath(x.Entry(q.Select))
	for _, id := range q.Results {
		c.followResult(x.Entry(id))
	}
	isPointedMissing := q.Pointed != "" && !c.includes(q.Pointed)
	for _, e := range slices.Backward(x.entries[:q.Until]) {
		if isPointedMissing && isAt(e, q.Pointed) {
			c.follow(e, toOperand)
			break
		}
	}
	isPartial := c.work <= 0
	c.work = baseWork
	c.markTiming()
	out := Explanation{Complete: true, chain: c, isPartial: isPartial}
	ranked := slices.SortedFunc(maps.Keys(c.relevance), c.compare)
	ranked = lists.Filter(ranked, func(e *journal.Entry) bool { return c.isShown(e) })
	ranked = lists.FirstOfEach(ranked, 1, func(e *journal.Entry) string { return lineOf(positionOf(e)) })
	for _, e := range ranked[:min(len(ranked), MaxSuspects)] {
		isCertain := len(out.Suspects) == 0 && c.levelOf(e) == fact
		out.Suspects = append(out.Suspects, Suspect{positionOf(e), c.result(e), isCertain, e.ID})
		out.Lesson = cmp.Or(out.Lesson, c.remarks[e].lesson)
	}
	c.followAggregators() // their results have no entry in the journal, which a Suspect needs
	return out
}

// Caret returns the position of the fact that explains the wrong value, or "".
func (e Explanation) Caret() string {
	if len(e.Suspects) > 0 && e.Suspects[0].Certain {
		return e.Suspects[0].At
	}
	return ""
}

// IsCutShort reports whether a chain was followed, but not to its end.
func (e Explanation) IsCutShort() bool { return e.chain != nil && !e.Complete }

// IsOnWrongTask reports whether a read and a write of the most likely lines ran on different tasks.
func (e Explanation) IsOnWrongTask() bool { return e.Lesson == lessonOnTasks }

// Includes reports whether the statement at a position is on the chain.
func (e Explanation) Includes(at string) bool { return e.Complete && e.chain.includes(at) }

// AccessAt returns the read or write of the statement at a position that is nearest to the wrong value, or nil.
func (e Explanation) AccessAt(at string) *journal.Entry {
	if !e.Complete {
		return nil
	}
	accesses := lists.Filter(slices.Collect(maps.Keys(e.chain.relevance)), func(entry *journal.Entry) bool {
		return entry.At == at && len(entry.Path) > 0
	})
	if len(accesses) == 0 {
		return nil
	}
	return slices.MinFunc(accesses, e.chain.compare)
}

// Excludes reports whether the statement at a position is known to have no bearing on the wrong value.
func (e Explanation) Excludes(at string) bool {
	if len(e.Suspects) == 0 || e.Includes(at) || e.isPartial {
		return false
	}
	// A statement whose value is dropped matters if it ran for a record on the chain.
	c, onChain := e.chain, map[*trail]bool{}
	for entry := range c.relevance {
		onChain[c.trail(entry.ID)] = true
	}
	for r := range onChain {
		if slices.ContainsFunc(c.unrecorded[r], func(u *journal.Entry) bool { return u.At == at }) {
			return false
		}
	}
	return c.code.statements[at] != nil
}

// Uses reports whether one of the most likely lines has a statement or a navigator, such as "Filter" or "Must".
func (e Explanation) Uses(name string) bool {
	return slices.ContainsFunc(e.Suspects, func(s Suspect) bool {
		entry := e.chain.Entry(s.Entry)
		return entry.Why == name || slices.ContainsFunc(e.chain.Steps(entry), func(step path.Step) bool {
			return step.Name() == name
		})
	})
}

// Via separates the position of a macro's statement from that of its caller, in the journal of a review.
const Via = " via "

func lineOf(at string) string { return string(dataflow.Pos(at).WithoutColumn()) }

// positionOf returns the position of an entry's statement. For a macro with several callers, that is the caller.
func positionOf(e *journal.Entry) string {
	statement, caller, _ := strings.Cut(e.At, Via)
	return cmp.Or(caller, statement)
}

func isAt(e *journal.Entry, at string) bool {
	statement, _, _ := strings.Cut(e.At, Via)
	return at != "" && e.At != "" && (lineOf(statement) == lineOf(at) || lineOf(positionOf(e)) == lineOf(at))
}

func (c *chain) includes(at string) bool {
	for e := range c.relevance {
		if isAt(e, at) {
			return true
		}
	}
	return false
}

func (c *chain) isOwn(at string) bool { return at != "" && (c.Own == nil || c.Own(at)) }

// isShown reports whether an entry is in the reader's code, and says more than the heading of its trail.
func (c *chain) isShown(e *journal.Entry) bool {
	isRoutine := e.Kind == journal.Event || e.Kind == journal.Read ||
		e.Why == journal.WhyOn || e.Kind == journal.Hop && !c.code.at(e.At).isPartitioner && e.Key == nil ||
		c.isRoutine(e) && (e.Kind != journal.Bind || e.Names != nil && len(c.callsOf(e)) == 0)
	if e.Kind == journal.Bind && e.Vals == nil {
		isRoutine = len(c.ownCalls(e)) == 0 // a library's function
	}
	return c.isOwn(positionOf(e)) && (!isRoutine || c.remarks[e].text != "")
}

// levelOf ignores the remark of an entry that is far from the wrong value.
func (c *chain) levelOf(e *journal.Entry) level {
	if c.relevance[e] < toOlder*toOlder {
		return note
	}
	return max(note, c.remarks[e].level)
}

// decides is false for a statement that only moves a record, or looks up a value.
func (c *chain) decides(e *journal.Entry) bool {
	passesOn := e.Kind == journal.Hop || e.Kind == journal.Bind || e.Kind == journal.AckReturn
	return !passesOn || c.code.at(e.At).computes || c.remarks[e].text != ""
}

// compare orders entries by how directly they have led to the wrong value.
func (c *chain) compare(a, b *journal.Entry) int {
	rank := func(e *journal.Entry) float64 {
		if c.relevance[e] > 0 && c.decides(e) {
			return c.relevance[e] + 1
		}
		return c.relevance[e]
	}
	return cmp.Or(
		cmp.Compare(c.levelOf(b), c.levelOf(a)), cmp.Compare(rank(b), rank(a)),
		cmp.Compare(b.ID, a.ID), cmp.Compare(a.At, b.At),
	)
}
