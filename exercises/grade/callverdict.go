package grade

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file describes a failed run of a brief in terms of its calls.

// callFinding is a finding about a call. At most one of request, function and span is set.
type callFinding struct {
	finding
	// request or function is what the verdict marks in the client.
	request  *request
	function *call
	// span is the request from which the trace continues into the module.
	span Span
}

// fail stops the grader with a finding about a call that has a fault, an error, or another result than want.
func (r *briefRun) fail(c *call, want any) {
	if a := r.overtaken; a != nil && !slices.Contains(r.calls, a.call) { // such as a read that logs
		r.overtaken = nil
	}
	t, f := r.t, r.describe(c, want)
	if f.request != nil {
		f.at = cmp.Or(f.at, f.request.at)
	} else if f.function != nil {
		f.at = cmp.Or(f.at, answer.declarations[c.function.Name])
	}
	check := r.requirement.check
	if r.inMemory != nil {
		check, f = "any web server can handle a call", callFinding{finding: finding{
			code: "state-in-memory", at: answer.declarations[r.inMemory[0]],
			text: "Your code keeps state in " + describeMemory(r.inMemory) + ", so " + r.symptom(c) + " The calls work on " +
				"one web server, but here they ran on several, which share no memory. Store the state in a PState.",
		}}
	}
	t.labeled.Obstacle = r.obstacle
	if r.overtaken != nil {
		t.labeled.Obstacle = "a read came before a record was processed"
	}
	for _, made := range r.calls[:1+max(slices.Index(r.calls, c), slices.Index(r.calls, r.overlapping))] {
		t.labeled.Inputs = append(t.labeled.Inputs, Call{made.forPrompt(), made.from})
	}
	t.Check(check, func(k *C) {
		k.During(f.span)
		k.FailAt(f.at, 0, f.code, "%s", f.text)
		if c.fault == nil && c.err == nil {
			k.Equal(orEmpty(c.result), orEmpty(want), "")
		}
		calls := r.trace(f)
		k.check.Calls = &calls
	})
	t.stop("")
}

// symptom says in a sentence what is wrong with a call.
func (r *briefRun) symptom(c *call) string {
	switch {
	case c.fault != nil:
		return strings.TrimSuffix(c.fault.text, ".") + "."
	case c.err != nil:
		text, _ := explain(c.err)
		return c.String() + " failed: " + strings.TrimSuffix(text, ".") + "."
	case c.waited > 0:
		return fmt.Sprintf("%s still has the wrong result after %.0f seconds.", c, c.waited.Seconds())
	}
	return c.String() + " has the wrong result."
}

// describe chooses what a verdict marks. An interruption of the client comes first, because the same calls have passed
// without one. Otherwise, the call's last response shows on which side the result went wrong.
func (r *briefRun) describe(c *call, want any) callFinding {
	f := callFinding{finding: finding{code: r.requirement.code}}
	fact, marked := r.interruption()
	sentences := append([]string{r.symptom(c)}, r.facts...)
	if fact != "" {
		sentences = append(sentences, fact)
	}
	hasOverlapped := r.overlapping != nil && (c == r.overlapping || c == r.interrupted.call)
	if hasOverlapped && c.fault == nil && c.err == nil {
		sentences = append(sentences, "Neither order of the two calls gives their results.")
	}
	failed := slices.IndexFunc(c.requests, func(q *request) bool { return q.err != nil && errors.Is(c.err, q.err) })
	switch {
	case c.fault != nil:
		f.code, f.at, f.function = c.fault.code, c.fault.at, c
	case c.err != nil && failed >= 0:
		f.code, f.request = errorCode, c.requests[failed]
		if _, at := explain(c.err); own(at) { // a statement of the module has failed
			f.at, f.span, f.request = at, f.request.span, nil
		}
	case c.err != nil:
		f.code, f.function = errorCode, c
	case marked != nil:
		f.request = marked
	case len(c.requests) == 0:
		f.function, sentences = c, append(sentences, c.function.Name+" made no request.")
	default:
		last := c.requests[len(c.requests)-1]
		switch passesOn, isRight := last.yields(c.result), last.yields(want); {
		case passesOn && isRight:
			f.request, sentences = last, append(sentences, "Only the order of its elements is wrong.")
		case passesOn:
			f.span = last.span
		default:
			f.function = c
			sentences = append(sentences, fmt.Sprintf("%s computed it after its last request, whose outcome was: %s.",
				c.function.Name, last.outcome()))
		}
	}
	f.text = strings.Join(sentences, " ")
	return f
}

const errorCode = "call-fails"

// interruption says in a sentence what happened between the requests of a call, if anything. It also returns the
// request to mark, unless the client has done nothing that could matter.
func (r *briefRun) interruption() (fact string, marked *request) {
	p := r.interrupted
	if a := r.overtaken; a != nil {
		return "The append of " + r.nameOf(a.call) + " did not wait for a full ack, so a read came before its record " +
			"was processed.", a
	}
	if p.request == nil {
		return "", nil
	}
	name := r.nameOf(p.call)
	switch {
	case p.call.died:
		return "The web server died between two requests of " + name + ", and nobody repeated that call.", p.request
	case r.overlapping != nil && p.inFlight:
		return "The record of " + name + " was in flight during " + r.nameOf(r.overlapping) + ".", nil
	case r.overlapping != nil:
		return "Between two requests of " + name + ", another web server made " + r.nameOf(r.overlapping) + ".", p.request
	case p.call.err == nil && p.call.fault == nil && p.call.requests[len(p.call.requests)-1] == p.request:
		return "A request of " + name + " failed, but " + p.call.function.Name + " returned no error.", p.request
	}
	return "A request of " + name + " failed.", nil
}

// nameOf refers to a call by its number in the trace.
func (r *briefRun) nameOf(c *call) string { return fmt.Sprint("call ", slices.Index(r.calls, c)+1) }

// yields reports whether the response to a request is a result of the learner's function, apart from its Go type and
// the order of its elements. A missing value counts as the zero value.
func (r *request) yields(result any) bool {
	forms := []any{value.NewList(r.responses...)}
	switch len(r.responses) {
	case 0:
		forms = append(forms, nil)
	case 1:
		forms = append(forms, r.responses[0])
	}
	return r.err == nil && slices.ContainsFunc(forms, func(response any) bool {
		converted := reflect.New(reflect.TypeOf(result))
		if response != nil && new(value.Decoder).Decode(response, converted.Interface()) != nil {
			return false
		}
		return value.Equal(unordered(converted.Elem().Interface()), unordered(result))
	})
}

func unordered(result any) any {
	v, _ := value.From(orEmpty(result)) // what is not a value equals nil
	if list, ok := v.(*value.List); ok {
		return value.NewList(slices.SortedFunc(slices.Values(value.ElemsOf(list)), value.Compare)...)
	}
	return v
}

// Limits on the trace of the calls.
const shownCalls, shownRequests = 8, 5

// trace lists the calls with their requests, in the order in which those were made.
func (r *briefRun) trace(f callFinding) (steps Trace) {
	first := max(0, len(r.calls)-shownCalls)
	if first > 0 {
		steps = append(steps, traceview.Step{Text: "(" + plural.Count(first, "earlier call") + ")"})
	}
	next, current := first, (*call)(nil) // the first call without a heading, and the call of the last heading
	addHeadings := func(end int) {
		for ; next < end; next++ {
			current = r.calls[next]
			steps = append(steps, traceview.Step{
				Text: fmt.Sprintf("%d. %s %s", next+1, current, current.outcome()), Marked: current == f.function,
			})
		}
	}
	for _, q := range r.log {
		number, n := slices.Index(r.calls, q.call), slices.Index(q.call.requests, q)
		if number < first || n > shownRequests && q != f.request {
			continue
		}
		addHeadings(number + 1)
		if current != q.call {
			current, steps = q.call, append(steps, traceview.Step{Text: fmt.Sprintf("%d. (continued)", number+1)})
		}
		step := traceview.Step{At: q.at, Code: q.text(), Text: q.outcome(), Depth: 1, Marked: q == f.request}
		if n == shownRequests && q != f.request {
			step = traceview.Step{Text: "(" + plural.Count(len(q.call.requests)-n, "more request") + ")", Depth: 1}
		}
		steps = append(steps, step)
	}
	addHeadings(len(r.calls))
	steps[0].Reason = "Calls"
	return steps
}

// outcome says how a call has ended.
func (c *call) outcome() string {
	switch {
	case c.died || c.fault != nil && c.fault.code != errorCode:
		return "did not return"
	case c.err != nil:
		return "returned an error"
	case c.result == nil:
		return "returned"
	}
	result, _ := value.From(orEmpty(c.result)) // what is not a value prints as nil
	return "returned " + brief.Value(result, maxRecordText)
}
