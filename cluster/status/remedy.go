package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Remedy returns a sentence with the command that makes a module serve again. It returns "" if the module needs no
// command, or if only the return of a node or a backup can help.
func Remedy(m *meta.Module) string {
	i := m.Now()
	if i == nil || i.Leaving || m.State == meta.Launching {
		return ""
	}
	if i.Rebuildable() {
		return fmt.Sprintf(`If the missing replicas cannot return with their data, run "ramaworkshop rebuild %s".`, m.Name)
	}
	if m.Next() != nil || slices.ContainsFunc(i.Workers, func(w meta.Worker) bool { return w.State == meta.Lost }) {
		return ""
	}
	const update = `, fix the module and run "ramaworkshop deploy --action update" with its source. The data is kept.`
	for n, w := range i.Workers {
		switch {
		case isServing(w):
		case slices.ContainsFunc(i.Processes(n), func(r meta.Replica) bool { return r.State == meta.Down && !isDamaged(r) }):
			return "If the module's code keeps a worker from starting" + update
		case w.State == meta.Starting && !leaderless(i, n):
			return "If a worker does not finish starting" + update
		}
	}
	return ""
}

// failsToLaunch reports whether the replicas of a worker have their data, but exit because they cannot launch the
// module. For example, the constructor of a task global may panic on each new leader.
func failsToLaunch(i *meta.Instance, worker int) bool {
	return !i.LostQuorum(worker) && slices.ContainsFunc(i.Processes(worker), func(r meta.Replica) bool {
		return r.State == meta.Down && (r.CannotRun || strings.HasPrefix(r.Reason, "launch ")) // older nodes send only text
	})
}
