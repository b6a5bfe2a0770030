package engine

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// A Trial is the result of calling a migration's function on a sample of the stored values.
type Trial struct {
	// Values is the size of the sample, and Complete is set if it has all stored values.
	Values   int  `json:"values"`
	Complete bool `json:"complete"`
	// These count the outcomes. Unfinished counts the values that were left when the time was up.
	Changed    int `json:"changed"`
	Unchanged  int `json:"unchanged"`
	Dropped    int `json:"dropped"`
	Failed     int `json:"failed"`
	Unfinished int `json:"unfinished"`
	// Examples holds the first value of each outcome.
	Examples []Example `json:"examples,omitempty"`
}

// An Example is one value of a Trial, in printed form. Outcome is the JSON name of the count that includes it.
type Example struct {
	Outcome string `json:"outcome"`
	Before  string `json:"before"`
	After   string `json:"after,omitempty"`
	Error   string `json:"error,omitempty"`
}

// exampleLength is the maximum number of characters in the value of an Example.
const exampleLength = 300

func tryOn(convert func(any) (any, error), values []any) *Trial {
	t := &Trial{Values: len(values)}
	show := func(v any) string { return value.Cut(redact.String(value.String(v)), exampleLength) }
	count := func(n *int, name string, o outcome) {
		*n++
		if *n > 1 {
			return
		}
		e := Example{Outcome: name, Before: show(o.before)}
		if o.err != nil {
			e.Error = redact.String(o.err.Error())
		} else if n == &t.Changed {
			e.After = show(o.after)
		}
		t.Examples = append(t.Examples, e)
	}
	outcomes := convertAll(convert, values)
	for _, o := range outcomes {
		switch {
		case o.err != nil:
			count(&t.Failed, "failed", o)
		case value.Equal(o.after, depot.Tombstone):
			count(&t.Dropped, "dropped", o)
		case value.Equal(o.before, o.after):
			count(&t.Unchanged, "unchanged", o)
		default:
			count(&t.Changed, "changed", o)
		}
	}
	for _, v := range values[len(outcomes):] {
		count(&t.Unfinished, "unfinished", outcome{before: v})
	}
	return t
}

// trials returns an ActionSample for each migration that the update starts or resumes.
func (u *evolution) trials() (changes []Change) {
	for _, c := range u.conversions() {
		sample, err := u.inputOf(c)
		change := Change{Action: ActionSample, Object: c.object, Detail: fmt.Sprintf("migration %q ", c.ID)}
		switch {
		case err != nil:
			change.Unverified = true
			change.Detail += fmt.Sprintf("was not tried, because the running version returned no sample within %v (%v)",
				checkTimeout, err)
		case len(sample.Values) == 0 && !c.Begins:
			continue
		default:
			change.Trial = tryOn(c.Convert, sample.Values)
			change.Trial.Complete = sample.Complete
			change.Detail += change.Trial.describe(sample)
		}
		changes = append(changes, change)
	}
	return changes
}

func (t *Trial) describe(sample task.Sampled) string {
	text := fmt.Sprintf("was tried on %s: %d would change, %d would stay, %d would be dropped, and %d would fail",
		describeSample(sample), t.Changed, t.Unchanged, t.Dropped, t.Failed)
	if t.Unfinished > 0 {
		text += fmt.Sprintf(". The function was still running after %v, with %d left", checkTimeout, t.Unfinished)
	}
	return text
}
