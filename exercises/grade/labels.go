package grade

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Labels lets a viewer of the run use the same terms as the checks.
type Labels struct {
	// IDs are the calls of NameID, in order. A grader may reuse an ID under another name.
	IDs []NamedID `json:"ids,omitempty"`
	// Failed maps the name of each failed check to the length of the journal when it failed.
	Failed map[string]int `json:"failed,omitempty"`
	// Calls maps the name of a failed check to the call of Calling that preceded its failure.
	Calls map[string]Call `json:"calls,omitempty"`
	// Inputs has the calls of a brief up to the failed one, or up to one that overlapped it. Obstacle says what else
	// happened in that run that the prompt cannot repeat, or is "".
	Inputs   []Call `json:"inputs,omitempty"`
	Obstacle string `json:"obstacle,omitempty"`
	// Interrupts has the length of the journal at each event that Interrupted has failed.
	Interrupts []int `json:"interrupts,omitempty"`
	// InMemory is set if the finding is about state that the module keeps in memory.
	InMemory bool `json:"inMemory,omitempty"`
	// Module, PState, Task and Keys are what the first failed check passed to About. Keys is a printed list.
	Module string `json:"module,omitempty"`
	PState string `json:"pstate,omitempty"`
	Task   int    `json:"task,omitempty"`
	Keys   string `json:"keys,omitempty"`
}

// NamedID is a UUID that got a name when the journal had From entries.
type NamedID struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	From int    `json:"from"`
}

// Call is a call of the learner's code, made when the journal had From entries.
type Call struct {
	Text string `json:"text"`
	From int    `json:"from"`
}

// Calling announces a call of the learner's Go code whose result the next check compares. The text is the call as it
// is typed at the prompt, where c is the cluster. If the check fails, its inputs end with that call.
func (t *T) Calling(format string, args ...any) {
	t.call = Call{fmt.Sprintf(format, args...), t.journal.Len()}
}

func (t *T) labelCall(check string) {
	if t.labeled.Calls == nil {
		t.labeled.Calls = map[string]Call{}
	}
	if _, failed := t.labeled.Failed[check]; !failed && t.call.Text != "" {
		t.labeled.Calls[check] = t.call
	}
}

// UUID returns the parsed ID.
func (n NamedID) UUID() rama.UUIDValue {
	id, _ := uuid.Parse(n.ID) // NameID has printed it
	return id
}

// NameID gives a UUID the name by which the verdict, the panes and the prompt know it. The name is converted to an
// identifier, so "more milk" becomes moreMilk. In a finding, or as a compared string, <name> stands for the UUID.
func (t *T) NameID(id rama.UUIDValue, name string) {
	if t.names == nil {
		t.names = map[string]string{}
	}
	if t.names[name] == "" {
		taken := slices.Collect(maps.Values(t.names))
		t.names[name] = idnames.Unique(name, func(name string) bool { return slices.Contains(taken, name) })
	}
	t.labeled.IDs = append(t.labeled.IDs, NamedID{id.String(), t.names[name], t.journal.Len()})
}

// withNames replaces each <name> in a failed check. Want and Got keep the brackets, because they must remain values.
func (t *T) withNames(c Check) Check {
	for name, identifier := range t.names {
		c.Finding = strings.ReplaceAll(c.Finding, "<"+name+">", identifier)
		c.Want = strings.ReplaceAll(c.Want, `"<`+name+`>"`, `"<`+identifier+`>"`)
		c.Got = strings.ReplaceAll(c.Got, `"<`+name+`>"`, `"<`+identifier+`>"`)
	}
	return c
}

// nameIDsInFindings replaces the UUIDs in findings with the names that the panes use.
func (o outcome) nameIDsInFindings() {
	generated := sync.OnceValue(func() *idnames.Table { return idnames.New(o.entries) })
	for i, c := range o.Checks {
		if !strings.Contains(c.Finding, "-") {
			continue
		}
		names := generated().Clone()
		failedAt, known := o.Labels.Failed[c.Name]
		for _, n := range o.Labels.IDs {
			if !known || n.From <= failedAt { // a later scenario may reuse the ID or the name
				names.Set(n.UUID(), n.Name)
			}
		}
		o.Checks[i].Finding = names.Apply(c.Finding)
	}
}

func (t *T) labelFailure(check string) {
	if t.labeled.Failed == nil {
		t.labeled.Failed = map[string]int{}
	}
	if _, ok := t.labeled.Failed[check]; !ok {
		t.labeled.Failed[check] = t.journal.Len()
	}
}

func (t *T) labels() Labels {
	l := t.labeled
	if t.evidence != nil && t.evidence.place != nil {
		p := t.evidence.place
		l.Module, l.PState, l.Task, l.Keys = p.Module, p.PState, p.Task, value.String(value.NewList(p.Keys...))
	}
	return l
}
