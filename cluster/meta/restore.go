package meta

import (
	"encoding/json"
	"strconv"
)

// Restore is the Action that launches a module from a backup. Unlike a plain Launch, it accepts a replication factor
// above 1.
//
// Restore sets Args.Restore, which tells the new workers to wait for the client to send the backup data.
type Restore struct {
	Launch
	// Instance is the instance number that the module had when it was backed up, possibly on another cluster.
	//
	// After the restore, this cluster assigns only higher numbers. Module IDs and worker incarnations are derived from
	// instance numbers, so a reused number could clash with the restored data.
	Instance uint64   `json:"instance"`
	Options  []Option `json:"options,omitempty"`
	// From is the ID of the cluster that was backed up. It is empty if an earlier release wrote the backup.
	From string `json:"from,omitempty"`
}

func (r *Restore) apply(d *draft) (uint64, error) {
	var args map[string]json.RawMessage
	if json.Unmarshal(r.Args, &args) != nil || args == nil {
		return 0, refuse(ErrSource, "the deployment arguments in the backup of module %s are not a JSON object", r.Module)
	}
	d.allowReplication, d.Last = true, max(d.Last, r.Instance)
	number, err := r.Launch.apply(d)
	if err != nil {
		return 0, err
	}
	m := d.Modules[r.Module]
	args["restore"] = strconv.AppendUint(nil, number, 10)
	m.Now().Args, _ = json.Marshal(args) // cannot fail: args was just decoded
	m.Options, m.RestoredFrom = r.Options, r.From
	d.Log[len(d.Log)-1].What = "restore"
	return number, nil
}
