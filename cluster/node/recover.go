package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Recovery makes a stopped node the only conductor of its cluster. It is for a cluster that has lost its quorum
// permanently.
type Recovery struct {
	// Name is the name of the surviving node. Dropped lists the other conductors, which the recovery removes from the
	// Raft group.
	Name    string
	Dropped []string
	// State is the cluster metadata that will be in effect after the recovery.
	State *meta.State
	// Seen is the highest state version that the node has seen. It exceeds State.Version if the node's Raft log was
	// lagging.
	Seen uint64

	data *dataDir
}

// PlanRecovery locks a data directory and computes the outcome of a recovery without changing anything. The caller must
// close the result.
func PlanRecovery(dir string) (*Recovery, error) {
	if _, err := os.Stat(filepath.Join(dir, "node")); err != nil && !errors.Is(err, os.ErrPermission) {
		return nil, fmt.Errorf(`%s is not a node's data directory: it has no "node" subdirectory. Specify the same `+
			`directory as for "ramaworkshop serve --data"`, dir)
	}
	f, err := openDataDir(dir, "", slog.New(slog.DiscardHandler))
	if errors.As(err, new(*inUseError)) {
		return nil, fmt.Errorf("the data directory %s is in use by a running node: stop the node first", dir)
	}
	if err != nil {
		return nil, err
	}
	r := &Recovery{Name: f.identity().Name, data: f}
	if err := r.read(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Recovery) read() error {
	p, err := conductor.PositionOf(r.data.db)
	if err != nil {
		return err
	}
	if r.State, err = conductor.Replay(r.data.db); err != nil {
		return err
	}
	if r.State.Cluster == "" {
		return fmt.Errorf("node %s has no copy of the cluster state because it has never been a voting conductor or "+
			"has lost its store: run this command on a surviving conductor or on a conductor's backup", r.Name)
	}
	for _, v := range p.Voters {
		if v.ID != r.data.identity().ID {
			r.Dropped = append(r.Dropped, voterName(v, nil))
		}
	}
	last, err := r.data.savedState()
	if last != nil {
		r.Seen = last.Version
	}
	return err
}

// Apply performs the recovery, and attributes it to user in the operation log.
func (r *Recovery) Apply(user string) error {
	f, now := r.data, time.Now()
	who := f.identity()
	self := meta.Member{ID: who.ID, Address: who.RPC, Name: who.Name}
	if err := conductor.Recover(f.db, self, user, now); err != nil {
		return fmt.Errorf("recover %s: %w", f.dir, err)
	}
	if err := errors.Join(f.detectCopy(), f.updateIdentity(func(i *identity) { i.Restored = false })); err != nil {
		return err
	}
	// Enter the new epoch last, because this step cannot be undone: other nodes discard their Raft logs when they see
	// the new epoch.
	return f.enterEpoch(max(who.Epoch+1, now.UnixMilli()))
}

// Close unlocks the data directory.
func (r *Recovery) Close() error { return r.data.db.Close() }
