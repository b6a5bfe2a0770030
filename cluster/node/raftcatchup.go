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
// three back. So before a restored node rejoins Raft, it must obtain every committed entry, by copying the leader's
// log. If there is no leader, the node copies the newest log among all voters.

// markerPrefix starts the name of the marker file, which a node creates at each start. If the file's changeTime differs
// at the next start, the data directory has been copied.
const markerPrefix = "started-"

// detectCopy sets identity.Restored if the node may have lost acknowledged writes. Writes may be lost if the data
// directory is a copy (such as a backup) or the write-ahead log is torn.
//
// detectCopy also creates the marker file for the next start.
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
		// An earlier release wrote this directory. If this node is the only voter, treat the directory as a copy, so
		// that the node waits for its peers instead of electing itself.
		//
		// This case arises because earlier releases removed each node from the Raft group when it stopped.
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

// catchUp tries to bring a restored node's Raft log up to date, and then opens the conductor. It logs a warning once
// the node has been waiting for longer than leaderGrace.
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
	ask := func(c *api.Client, ctx context.Context, _ member) (*api.Surveyed, error) {
		return c.Survey(ctx, api.SurveyQuery{Position: true})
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
		// Save the list of voters, so that "ramaworkshop nodes" can show which of them are missing.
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
		// Fail if a majority of the voters, including this node, have lost their logs. They may have held the only
		// copies of a committed entry.
		lost := slices.DeleteFunc(slices.Clone(best.Voters), func(v meta.Member) bool { return hasLog[v.ID] })
		switch {
		case best.LastIndex == 0:
			return errors.New("no node that has responded has a Raft log")
		case own.LastIndex == 0 && 2*len(lost) > len(best.Voters):
			return fmt.Errorf("%d of %d voters have lost their logs, so the latest changes may be lost", len(lost),
				len(best.Voters))
		}
		// A log that lists only one voter is suspect if this node has peers. It may have been written before the peers
		// joined, or after they stopped. Wait for more nodes to respond before trusting it.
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

// followRecovery discards this node's Raft state if a [Recovery] was run on another node. The leader can then add this
// node back as a new conductor.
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

// enterEpoch records the new epoch after a cluster recovery, and deletes the saved cluster state.
//
// It also marks every local store as Unconfirmed. Otherwise, cleanup would delete the stores that the recovered state
// does not list.
func (f *dataDir) enterEpoch(epoch int64) error {
	stores, err := f.stores()
	if err = errors.Join(err, f.saveState(nil)); err != nil {
		return err
	}
	return f.updateIdentity(func(i *identity) { i.Epoch, i.Unconfirmed = epoch, stores })
}
