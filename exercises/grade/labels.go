package grade

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// Labels lets a viewer of the run use the same terms as the checks.
type Labels struct {
	// IDs are the calls of NameID, in order. A grader may reuse an ID under another name.
	IDs []NamedID `json:"ids,omitempty"`
	// Failed maps the name of each failed check to the length of the journal when it failed.
	Failed map[string]int `json:"failed,omitempty"`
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
