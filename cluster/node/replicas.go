package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// cleanReplicas deletes the directories of replicas that have been removed from their replica groups.
func (f *reconciler) cleanReplicas() (err error) {
	used := map[string]bool{}
	f.forEachLocalProcess(func(_ *meta.Module, i *meta.Instance, number int, r meta.Replica) {
		used[f.data.workerDir(i.Store, number, r.ID)] = true
	})
	f.forEachLocalProcess(func(_ *meta.Module, i *meta.Instance, _ int, r meta.Replica) {
		if r.ID == 0 {
			return
		}
		// Ignore the error, because the directory does not exist before the replica's first start.
		entries, _ := os.ReadDir(f.data.storeDir(i.Store))
		for _, e := range entries {
			var worker int
			var id uint64
			dir := filepath.Join(f.data.storeDir(i.Store), e.Name())
			_, parseErr := fmt.Sscanf(e.Name(), "%d.%d", &worker, &id)
			// Delete an unused directory only if its ID is below the worker's highest known replica ID. A higher ID may
			// belong to a replica that the cluster forgot in a recovery, and its data must be kept.
			if parseErr == nil && !used[dir] && dir == f.data.workerDir(i.Store, worker, id) && worker >= 0 &&
				worker < len(i.Replicas) && id < meta.Generation(i.Replicas[worker]) {
				err = errors.Join(err, f.removeReplica(dir))
			}
		}
	})
	return err
}

// removeReplica deletes the directory of a replica. If the replica's data has diverged from its group's, the directory
// is moved aside instead.
func (f *reconciler) removeReplica(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, meta.DivergedFile)); errors.Is(err, os.ErrNotExist) {
		return os.RemoveAll(dir)
	}
	to, err := f.data.setAside(dir, filepath.Base(filepath.Dir(dir))+"-"+filepath.Base(dir))
	if err == nil {
		f.log.Warn("moved the data of a diverged replica to a separate directory; it may contain acknowledged writes that "+
			"the other replicas lack", "to", to)
	}
	return err
}
