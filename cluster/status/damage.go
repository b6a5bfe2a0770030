package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// isDamaged reports whether a replica, or the process of an unreplicated worker, has found damage in its data.
func isDamaged(r meta.Replica) bool {
	return r.Damaged || r.ID == 0 && strings.HasPrefix(r.Reason, meta.DataDamaged)
}

// DamagedCopies returns how many of a module's replicas are known to be damaged. If the module is not replicated, it
// counts the damaged workers.
func DamagedCopies(m *meta.Module) (count int) {
	if i := m.Now(); i != nil {
		for n := range i.Workers {
			for _, r := range i.Processes(n) {
				if isDamaged(r) {
					count++
				}
			}
		}
	}
	return count
}

// DamageWarning returns a warning line for health checks if a module has damaged data, and "" otherwise. If the module
// argument is "", all modules are checked.
func DamageWarning(s *meta.State, module string) string {
	count := 0
	for name, m := range s.Modules {
		if module == "" || name == module {
			count += DamagedCopies(m)
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("warning: damaged copies of module data: %d; run \"ramaworkshop status\" for the remedy\n", count)
}

// irreparableAdvice explains why the damaged replicas of worker n cannot be replaced, and what the operator should do.
// It returns the zero value if no replica is damaged or if replacement is possible.
func irreparableAdvice(n, factor int, group []meta.Replica) (advice Remedy) {
	if !slices.ContainsFunc(group, isDamaged) {
		return advice
	}
	var running, startable, undamaged, sources int
	for _, r := range group {
		if r.Joining {
			continue
		}
		isRunning := r.State == meta.Serving || r.State == meta.Starting && !isDamaged(r)
		if isRunning {
			running++
		}
		if isRunning || !isDamaged(r) {
			startable++
		}
		if !isDamaged(r) {
			if undamaged++; isRunning {
				sources++
			}
		}
	}
	switch quorum := factor/2 + 1; {
	case undamaged == 0 && running >= quorum:
		advice.Text = fmt.Sprintf("Worker %d has no undamaged copy. %s", n, meta.NoUndamagedCopy)
		advice.Discards = sinceBackup
	case undamaged == 0:
		advice.Text = fmt.Sprintf("Worker %d has no undamaged copy, and cannot run. Copy its directories before you change "+
			"them, and restore a backup.", n)
		advice.Discards = sinceBackup
	case startable < quorum:
		advice.Text = fmt.Sprintf("Worker %d has too few undamaged replicas for a quorum, so the damaged ones cannot be "+
			`replaced. Restore a backup, or continue from an undamaged replica: see "ramaworkshop rebuild --help".`, n)
		advice.Discards = missingWrites
	case running < quorum || sources == 0:
		advice.Text = fmt.Sprintf("The damaged replicas of worker %d cannot be replaced until its undamaged replicas are "+
			"running.", n)
	}
	return advice
}
