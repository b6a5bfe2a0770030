package status

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// A Remedy is something that an operator can do about a problem.
type Remedy struct {
	Text string `json:"text"`
	// Command holds the words of the command that applies the remedy, if there is one.
	Command []string `json:"command,omitempty"`
	// Discards names the data that the remedy discards. It is "" for a harmless remedy.
	Discards string `json:"discards,omitempty"`
}

const (
	sinceBackup   = "the writes since the backup that you restore"
	missingWrites = "the writes that the remaining copy lacks"
)

// String returns the remedy's text, followed by what it discards.
func (r Remedy) String() string {
	if r.Discards == "" {
		return r.Text
	}
	return r.Text + " This discards " + r.Discards + "."
}

func command(args ...string) []string { return append([]string{"ramaworkshop"}, args...) }

func updateCommand(m *meta.Module) []string {
	if m.Now().Binary != nil {
		return command("deploy", "--action", "update", "--native", "--source", "PATH")
	}
	return command("deploy", "--action", "update", "--source", "PATH")
}

// harmlessFirst drops empty and repeated remedies, and moves those that discard data to the end.
func harmlessFirst(all []Remedy) []Remedy {
	harmless, discarding, seen := []Remedy{}, []Remedy{}, map[string]bool{"": true}
	for _, r := range all {
		switch {
		case seen[r.Text]:
		case r.Discards == "":
			harmless = append(harmless, r)
		default:
			discarding = append(discarding, r)
		}
		seen[r.Text] = true
	}
	return append(harmless, discarding...)
}

// Recovery returns the remedy that makes a module serve again. It returns the zero value if the module needs no
// command, or if only the return of a node or a backup can help.
func Recovery(m *meta.Module) Remedy {
	i := m.Now()
	if i == nil || i.Leaving || m.State == meta.Launching {
		return Remedy{}
	}
	if p := outdated(m); p != nil && p.Kind == WorkerUnavailable {
		return p.Remedies[0]
	}
	if i.Rebuildable() {
		const format = `If the missing replicas cannot return with their data, run "ramaworkshop rebuild %s".`
		return Remedy{Text: fmt.Sprintf(format, m.Name), Discards: missingWrites}
	}
	if m.Next() != nil || slices.ContainsFunc(i.Workers, func(w meta.Worker) bool { return w.State == meta.Lost }) {
		return Remedy{}
	}
	const update = `, fix the module and run "ramaworkshop deploy --action update" with its source. The data is kept.`
	for n, w := range i.Workers {
		switch {
		case isServing(w):
		case slices.ContainsFunc(i.Processes(n), func(r meta.Replica) bool { return r.State == meta.Down && !isDamaged(r) }):
			return Remedy{Text: "If the module's code keeps a worker from starting" + update}
		case w.State == meta.Starting && !leaderless(i, n):
			return Remedy{Text: "If a worker does not finish starting" + update}
		}
	}
	return Remedy{}
}

// failsToLaunch reports whether the replicas of a worker have their data, but exit because they cannot launch the
// module. For example, the constructor of a task global may panic on each new leader.
func failsToLaunch(i *meta.Instance, worker int) bool {
	if i.Binary.OtherProtocol() {
		return true
	}
	return !i.LostQuorum(worker) && slices.ContainsFunc(i.Processes(worker), func(r meta.Replica) bool {
		return r.State == meta.Down && r.CannotRun
	})
}

// HasRemedy reports whether one of the problems has a remedy with the given text.
func HasRemedy(problems []Problem, text string) bool {
	return slices.ContainsFunc(problems, func(p Problem) bool {
		return slices.ContainsFunc(p.Remedies, func(r Remedy) bool { return r.Text == text })
	})
}
