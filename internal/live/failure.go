package live

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// A Failure is a recorded run that went wrong, up to the read that showed it. Run.Offer repeats it at the prompt.
type Failure struct {
	// what is theFailedCheck or theFinding.
	what string
	// finding is the text of a failed check. It may quote the error of the read.
	finding string
	entries []*journal.Entry
	names   *idnames.Table
	read

	// The other fields are set only for a brief. calls has the calls of the learner's functions, which are repeated
	// instead of their records. interrupts has the positions in entries at which the grader failed an event.
	calls      []grade.Call
	interrupts []int
	// untested says why making the calls one after another does not test the check, or is "".
	untested string
}

const theFailedCheck, theFinding = "the failed check", "the finding"

// A read is the last input of a Failure. Its results are printed as the prompt prints them, with full IDs.
type read struct {
	// input is "" if the read is the response to the last append, or the last call of a brief.
	input     string
	got, want string
	// eventError is set instead of got if the last record fails.
	eventError string
	// certain is unset if the read is only the last one before the failure.
	certain bool
	// isCall is set if input calls the learner's Go code. A check can compare its result without quoting its error.
	isCall bool
}

// runUntil returns the part of a verdict's journal that led to a failed check.
func runUntil(v *exercises.Verdict, c grade.Check) []*journal.Entry {
	end := v.Labels.Failed[c.Name]
	if call, ok := v.Labels.Calls[c.Name]; ok {
		end = call.From
	}
	return v.Journal[:min(end, len(v.Journal))]
}

// FailedCheck returns the run that led to a failed check. It returns nil if that run has nothing to repeat.
func FailedCheck(v *exercises.Verdict, c grade.Check) *Failure {
	if c.Calls != nil {
		return failedCalls(v, c)
	}
	l, entries := v.Labels, runUntil(v, c)
	f := newFailure(theFailedCheck, entries)
	if f == nil {
		return nil
	}
	f.finding = c.Finding
	ids := map[string]string{}
	for _, n := range l.IDs {
		if n.From <= len(entries) {
			f.names.Set(n.UUID(), n.Name)
			ids[n.Name] = n.ID
		}
	}
	got, gotValue := brief.ParseCompared(c.Got, ids)
	want, wantValue := brief.ParseCompared(c.Want, ids)
	compared := gotValue && wantValue
	keys, _ := value.Parse(l.Keys)
	place, isAbout := keys.(*value.List)
	first := slices.IndexFunc(v.Checks, func(o grade.Check) bool { return o.Status == grade.NotYet })
	switch call, called := l.Calls[c.Name]; {
	case called:
		f.read = read{input: call.Text, got: c.Got, want: c.Want, certain: compared, isCall: true}
	case compared && isAbout && first >= 0 && v.Checks[first].Name == c.Name:
		f.readPlace(history.Place{Module: l.Module, PState: l.PState, Task: l.Task, Keys: value.ElemsOf(place)}, got, want)
	case !compared || !f.findCompared(got, want):
		f.findLast()
	}
	return f
}

// Finding returns the run that shows a finding of a review. want is the correct run, or nil. The result is nil if no
// record was appended.
func Finding(got, want []*journal.Entry) *Failure {
	f := newFailure(theFinding, got)
	if f == nil {
		return nil
	}
	right := lists.Filter(want, func(e *journal.Entry) bool { return e.Kind == journal.Select })
	for _, e := range slices.Backward(f.lastReads()) {
		for _, r := range slices.Backward(right) {
			if r.Object != e.Object || r.Text != e.Text {
				continue
			}
			if selected(r.Vals) != selected(e.Vals) {
				f.readAgain(e)
				f.want, f.certain = selected(r.Vals), true
				return f
			}
			break
		}
	}
	if all := stateDifferences(journal.At(want, math.MaxInt), journal.At(got, math.MaxInt), 1); len(all) > 0 {
		f.readPlace(all[0].Place, all[0].is, all[0].was)
		return f
	}
	f.findLast()
	writes := lists.Filter(f.sinceLastAppend(), func(e *journal.Entry) bool { return e.Kind == journal.Write })
	if !f.certain && f.input == "" && len(writes) > 0 { // an invariant reads the state directly
		last := writes[len(writes)-1]
		f.readPlace(history.PlaceOf(last), nil, nil)
		f.want, f.certain = "", false
	}
	return f
}

func newFailure(what string, entries []*journal.Entry) *Failure {
	last := sinceLaunches(entries)
	if !slices.ContainsFunc(last, isClientAppend) {
		return nil
	}
	return &Failure{what: what, entries: last, names: idnames.New(entries)}
}

// sinceLaunches returns the entries of each module since its last launch. A grader launches a module again for each
// scenario.
func sinceLaunches(entries []*journal.Entry) (last []*journal.Entry) {
	launched := map[string]bool{}
	for _, e := range slices.Backward(entries) {
		if e.Module != "" && !launched[e.Module] {
			last, launched[e.Module] = append(last, e), e.Kind == journal.Launch
		}
	}
	slices.Reverse(last)
	return last
}

func isClientAppend(e *journal.Entry) bool {
	return e.Kind == journal.Append && e.Cause == 0 && e.Why != journal.WhyTick
}

// sinceLastAppend returns the entries that follow the last append of a client.
func (f *Failure) sinceLastAppend() []*journal.Entry {
	n := len(f.entries)
	for !isClientAppend(f.entries[n-1]) {
		n--
	}
	return f.entries[n:]
}

// lastReads returns the selects, query results and acks since the last append, oldest first.
func (f *Failure) lastReads() []*journal.Entry {
	return lists.Filter(f.sinceLastAppend(), func(e *journal.Entry) bool {
		return e.Kind == journal.Select || e.Kind == journal.Answer || isResponse(e)
	})
}

func isResponse(e *journal.Entry) bool { return e.Kind == journal.Ack && e.Topology == "" }

// readPlace reads the part of a stored value in which got and want differ first.
func (f *Failure) readPlace(p history.Place, got, want any) {
	first := brief.Change{Old: got, New: want}.FirstEntry()
	got, want = first.Old, first.New
	keys := slices.Concat(p.Keys, first.Path)
	var stored any
	if m := journal.At(f.entries, math.MaxInt).Modules[p.Module]; m != nil && m.PStates[p.PState] != nil {
		stored = m.PStates[p.PState].Tasks[p.Task]
	}
	for _, key := range keys {
		entries, _ := stored.(*value.Map)
		stored, _ = entries.Get(key)
	}
	path := "Stay"
	if len(keys) > 0 {
		path = "Key(" + arguments(keys) + ")"
	}
	results := func(v any) string { return value.String(v) }
	isSet := func(v any) bool { _, ok := v.(*value.Set); return ok }
	if slices.ContainsFunc([]any{stored, got, want}, isSet) { // a subindexed set cannot be read as one value
		path += ", All"
		results = func(v any) string { return selected(value.Elements(v)) }
	}
	f.read = read{input: "select " + p.PState + " " + path, got: results(stored), certain: true}
	if f.got == results(got) { // otherwise the check looked at another task
		f.want = results(want)
	}
}

// findCompared looks for the read whose result is got, or the first part of got that differs from want.
func (f *Failure) findCompared(got, want any) bool {
	first := brief.Change{Old: got, New: want}.FirstEntry()
	for _, c := range []struct {
		got, want any
		named     string
	}{{got, want, f.finding}, {first.Old, first.New, arguments(first.Path)}} {
		e := f.mostLikely(lists.Filter(f.lastReads(), func(e *journal.Entry) bool { return gave(e, c.got) }), c.named)
		if e != nil {
			f.readAgain(e)
			f.expect(e, c.got, c.want)
			return true
		}
	}
	// A list may have the response to each append.
	responses, gots, wants := lists.Filter(f.entries, isResponse), value.Elements(got), value.Elements(want)
	for i := 0; len(gots) == len(responses) && i < min(len(gots), len(wants)); i++ {
		if e := responses[i]; !value.Equal(gots[i], wants[i]) && gave(e, gots[i]) {
			f.entries = f.entries[:slices.Index(f.entries, e)+1]
			f.readAgain(e)
			f.expect(e, gots[i], wants[i])
			return true
		}
	}
	return false
}

// findLast is for a check that compared no value that a client received.
func (f *Failure) findLast() {
	for _, e := range f.sinceLastAppend() {
		if isEventError(e) && !slices.ContainsFunc(f.entries, isFault) {
			f.read = read{}
			for _, r := range f.lastReads() {
				if r.Kind == journal.Answer && r.Topology == e.Topology && r.Text != "" { // the event belongs to a query
					f.readAgain(r)
					break
				}
			}
			f.eventError, f.certain = e.Text, true
			return
		}
	}
	if e := f.mostLikely(f.lastReads(), f.finding); e != nil {
		f.readAgain(e)
	}
}

func isEventError(e *journal.Entry) bool {
	return e.Kind == journal.Error || e.Kind == journal.Phase && e.Why == journal.PhaseFailed
}

func isFault(e *journal.Entry) bool { return e.Kind == journal.Fault }

// mostLikely returns the read whose PState and first key or argument occur in text, as far as possible. Among equals,
// it returns the newest. The result is nil if there are no reads.
func (f *Failure) mostLikely(reads []*journal.Entry, text string) (likely *journal.Entry) {
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	mentioned := func(key any) bool {
		_, isString := key.(string)
		isWord := isString && len(value.Text(key)) <= 2 // such as "a" or "to", which count only in quotes
		return isString && strings.Contains(text, value.String(key)) || !isWord && slices.Contains(words, value.Text(key))
	}
	best := 0
	for _, e := range reads {
		mentions := 0
		if keys := f.argumentsOf(e); len(keys) > 0 && mentioned(keys[0]) {
			mentions++
		}
		if e.Kind == journal.Select && strings.Contains(text, e.Object) {
			mentions++
		}
		if mentions >= best {
			likely, best = e, mentions
		}
	}
	return likely
}

// argumentsOf returns the leading keys of a select, or the arguments of a query.
func (f *Failure) argumentsOf(e *journal.Entry) []any {
	for _, ask := range slices.Backward(f.entries) {
		asked := ask.Kind == journal.Ask && ask.Topology == e.Topology && ask.Task == e.Task && ask.To == e.To
		if e.Kind == journal.Answer && asked {
			return ask.Vals
		}
	}
	return e.Path
}

// readAgain makes a recorded read the last input.
func (f *Failure) readAgain(e *journal.Entry) {
	switch e.Kind {
	case journal.Select:
		f.read = read{input: "select " + e.Object + " " + cmp.Or(e.Text, "Stay"), got: selected(e.Vals)}
	case journal.Answer:
		f.read = read{input: "query " + e.Topology + " " + arguments(f.argumentsOf(e)), got: value.String(e.New)}
	default:
		responses := value.EmptyMap
		for i, topology := range e.Names {
			responses = responses.Set(topology, e.Vals[i])
		}
		f.read = read{}
		if responses.Len() > 0 {
			f.got = value.String(responses)
		}
	}
}

// expect sets what the read e should have returned, given that a check took its result as got.
func (f *Failure) expect(e *journal.Entry, got, want any) {
	f.want, f.certain = value.String(want), true
	switch {
	case e.Kind == journal.Select && len(e.Vals) == 1 && value.String(got) != f.got && e.Vals[0] != nil:
		f.want = selected(value.Elements(want))
	case e.Kind == journal.Ack && len(e.Names) == 1 && want != nil:
		f.want = value.String(value.EmptyMap.Set(e.Names[0], want))
	}
}

// gave reports whether got is the result of a read, in one of the forms that graders compare.
func gave(e *journal.Entry, got any) bool {
	results := e.Vals
	if e.Kind == journal.Answer {
		results = []any{e.New}
	}
	forms := []any{value.NewList(results...), value.NewSet(results...)}
	if len(results) == 1 {
		forms = append(forms, results[0])
	}
	if len(results) == 0 || len(results) == 1 && results[0] == nil {
		forms = append(forms, nil, int64(0), value.EmptyMap)
	}
	return slices.ContainsFunc(forms, func(v any) bool { return value.String(v) == value.String(got) })
}

// selected prints the results of a select as the prompt does.
func selected(results []any) string {
	if len(results) == 1 {
		return value.String(results[0])
	}
	return value.String(value.NewList(results...))
}

func arguments(values []any) string {
	return lists.Join(values, ", ", govalue.ForPrompt)
}
