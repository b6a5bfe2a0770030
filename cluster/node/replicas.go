package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// checkSupported returns nil only if every node is known to support the action. The check protects older conductors,
// which stop when they find an unknown action in the Raft log.
func checkSupported(a meta.Action, nodes []member, voters []meta.Member) error {
	feature, supports := "", func(m member) bool { return m.Replicates }
	switch a.(type) {
	case *meta.LaunchReplicated, *meta.ScaleReplicated:
		feature = "replication"
	case *meta.Restore: // a node that supports replication also supports restoring
		feature = "restoring a backup"
	}
	if d := meta.DeploymentOf(a); d.Binary != nil || d.Settings != nil {
		feature, supports = "deploying with --native or --set", func(m member) bool { return m.Protocol != "" }
	}
	if feature == "" {
		return nil
	}
	return requireAll(feature, supports, nodes, voters)
}

// revisionFor returns the revision with which to apply c to s. It keeps revision 0 if that has the same outcome, or if
// some node has no other.
func revisionFor(c meta.Command, s *meta.State, nodes []member, voters []meta.Member) (int, error) {
	c.Revision = meta.Revision
	if _, _, err := s.Apply(c); err != nil || !s.NeedsRevision(c) {
		return 0, err
	}
	unsupported := requireAll("in the module's current state, this operation",
		func(m member) bool { return m.Revision >= meta.Revision }, nodes, voters)
	if unsupported == nil {
		return meta.Revision, nil
	}
	c.Revision = 0
	if _, _, err := s.Apply(c); err != nil {
		return 0, unsupported
	}
	return 0, nil
}

// requireAll returns a refusal unless every node is known to support a feature.
func requireAll(feature string, supports func(member) bool, nodes []member, voters []meta.Member) error {
	refuse := func(name, why string) error {
		return &meta.Refusal{Kind: meta.ErrNodes.Kind, Text: feature + fmt.Sprintf(" needs a release that supports it on "+
			`every node, but node %s %s, or remove it with "ramaworkshop node remove %[1]s"`, name, why)}
	}
	for _, m := range nodes {
		if !supports(m) {
			return refuse(m.Name, "runs ramaworkshop "+m.Version+": upgrade that node")
		}
	}
	for _, v := range voters {
		if !slices.ContainsFunc(nodes, func(m member) bool { return m.ID == v.ID }) {
			return refuse(voterName(v, nodes), "is missing and its release is unknown: start that node")
		}
	}
	return nil
}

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
