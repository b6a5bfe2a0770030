//go:build exercise

package main

import (
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

var secondWrite = regexp.MustCompile(`after write 2\b`)

// Grade links its findings to the fault, because the panes open at a finding's entry, and the entry of the election
// shows all three answers.
func Grade(t *grade.T) {
	faults, err := t.RequestedFaults(grade.History{Seed: 1}, Main)
	t.NoError("Main runs", err)
	elections := t.Elections()
	var e *grade.Election
	t.Check("a leader is partitioned, and another is elected", func(k *grade.C) {
		for i := range elections {
			if elections[i].Partitioned {
				e = &elections[i]
				return
			}
		}
		if len(elections) == 0 {
			k.Fail("no-replicas", "The run has no election. The module must be launched with a ReplicationFactor of 3.")
			return
		}
		for _, f := range faults {
			if strings.HasPrefix(f, "partition leader") && !strings.Contains(f, "after write") {
				k.Fail("no-position", "The fault %q has no position, so the seed decides when it occurs, and in this run it "+
					"caused no election. Add the position, in the form \"partition leader after write N\".", f)
				return
			}
		}
		if last := elections[len(elections)-1]; last.Term > elections[0].Term {
			k.FailAt("", last.FaultEvent, "other-fault", "A new leader was elected, but the previous leader was not partitioned at "+
				"that moment. This exercise needs the fault \"partition leader\", which keeps the old leader running.")
			return
		}
		k.Fail("no-partition", "The module has replicas, but no leader was elected while the previous leader was "+
			"partitioned. Use three replicas, and pass NewCluster an option of the form "+
			"Faults(\"partition leader after write N\").")
	})
	if e == nil {
		return
	}
	asked := e.Replicas == 3 && secondWrite.MatchString(e.Fault)
	t.Check("a leader is partitioned, and another is elected", func(k *grade.C) {
		if e.Replicas != 3 {
			k.Fail("other-factor", "The module has %d replicas; expected 3.", e.Replicas)
		} else if !asked {
			k.FailAt("", e.FaultEvent, "other-moment", "The fault before the election was %q. The exercise asks for a partition "+
				"at the position \"after write 2\".", e.Fault)
		}
	})
	if !asked {
		return
	}
	// ask checks one of the learner's answers. The exercise does not ask which replica wins the election, because the
	// learner's run and the grader's run may have different winners.
	ask := func(check, variable string, answer, want int, code, why string) bool {
		t.Check(check, func(k *grade.C) {
			if answer == -1 {
				k.FailAt("", e.FaultEvent, "unanswered", "Step from the fault to the entry where a replica wins the "+
					"election, and set %s.", variable)
			} else if answer != want {
				k.FailAt("", e.FaultEvent, code, "%s is not %d. %s", variable, answer, why)
			}
		})
		return answer == want
	}
	if ask("you found the new term", "NewTerm", NewTerm, e.Term, "other-term",
		"Step from the fault to the next election, and read the term of its winner.") &&
		ask("you counted the leaders", "Leaders", Leaders, e.Leaders, "other-count",
			"Step to the entry where the new leader wins, and read the role of every replica.") {
		ask("you counted the uncommitted entries", "Uncommitted", Uncommitted, e.Uncommitted, "other-entries",
			"Step to the entry where the new leader wins, and compare the partitioned replica's last entry with its "+
				"commit index.")
	}
}
