package status

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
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

// BlockedIn returns the threads that a worker's metrics show as blocked for longer than a status request would wait.
func BlockedIn(w telemetry.Worker) (blocked []task.Busy) {
	for _, t := range w.Threads {
		if t.Late && t.Doing != nil && t.For >= Answers {
			blocked = append(blocked, *t.Doing)
		}
	}
	return blocked
}
