package engine

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/lineage"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// recheckFeeds is checkFeeds for a worker that takes over, because records may have arrived since the update was
// checked. It covers the partitions that this worker reads. mirrored is task.Env.Offsets.
func (u *evolution) recheckFeeds(mirrored map[int][]task.Offsets) (err error) {
	local, old := u.old.local, u.oldHistory()
	if local.history == nil || !slices.EqualFunc(local.history.Feeds, old.Feeds, lineage.Feed.Same) {
		return nil // the worker is restarting, or has no data
	}
	data := u.data(nil, nil)
	data.storedProgress = &local.progress
	for source, microbatch := range u.old.progress.Committed { // only the worker with task 0 knows the latest
		data.Committed[source] = max(data.Committed[source], microbatch)
	}
	for i, offsets := range mirrored {
		own := make([]task.Offsets, len(offsets))
		for _, f := range old.Feeds {
			for partition := range data.Sources[f.Source] {
				if f.Depot == u.depots[i] && partition < len(own) {
					own[partition] = offsets[partition]
				}
			}
		}
		data.mirrored[u.depots[i]] = own
	}
	for _, f := range old.Update(u.feeds, data).Findings() {
		if c := u.feedChange(f, data); c.Damage {
			err = pstate.Join(err, &UpdateError{Object: c.Object, Do: fmt.Sprintf("may miss or repeat the records of %s that "+
				"arrived after the check: stop appending them, and repeat the update. To accept this, add %s",
				f.Depot, recordtype.Confirmation(c.Object, c.Name))})
		}
	}
	return err
}
