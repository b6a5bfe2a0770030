package meta

import (
	"encoding/json"
	"fmt"
	"slices"
)

// Option is a dynamic option that was set while a module was running. Target names a depot or topology, or is "" for
// the whole module.
type Option struct {
	Target string          `json:"target,omitempty"`
	Name   string          `json:"name"`
	Value  json.RawMessage `json:"value"`
}

// SetOption sets a dynamic option. Target names a depot or topology, or is "" for the whole module.
type SetOption struct {
	Module string          `json:"module"`
	Target string          `json:"target,omitempty"`
	Name   string          `json:"name"`
	Value  json.RawMessage `json:"value"`
}

func (o *SetOption) apply(d *draft) (uint64, error) {
	m, err := d.edit(o.Module)
	if err != nil {
		return 0, err
	}
	m.Options = slices.DeleteFunc(m.Options, func(old Option) bool { return old.Target == o.Target && old.Name == o.Name })
	m.Options = append(m.Options, Option{o.Target, o.Name, o.Value})
	what := o.Name
	if o.Target != "" {
		what = o.Target + " " + o.Name
	}
	d.logFinished(o.Module, fmt.Sprintf("set option %s to %s", what, o.Value))
	return 0, nil
}
