package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// verbs say what a statement without a journal entry does with its values.
var verbs = map[string]string{"Emit": "emitted", "Continue": "continued with", "DepotAppend": "sent"}

// result says what a statement did, without repeating its code.
func (c *chain) result(e *journal.Entry) string {
	var parts []string
	for _, call := range c.ownCalls(e) {
		if call.fn.Emits && e.Vals != nil {
			continue
		}
		// The statement's own text has a result that it has bound or written.
		isDropped := e.Kind == journal.Bind && e.Names == nil && e.Why == ""
		isKnown := len(call.results) == 1 && !isDropped &&
			(hasAny(e.Vals, call.results) || e.Kind == journal.Write && hasAny([]any{e.New}, call.results))
		if text, isChange := c.describeCall(call); !isKnown || call.of > 1 || isChange && e.Kind != journal.Write {
			parts = append(parts, text)
		}
	}
	parts = append(parts, c.effect(e), c.remarks[e].text)
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func (c *chain) effect(e *journal.Entry) string {
	keys, with := PlaceOf(e).Keys, ""
	place := c.place(e.Object, keys)
	if len(e.Names) > 0 {
		with = ", with " + c.variables(e)
	}
	switch stopped := e.Kind == journal.Stop; {
	case e.Kind == journal.Launch || e.Kind == journal.Event || e.Kind == journal.Read: // it has only a remark
		return ""
	case e.Kind == journal.Bind && e.Vals == nil: // it has only calls
		return ""
	case e.Why == whyWroteTemp && value.Equal(e.Old, e.Vals[0]):
		return e.Text + ": still " + c.format(e.Old)
	case e.Why == whyWroteTemp:
		return e.Text + ": " + c.difference(nil, e.Old, e.Vals[0])
	case e.Why == whyAggregated:
		return "result: " + c.variables(e)
	case e.Kind == journal.Write && len(e.Path) == len(keys) && changesFields(e.Old, e.New):
		return place + ": " + c.changedFields(e.Old, e.New) + c.rollback(e)
	case e.Kind == journal.Write:
		return place + ": " + c.change(e, keys) + c.rollback(e)
	case e.Kind == journal.Unchanged && e.Why == journal.WhyFailed:
		return "failed, and wrote nothing"
	case e.Kind == journal.Unchanged:
		return "wrote nothing: " + c.shortDeadEnd(e.Steps)
	case e.Kind == journal.Select && e.Why != "":
		return "failed: " + c.cut(e.Why, maxCode)
	case e.Kind == journal.Select && len(e.Vals) == 0 && len(e.Steps) > 0:
		return c.shortDeadEnd(e.Steps)
	case e.Kind == journal.Select:
		return "selected " + c.format(value.NewList(e.Vals...)) + readFrom(place, e.Steps)
	case e.Kind == journal.Bind && e.Names == nil && verbs[e.Why] != "":
		return verbs[e.Why] + " " + c.list(e.Vals)
	case e.Kind == journal.Bind && e.Names == nil && (len(c.callsOf(e)) > 0 || e.Vals[0] == nil):
		return "" // it may be called for its effect
	case e.Kind == journal.Bind && e.Names == nil:
		return "dropped the result " + c.list(e.Vals)
	case e.Kind == journal.Bind && e.Object != "":
		return c.variables(e) + readFrom(place, e.Steps)
	case e.Kind == journal.Bind && c.code.at(e.At).computes:
		return c.variables(e)
	case e.Kind == journal.Hop:
		key, destination := c.hopParts(e)
		return strings.TrimSpace(key + " " + destination)
	case e.Kind == journal.Row:
		return cmp.Or(c.variables(e), "a row") + fmt.Sprintf(", collected on task %d", e.To)
	case e.Kind != journal.Branch && !stopped:
		return c.describe(e)
	case e.Why == journal.WhySelect && len(e.Steps) > 0 && stopped:
		return "stopped: " + c.shortDeadEnd(e.Steps)
	case e.Why == journal.WhySelect && len(e.Steps) > 0:
		return "continued: " + c.found(e.Steps[len(e.Steps)-1]) + readFrom(place, e.Steps)
	case e.Why == journal.WhyFilter && stopped:
		return "stopped: false" + with
	case e.Why == journal.WhyElse:
		return "false" + with
	case e.Why == journal.WhyIf || e.Why == journal.WhyCase || e.Why == journal.WhyFilter:
		return "true" + with
	}
	return c.Decision(e)
}

// LeavesPlace reports whether a step of a path does more than look up keys, so that a Place may not name its result.
func LeavesPlace(s path.Step) bool { return path.DefOf(s.Name()).Move != path.ToKeys }

// readFrom names the place that a path has read. It mentions a default, which would otherwise look like stored data.
func readFrom(place string, steps []path.Step) string {
	for i := 1; i < len(steps); i++ {
		before := steps[i-1]
		if LeavesPlace(before) {
			break
		}
		isNil := before.Visited == 1 && len(before.First) == 1 && before.First[0] == nil
		if isNil && steps[i].Name() == "NilToVal" {
			return "; NilToVal replaced nil from " + place
		}
	}
	return " from " + place
}

// found describes the values that the last navigator of a select has visited.
func (c *chain) found(end path.Step) string {
	if end.Visited == 1 && len(end.First) == 1 {
		return "selected " + c.format(end.First[0])
	}
	return "selected " + plural.Count(end.Visited, "value")
}

// shortDeadEnd is deadEnd with at most one navigator before the one that visited nothing.
func (x *Index) shortDeadEnd(steps []path.Step) string {
	i := slices.IndexFunc(steps, func(s path.Step) bool { return s.Visited == 0 })
	if i < 0 && len(steps) > 0 && steps[len(steps)-1].Name() == "None" {
		return "there was no value to remove"
	}
	if i < 0 && len(steps) > 0 && steps[len(steps)-1].Visited > 1 {
		return fmt.Sprintf("all %d values stayed the same", steps[len(steps)-1].Visited)
	}
	if i < 0 && len(steps) > 0 && len(steps[len(steps)-1].First) > 0 {
		written := x.list(steps[len(steps)-1].First[:1])
		if len(steps) > 1 && steps[len(steps)-2].Name() == "NoneElem" {
			return "the set already had " + written
		}
		return "the value was already " + written
	}
	return x.deadEnd(steps[max(0, i-1):])
}

// deadEndOf returns where the path of an entry ended, or the zero value if it reached something.
func (x *Index) deadEndOf(e *journal.Entry) DeadEnd {
	i := slices.IndexFunc(e.Steps, func(s path.Step) bool { return s.Visited == 0 })
	hasFailed := e.Why == journal.WhyFailed || e.Kind == journal.Select && e.Why != ""
	if i < 0 || hasFailed || e.Kind == journal.Write || e.Kind == journal.Bind || e.Kind == journal.Branch {
		return DeadEnd{}
	}
	d := DeadEnd{Navigator: x.navigators(e.Steps[i : i+1]), Index: i, Length: len(e.Steps), Received: 1}
	if i > 0 {
		before := e.Steps[i-1]
		d.Received, d.First = before.Visited, x.list(before.First[:min(1, len(before.First))])
	}
	d.Text = x.shortDeadEnd(e.Steps)
	return d
}
