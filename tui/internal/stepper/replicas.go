package stepper

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// describeReplica describes a replica's journal entry in a sentence that is at most 78 terminal columns wide.
func describeReplica(e *journal.Entry) string {
	s := e.Subject()
	val := func(i int) (n int64) {
		if i < len(e.Vals) {
			n, _ = e.Vals[i].(int64)
		}
		return n
	}
	sentence := func(format string, args ...any) string {
		return "replica " + strconv.Itoa(e.To) + " " + fmt.Sprintf(format, args...)
	}
	switch e.Why {
	case journal.ReplicaTimesOut:
		return sentence("hears from no leader, and asks if the others would vote for it")
	case journal.ReplicaCampaigns:
		return sentence("starts an election for term %d and votes for itself", s.Term)
	case journal.ReplicaVotes:
		return sentence("votes for replica %d in term %d", s.Vote, s.Term)
	case journal.ReplicaSeesTerm:
		return sentence("learns that term %d has begun, and does not vote yet", s.Term)
	case journal.ReplicaWins:
		return sentence("has a majority of the votes and becomes the leader of term %d", s.Term)
	case journal.ReplicaFollows:
		return sentence("follows replica %d, the leader of term %d", val(0), s.Term)
	case journal.ReplicaServes:
		return sentence("has committed its log up to index %d and starts the tasks", s.Commit)
	case journal.ReplicaStepsDown:
		if s.Term > val(0) {
			return sentence("learns that term %d has begun, and steps down as the leader", s.Term)
		}
		return sentence("cannot reach a majority, and steps down as the leader")
	case journal.ReplicaKeeps:
		return sentence("has the old leader's last write (entry %d), so it is committed", e.Cause)
	case journal.ReplicaDiscards:
		return sentence("lacks the old leader's uncommitted write (entry %d): it is undone", e.Cause)
	case journal.ReplicaReceives:
		return sentence("receives %s that waited for a leader", plural.Count(int(val(0)), "client request"))
	case journal.ReplicaFences:
		return sentence("drops late messages from worker %d's deposed leader (term %d)", val(0), val(1))
	case journal.ReplicaCrashes:
		return sentence("crashes: it loses its memory, but its log and vote are on disk")
	case journal.ReplicaRestarts:
		return sentence("restarts as a follower in term %d, with its log up to index %d", s.Term, s.Last)
	case journal.ReplicaPartitioned:
		return sentence("is partitioned: it keeps running, but only clients can reach it")
	case journal.ReplicaReconnects:
		return sentence("is reachable again: the partition has healed")
	case journal.ReplicaCatchesUp:
		return sentence("has caught up with the leader, at commit index %d", s.Commit)
	}
	return sentence("%s", draw.OneLine(e.Why))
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
	last := fmt.Sprint(s.Last)
	if term := s.LastTerms[0]; term != 0 {
		last += fmt.Sprint(" from term ", term)
	}
	return fmt.Sprintf("replica %d: %s, term %d, %s, last log index %s, commit index %d", s.ID, role, s.Term, vote, last,
		s.Commit)
}

// logEntries formats up to n final entries of a replica's Raft log as index:term pairs, such as "14:2 15:3".
//
// The output starts at the same index for the whole group, so that the logs line up. A replica that has not reached
// that index shows only its last entry.
func logEntries(s journal.ReplicaState, group []journal.ReplicaState, n int) string {
	end := s.Last
	for _, other := range group {
		end = max(end, other.Last)
	}
	var cells []string
	for index := min(s.Last, end-int64(n)+1); index <= s.Last; index++ {
		if term := s.LastTerms[s.Last-index]; term != 0 {
			cells = append(cells, fmt.Sprintf("%d:%d", index, term))
		} else if index == s.Last { // the journal did not record the term, so show only the index
			cells = append(cells, fmt.Sprint(index))
		}
	}
	return strings.Join(cells, " ")
}

// Widths, in columns, at which the replica table starts to show more detail.
const (
	mediumTableWidth = 54 // adds the vote column, and shows three log entries instead of one
	wideTableWidth   = 67 // from this width, show the word "partitioned"
	fullTableWidth   = 78 // from this width, spell out "replica"
)

// replicaTable draws the replicas of a module's workers in at most h lines. If not all workers fit, the table scrolls
// to the worker that the current journal entry belongs to.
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
	wide := w >= wideTableWidth
	nameFormat, nameWidth, entries := "w%d r%d", 5, 3
	if w >= fullTableWidth {
		nameFormat, nameWidth = "w%d replica %d", 12
	} else if w < mediumTableWidth {
		entries = 1
	}
	row := func(name, role, term, vote, commit, log string) string {
		start := draw.Fit(name, nameWidth) + " "
		if w < mediumTableWidth {
			return start + draw.Fit(role, 11) + draw.AlignRight(term, 5) + draw.AlignRight(commit, 7) + "  " + log
		}
		return start + draw.Fit(role, 13) + draw.AlignRight(term, 5) + draw.AlignRight(vote, 5) +
			draw.AlignRight(commit, 7) + "  " + draw.Pad(log, 14)
	}
	head := row("", "role", "term", "vote", "commit", "log index:term")
	if fit < len(groups) {
		head += fmt.Sprintf("  %d of %d workers", fit, len(groups))
	}
	out := []string{draw.Muted.Render(draw.Truncate("  "+head, w))}
	for _, group := range groups[first:min(first+fit, len(groups))] {
		for _, s := range group {
			name, vote, role := fmt.Sprintf(nameFormat, s.Worker, s.ID), "–", s.Role
			if s.Vote != 0 {
				vote = strconv.Itoa(s.Vote)
			}
			if s.Partitioned && !wide {
				role = "◇ " + role
			}
			line := row(name, role, fmt.Sprint(s.Term), vote, fmt.Sprint(s.Commit), logEntries(s, group, entries))
			if s.Partitioned && wide {
				line += "  partitioned"
			}
			out = append(out, draw.Truncate(styleReplica(line, s, e), w))
		}
	}
	return out
}

// styleReplica colours a replica's table row. It also marks the row if the journal entry e is about that replica.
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
