package status

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// unblockAdvice returns advice for the operator on how to unblock the given task threads by deploying a fix.
func unblockAdvice(blocked []task.Busy) string {
	others, migrations := false, false
	for _, b := range blocked {
		others, migrations = others || b.Migrating == "", migrations || b.Migrating != ""
	}
	var out []string
	if others {
		out = append(out, "If the function never returns, deploy an update that fixes or removes it. The update unblocks "+
			"the thread and keeps all acknowledged data. A record that the thread has not acknowledged may not be stored yet.")
	}
	if migrations {
		out = append(out, "If a migration function never returns, fix the function and deploy an update. Do not remove the "+
			"migration or change its ID. After the update, the migration resumes where it stopped.")
	}
	return strings.Join(out, " ")
}

// setBusy records the threads that were too busy to answer, from probes at the start and the end of a request. A thread
// that is not blocked at the end is only slow.
func (h *Health) setBusy(layout placement.Layout, first, last []task.Busy) {
	seen := map[int]bool{} // by thread
	for _, b := range slices.Concat(last, first) {
		hasAnswered := h.unanswered != nil && !h.unanswered[b.Task]
		if hasAnswered || seen[layout.ThreadOf(b.Task)] {
			continue
		}
		seen[layout.ThreadOf(b.Task)] = true
		if b.Blocked() && slices.ContainsFunc(last, func(other task.Busy) bool { return other.Task == b.Task }) {
			h.Busy = append(h.Busy, b)
		} else {
			h.advancing = append(h.advancing, b)
		}
	}
}

// BlockedThreads returns the problem of a module whose given task threads are blocked. There must be at least one.
func BlockedThreads(m *meta.Module, busy []task.Busy) Problem {
	cause := "a Go function that has not returned"
	if slices.ContainsFunc(busy, func(b task.Busy) bool { return b.Depot == "" }) {
		cause = "slow code, or by " + cause
	}
	p := Problem{
		Kind: ThreadBlocked, Remedies: []Remedy{{Text: unblockAdvice(busy), Command: updateCommand(m)}},
		Text: countAre(len(busy), "task thread") + " blocked by " + cause + ".",
	}
	for _, b := range busy {
		p.Details = append(p.Details, b.String())
		p.Nodes = append(p.Nodes, m.Now().Workers[m.Now().Layout().WorkerOfTask(b.Task)].Node)
	}
	p.Details, p.Nodes = firstFew(p.Details), slices.Compact(slices.Sorted(slices.Values(p.Nodes)))
	return p
}
