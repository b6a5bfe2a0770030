package deploy

import (
	"context"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// A Plan describes what an update would do.
type Plan struct {
	Module  string          `json:"module"`
	Refused bool            `json:"refused"`
	Changes []engine.Change `json:"changes"`
}

// DryRun runs the checks of Update, but does not submit the update.
func (c *Cluster) DryRun(ctx context.Context, code *Code, toDelete []string) (*Plan, error) {
	u, err := c.prepareUpdate(ctx, code, toDelete, true)
	if err != nil {
		return nil, err
	}
	p := &Plan{Module: u.name, Changes: []engine.Change{}}
	add := func(action, object, detail string) {
		p.Changes = append(p.Changes, engine.Change{Action: action, Object: object, Detail: detail})
	}
	before := u.state.Modules[u.name].Now().Settings
	for _, key := range slices.Sorted(maps.Keys(u.settings)) {
		if was, ok := before[key]; !ok || was != u.settings[key] {
			add(engine.ActionChange, "setting "+key, "becomes "+u.settings[key])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(before)) {
		if _, ok := u.settings[key]; !ok {
			add(engine.ActionDelete, "setting "+key, "")
		}
	}
	p.Changes = append(p.Changes, u.Readings.Changes...)
	for _, r := range sourceChanges(u.Readings, nil) {
		if !r.Gone {
			add(engine.ActionWarn, "topology "+r.Topology, "would skip the existing records in "+r.Depot)
		} else if r.Depot != "" {
			add(engine.ActionWarn, "topology "+r.Topology, "would lose a subscription to "+r.Depot+", and skip its backlog")
		}
	}
	// The conductors would apply the command to the same state.
	if _, _, err := u.state.Apply(meta.Command{Revision: meta.Revision, Do: u.action}); err != nil {
		add(engine.ActionRefuse, "", err.Error())
	}
	p.Refused = slices.ContainsFunc(p.Changes, func(c engine.Change) bool { return c.Action == engine.ActionRefuse })
	return p, nil
}
