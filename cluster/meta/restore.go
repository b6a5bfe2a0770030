package meta

import (
	"encoding/json"
	"slices"
	"strconv"
)

// Restore is the Action that launches a module from a backup. The new workers wait for the client to send them the
// backup data.
//
// Unlike a plain Launch, this action accepts a replication factor above 1.
type Restore struct {
	Launch
	// Instance is the module's instance number in the backup, which may come from another cluster. New instances get
	// higher numbers, so that IDs derived from those numbers cannot clash with IDs in the restored data.
	Instance uint64   `json:"instance"`
	Options  []Option `json:"options,omitempty"`
	// From is the ID of the cluster that was backed up. It is empty if an earlier release wrote the backup.
	From string `json:"from,omitempty"`
	// Pending lists the Needs that will be restored later, because they depend on this module too.
	Pending []string `json:"pending,omitempty"`
}

func (r *Restore) apply(d *draft) (uint64, error) {
	var args map[string]json.RawMessage
	if json.Unmarshal(r.Args, &args) != nil || args == nil {
		return 0, refuse(ErrSource, "the deployment arguments in the backup of module %s are not a JSON object", r.Module)
	}
	d.allowReplication, d.Last = true, max(d.Last, r.Instance)
	launch := r.Launch
	if d.revision > 0 {
		launch.Needs = slices.DeleteFunc(slices.Clone(r.Needs), func(n string) bool { return slices.Contains(r.Pending, n) })
	}
	number, err := launch.apply(d)
	if err != nil {
		return 0, err
	}
	m := d.Modules[r.Module]
	args["restore"] = strconv.AppendUint(nil, number, 10)
	m.Now().Args, _ = json.Marshal(args) // cannot fail: args was just decoded
	m.Options, m.RestoredFrom, m.Now().Needs = r.Options, r.From, r.Needs
	d.Log[len(d.Log)-1].What = "restore"
	return number, nil
}
