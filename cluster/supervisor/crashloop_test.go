package supervisor

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// TestReplicaCrashLoop checks, in virtual time, when a replica counts as crashing repeatedly.
func TestReplicaCrashLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stable = 30 * time.Second
		want := Want{Spec: Spec{Replica: 1}}
		s := &Supervisor{cfg: Config{LongestPause: stable}}
		w := newWorker(s, want)
		s.workers = map[Key]*worker{want.Spec.key(): w}
		elect := func() {
			want.Leader++
			s.Set([]Want{want})
		}
		crash := func(led uint64) {
			w.status = Status{State: meta.Serving, Led: led}
			w.countCrash("exit status 2")
			w.status.Reason = w.servingReason()
		}
		expect := func(when string, crashes, asLeader bool) {
			t.Helper()
			synctest.Wait()
			reason := s.Status()[want.Spec.key()].Reason
			r := meta.Replica{Worker: meta.Worker{Reason: reason}}
			if ReplicaKeepsCrashing(reason) != crashes || CrashesAsLeader(r) != asLeader {
				t.Errorf("%s: got %q, want repeated crashes: %v, as the leader: %v", when, reason, crashes, asLeader)
			}
		}

		elect()
		crash(1)
		expect("after one crash", false, false)
		crash(2)
		go w.resetCrashesWhenStable(nil)
		for range 5 {
			elect()
			time.Sleep(stable - time.Second)
			expect("while the other replicas crash", true, true)
		}
		time.Sleep(time.Second)
		expect("under a stable leader", false, false)

		crash(8)
		crash(9)
		crash(0)
		expect("after a crash as the follower of a stable leader", true, false)
	})
}
