package clustertest_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// awaitComparison asks the leader of worker 0 to compare the data of the worker's replicas. It retries until a
// comparison includes all three replicas, and returns the result of that comparison.
func awaitComparison(t *testing.T, c *clustertest.Cluster) (result client.Checked) {
	t.Helper()
	suite.Eventually(t, "all replicas are compared", func() bool {
		result = awaitLeader(t, c, 0).Check(t.Context(), client.Check{Compare: true})
		return len(result.Compared) == 3
	})
	return result
}

// diverge restarts a replica with an extra row that the other replicas lack. The row's key sorts after all other keys.
func diverge(t *testing.T, r *clustertest.Replica) {
	t.Helper()
	must(t, r.Kill())
	db, err := storage.Open(storage.Options{Dir: r.Config.Worker.Dir})
	must(t, err)
	b := db.NewBatch()
	b.Set(storage.GroupKey("zzz"), []byte{byte(r.ID)})
	must(t, errors.Join(db.Apply(b), db.Close(), r.Start(t.Context())))
}

func expectDiverged(t *testing.T, r *clustertest.Replica) {
	t.Helper()
	suite.Eventually(t, "the replica stops", func() bool { return r.Err() != nil })
	if err := r.Err(); !errors.Is(err, replica.ErrDiverged) {
		t.Errorf("it stopped with %v", err)
	}
	must(t, r.Kill())
	_, err := os.Stat(filepath.Join(r.Config.Worker.Dir, meta.DivergedFile))
	must(t, err)
	if err := r.Start(t.Context()); !errors.Is(err, replica.ErrDamaged) || !strings.Contains(err.Error(), "diverged") {
		t.Errorf("starting it again: %v", err)
	}
}

func TestComparisonFindsDivergedReplica(t *testing.T) {
	c := startLedger(t)
	// Replicas compare their data in 16 MB parts. In the long suite, store enough for several parts.
	for range suite.Size(1, 3) {
		must(t, appendRecord(t.Context(), c, "*routed", strings.Repeat("x", suite.Size(10, 12<<20))))
	}
	l := startLoad(t, c)
	for range 3 {
		if l.awaitProgress(t); awaitComparison(t, c).Diverged != nil {
			t.Fatal("equal replicas differ under load")
		}
	}
	r := c.Replicas("Ledger", 0)[2]
	diverge(t, r)
	if got := awaitComparison(t, c); !slices.Equal(got.Diverged, []uint64{r.ID}) || got.Undecided {
		t.Errorf("the comparison returned %+v", got)
	}
	expectDiverged(t, r)
	l.awaitProgress(t)
}

func TestComparisonWithoutMajorityStopsNobody(t *testing.T) {
	c := startLedger(t)
	for _, r := range c.Replicas("Ledger", 0)[1:] {
		diverge(t, r)
	}
	for range 2 {
		if got := awaitComparison(t, c); got.Diverged != nil || !got.Undecided {
			t.Errorf("the comparison returned %+v", got)
		}
	}
}

func TestDivergedLeaderIsFoundInBackground(t *testing.T) {
	c := startLedger(t)
	replicas := c.Replicas("Ledger", 0)
	for _, r := range replicas {
		must(t, r.Kill())
	}
	// Make replicas[0], the preferred leader, check often whether the replicas hold the same data. The others keep the
	// default interval, which is too long for them to start a check during this test.
	r := replicas[0]
	r.Config.CheckEvery, r.Config.Rebalance = 10*time.Millisecond, 30*time.Millisecond
	diverge(t, r)
	for _, other := range replicas[1:] {
		other.Config.Rebalance = 30 * time.Millisecond
		must(t, other.Start(t.Context()))
	}
	expectDiverged(t, r)
	startLoad(t, c).awaitProgress(t)
}

// TestDamagedLeaderHandsOverAndKeepsVoting damages the files of the leader while one follower is down. The other
// follower can take over only if the damaged replica still votes.
func TestDamagedLeaderHandsOverAndKeepsVoting(t *testing.T) {
	c := startLedger(t)
	replicas := c.Replicas("Ledger", 0)
	var health atomic.Pointer[meta.Health]
	r := replicas[0]
	r.Config.CheckEvery, r.Config.Health = 10*time.Millisecond, func(h meta.Health) { health.Store(&h) }
	replicas[1].Config.Rebalance = 30 * time.Millisecond
	for _, r := range replicas {
		must(t, r.Kill())
	}
	must(t, errors.Join(r.Start(t.Context()), replicas[1].Start(t.Context())))
	suite.Eventually(t, "the preferred replica leads", func() bool { return awaitLeader(t, c, 0) == r })
	// The conductors would mark the damaged replica as leaving. Without them, it remains the preferred one.
	replicas[1].KeepLeadership()

	tables, _ := filepath.Glob(filepath.Join(r.Config.Worker.Dir, "*.sst"))
	for _, name := range tables {
		if f, err := os.OpenFile(name, os.O_WRONLY, 0); err == nil { // a compaction may have deleted the file
			_, err = f.WriteAt([]byte("damage"), 10)
			must(t, errors.Join(err, f.Close()))
		}
	}
	suite.Eventually(t, "the damage is reported", func() bool { return health.Load() != nil })
	if h := health.Load(); !h.Damaged || !strings.Contains(h.Reason, ".sst") {
		t.Errorf("the replica reported %+v", h)
	}
	awaitSuccessor(t, c, r)
	startLoad(t, c).awaitProgress(t)
	must(t, r.Err())
}
