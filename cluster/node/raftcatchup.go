package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// Raft is safe only if a member never loses its term, vote or log. Restoring a data directory from a backup rolls all
// three back. A restored node must therefore obtain every committed entry before it starts its conductor. It copies the
// leader's log or, if there is no leader, the newest log among all voters.

// markerPrefix begins the name of the marker file, which reveals whether the data directory was copied. At each start,
// the node creates a marker and records the file's changeTime. A copy of the file has a different changeTime, which the
// next start detects.
const markerPrefix = "started-"

// detectCopy sets identity.Restored if acknowledged writes may be missing. That is the case if the data directory is a
// copy, such as a restored backup, or if the write-ahead log is torn. Whatever it finds, detectCopy creates a new
// marker file for the next start.
func (f *dataDir) detectCopy() error {
	self := f.identity()
	copied := false
	if self.Marker != "" {
		st, err := os.Stat(filepath.Join(f.dir, self.Marker))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		copied = err != nil || changeTime(st) != self.MarkerTime
	} else if len(self.Others) > 0 {
		// The directory has no marker file, so an earlier release wrote it. In those releases, each node left the Raft
		// group when it stopped, and the last one remained as the only voter. Such a node must wait for its peers
		// instead of electing itself. To make it wait, treat its directory like a restored backup.
		p, err := conductor.PositionOf(f.db)
		if err != nil {
			return err
		}
		copied = len(p.Voters) == 1 && p.Voters[0].ID == self.ID
	}
	copied = copied || f.db.Torn()
	marker := markerPrefix + uuid.NewString()[:8]
	text := "The node uses this file to detect that its data directory was copied or restored.\n"
	if err := durable.WriteFile(filepath.Join(f.dir, marker), []byte(text), 0o644); err != nil {
		return err
	}
	st, err := os.Stat(filepath.Join(f.dir, marker))
	if err != nil {
		return err
	}
	if copied {
		if err := f.saveState(nil); err != nil {
			return err
		}
	}
	err = f.updateIdentity(func(i *identity) {
		i.Marker, i.MarkerTime, i.Restored = marker, changeTime(st), i.Restored || copied && i.Cluster != ""
	})
	if err == nil && f.db.Torn() {
		err = f.db.ClearTorn()
	}
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(f.dir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), markerPrefix) && e.Name() != marker {
			err = errors.Join(err, os.Remove(filepath.Join(f.dir, e.Name())))
		}
	}
	return err
}

// catchUp updates the Raft log of a node that was restored from a backup, and then opens the node's conductor. If the
// log cannot be updated yet, catchUp logs the reason.
func (t *maintainer) catchUp(ctx context.Context) {
	if t.waitingSince.IsZero() {
		t.waitingSince = time.Now()
	}
	err := t.replaceLog(ctx)
	if err == nil {
		if err = t.data.updateIdentity(func(i *identity) { i.Restored = false }); err == nil {
			err = t.openConductor()
		}
		if err != nil {
			t.fail(err)
		}
		return
	}
	if time.Since(t.waitingSince) > leaderGrace && err.Error() != t.waitReason && t.ctx.Err() == nil {
		t.waitReason = err.Error()
		if own, readErr := conductor.PositionOf(t.data.db); readErr == nil && own.LastIndex == 0 {
			t.log.Warn("this node has no Raft log, so it will not vote until it has fetched one from the other nodes",
				"reason", err, "hint", `start the other conductors. If that does not help, run "ramaworkshop node recover" on `+
					"a conductor that has a log. If there is none, restore a conductor's data directory from a copy")
			return
		}
		t.log.Warn("this data directory may be an old copy or may have lost its last write, so the node will not vote "+
			"until it has compared its state with that of the other nodes",
			"reason", err, "hint", "start the other nodes; if they are permanently lost, stop this node and run "+
				`"ramaworkshop node recover --data `+t.data.dir+"\"")
	}
}

// replaceLog brings this node's Raft log up to date. It is used after the node's data directory has been restored from
// a copy. It returns an error if the log cannot be updated yet.
func (t *maintainer) replaceLog(ctx context.Context) error {
	own, err := conductor.PositionOf(t.data.db)
	if err != nil {
		return err
	}
	ask := func(c *api.Client, ctx context.Context, m member) (*api.Surveyed, error) {
		a, err := c.Survey(ctx, api.SurveyQuery{Position: true})
		if errors.Is(err, api.ErrUnsupported) {
			// The peer runs an earlier release and cannot send its Raft log. The log is not needed if the peer is not
			// the leader and has no more entries than this node. In that case, substitute an empty response.
			if p, err := c.Conducts(ctx); err == nil && !p.Leads && p.Entries <= own.LastIndex {
				return &api.Surveyed{ID: m.ID}, nil
			}
		}
		return a, err
	}
	best, source, foundLeader := own, member{}, false
	term, version := own.Term, uint64(0)
	responded := []string{t.data.identity().ID}
	hasLog := map[string]bool{}
	for m, a := range callAll(ctx, t.Node, t.peersToAsk(), ask) {
		if a.ID != m.ID {
			continue
		}
		responded, term, version = append(responded, a.ID), max(term, a.Position.Term), max(version, a.Version)
		hasLog[a.ID] = a.Position.LastIndex > 0
		if a.Leads || best.Behind(a.Position) {
			best, source = a.Position, m
		}
		if foundLeader = a.Leads; foundLeader {
			break
		}
	}
	if !foundLeader {
		// Publish the voters, so that "ramaworkshop nodes" can list the missing ones.
		t.views.update(func(v *view) { v.voters = best.Voters })
		var silent []string
		for _, v := range best.Voters {
			if !slices.Contains(responded, v.ID) {
				silent = append(silent, voterName(v, t.members.all()))
			}
		}
		if len(silent) > 0 {
			return fmt.Errorf("there is no leader, and these voters have not responded: %s", strings.Join(silent, ", "))
		}
		// Fail if committed entries may be missing: either no node has a log, or a majority of the voters (including
		// this node) have lost their logs. Those voters may have held the only copies of an entry.
		lost := slices.DeleteFunc(slices.Clone(best.Voters), func(v meta.Member) bool { return hasLog[v.ID] })
		switch {
		case best.LastIndex == 0:
			return errors.New("no node that has responded has a Raft log")
		case own.LastIndex == 0 && 2*len(lost) > len(best.Voters):
			return fmt.Errorf("%d of %d voters have lost their logs, so the latest changes may be lost", len(lost),
				len(best.Voters))
		}
		// If the newest log lists a single voter although this node has peers, wait for more responses. That log may
		// date from before the peers were added, or from after they had stopped.
		if need := max(t.cfg.Expect, 2); len(best.Voters) <= 1 && len(t.seeds()) > 0 && len(responded) < need {
			return fmt.Errorf("too few other nodes have responded: got %d, need at least %d", len(responded)-1, need-1)
		}
	}
	if source.ID != "" {
		if err := t.raftService.CopyLog(t.ctx, source.voter()); err != nil {
			return fmt.Errorf("cannot copy the Raft log from node %s: %w", source.Name, err)
		}
		t.log.Info("this node's Raft log was replaced with the log from node " + source.Name)
	}
	if err := conductor.Abstain(t.data.db, term); err != nil || foundLeader {
		return err
	}
	s, err := conductor.Replay(t.data.db)
	if err == nil && s.Version < version {
		err = fmt.Errorf("another node has seen version %d of the cluster state, but the newest version in the conductors' "+
			"logs is version %d",
			version, s.Version)
	}
	return err
}

// followRecovery discards this node's Raft state if a [Recovery] has made another node the cluster's only conductor.
// The leader then adds this node as a new conductor.
func (t *maintainer) followRecovery() error {
	self := t.data.identity()
	epoch := self.Epoch
	for _, m := range t.members.all() {
		if m.Cluster == self.Cluster {
			epoch = max(epoch, m.Epoch)
		}
	}
	if epoch == self.Epoch || self.Cluster == "" {
		return nil
	}
	if c := t.conductor(); c != nil && len(c.Members()) > 0 {
		t.log.Warn("the cluster was recovered on another node; discarding this node's Raft log and rejoining the cluster")
	}
	t.closeConductor()
	if err := conductor.Import(t.data.db, nil); err != nil {
		return err
	}
	if err := t.data.enterEpoch(epoch); err != nil {
		return err
	}
	t.views.update(func(v *view) { *v = view{} })
	t.members.setTag(tagEpoch, epochTag(epoch))
	return t.openConductor()
}

// enterEpoch stores the new epoch after a cluster recovery, and deletes the node's saved copy of the cluster state. The
// recovered state may not list the existing module stores, so enterEpoch also protects them from deletion (see
// identity.Unconfirmed).
func (f *dataDir) enterEpoch(epoch int64) error {
	stores, err := f.stores()
	if err = errors.Join(err, f.saveState(nil)); err != nil {
		return err
	}
	return f.updateIdentity(func(i *identity) { i.Epoch, i.Unconfirmed = epoch, stores })
}
