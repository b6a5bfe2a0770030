package stepper

import (
	"fmt"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// describeReplica describes a step of a replica in a sentence that fits in 78 cells.
func describeReplica(e *journal.Entry) string {
	s := e.Subject()
	val := func(i int) (n int64) {
		if i < len(e.Vals) {
			n, _ = e.Vals[i].(int64)
		}
		return n
	}
	say := func(format string, args ...any) string {
		return "replica " + strconv.Itoa(e.To) + " " + fmt.Sprintf(format, args...)
	}
	switch e.Why {
	case journal.ReplicaTimesOut:
		return say("hears from no leader, and asks if the others would vote for it")
	case journal.ReplicaCampaigns:
		return say("starts an election for term %d and votes for itself", s.Term)
	case journal.ReplicaVotes:
		return say("votes for replica %d in term %d", s.Vote, s.Term)
	case journal.ReplicaSeesTerm:
		return say("learns that term %d has begun, and does not vote yet", s.Term)
	case journal.ReplicaWins:
		return say("has a majority of the votes and becomes the leader of term %d", s.Term)
	case journal.ReplicaFollows:
		return say("follows replica %d, the leader of term %d", val(0), s.Term)
	case journal.ReplicaServes:
		return say("has committed its log up to index %d and starts the tasks", s.Commit)
	case journal.ReplicaStepsDown:
		if s.Term > val(0) {
			return say("learns that term %d has begun, and steps down as the leader", s.Term)
		}
		return say("cannot reach a majority, and steps down as the leader")
	case journal.ReplicaKeeps:
		return say("has the old leader's last write (entry %d), so it is committed", e.Cause)
	case journal.ReplicaDiscards:
		return say("lacks the old leader's uncommitted write (entry %d): it is undone", e.Cause)
	case journal.ReplicaReceives:
		return say("receives %s that waited for a leader", plural.Count(int(val(0)), "client request"))
	case journal.ReplicaFences:
		return say("drops late messages from worker %d's deposed leader (term %d)", val(0), val(1))
	case journal.ReplicaCrashes:
		return say("crashes: it loses its memory, but its log and vote are on disk")
	case journal.ReplicaRestarts:
		return say("restarts as a follower in term %d, with its log up to index %d", s.Term, s.Last)
	case journal.ReplicaPartitioned:
		return say("is partitioned: it keeps running, but only clients can reach it")
	case journal.ReplicaReconnects:
		return say("is reachable again: the partition has healed")
	case journal.ReplicaCatchesUp:
		return say("has caught up with the leader, at commit index %d", s.Commit)
	}
	return say("%s", draw.OneLine(e.Why))
}

// DescribeReplicaState describes the state of a replica in words.
func DescribeReplicaState(s journal.ReplicaState) string {
	role, vote := s.Role, "no vote"
	if s.Partitioned {
		role += ", partitioned"
	}
	if s.Vote != 0 {
		vote = "voted for replica " + strconv.Itoa(s.Vote)
	}
	return fmt.Sprintf("replica %d: %s, term %d, %s, last log index %d, commit index %d", s.ID, role, s.Term, vote, s.Last,
		s.Commit)
}

// wideReplicas is the width from which the table of replicas spells out its first column and a partition.
const wideReplicas = 69

// replicaTable draws the replicas of a module in at most h lines. If not all workers fit, it begins with the worker of
// the current entry. It always shows that worker.
func replicaTable(t *Travel, m *journal.Module, w, h int) []string {
	groups := m.Groups()
	if len(groups) == 0 {
		return nil
	}
	e, first := t.Current(), 0
	fit := max(1, (h-1)/len(groups[0]))
	if e != nil && e.Module == m.Name && fit < len(groups) {
		if e.Kind == journal.Replica {
			first = e.Partition
		} else if HasTask(e) {
			first = placement.Layout{Threads: m.Threads, Workers: len(groups)}.WorkerOfTask(e.Task)
		}
		first = min(first, len(groups)-fit)
	}
	wide := w >= wideReplicas
	row := func(name, role, term, vote, last, commit string) string {
		nameWidth, roleWidth := 5, 13
		if wide {
			nameWidth = 18
		}
		return draw.Fit(name, nameWidth) + " " + draw.Fit(role, roleWidth) + draw.AlignRight(term, 5) +
			draw.AlignRight(vote, 5) + draw.AlignRight(last, 5) + draw.AlignRight(commit, 7)
	}
	head := row("", "role", "term", "vote", "log", "commit")
	if fit < len(groups) {
		head += fmt.Sprintf("  %d of %d workers", fit, len(groups))
	}
	out := []string{draw.Muted.Render(draw.Truncate("  "+head, w))}
	for _, group := range groups[first:min(first+fit, len(groups))] {
		for _, s := range group {
			name, vote, role := fmt.Sprintf("w%d r%d", s.Worker, s.ID), "–", s.Role
			if wide {
				name = fmt.Sprintf("worker %d replica %d", s.Worker, s.ID)
			}
			if s.Vote != 0 {
				vote = strconv.Itoa(s.Vote)
			}
			if s.Partitioned && !wide {
				role = "✗ " + role
			}
			line := row(name, role, fmt.Sprint(s.Term), vote, fmt.Sprint(s.Last), fmt.Sprint(s.Commit))
			if s.Partitioned && wide {
				line += "  partitioned"
			}
			out = append(out, draw.Truncate(styleReplica(line, s, e), w))
		}
	}
	return out
}

// styleReplica colours the row of a replica, and marks it if the current entry e is about that replica.
func styleReplica(line string, s journal.ReplicaState, e *journal.Entry) string {
	mark := "  "
	if e != nil && e.Kind == journal.Replica && e.Subject() == s {
		mark = draw.Current.Render(draw.HereGlyph) + " "
	}
	switch {
	case s.Role == journal.RoleDown:
		line = draw.Failure.Render(line)
	case s.Partitioned:
		line = draw.Warning.Render(line)
	case s.Role == journal.RoleLeader:
		line = draw.Success.Render(line)
	}
	return mark + line
}
