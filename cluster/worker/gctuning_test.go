package worker

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const mb = 1 << 20

func TestGCPercent(t *testing.T) {
	for _, c := range []struct {
		live, scanned uint64
		want          int
	}{
		{0, 0, 400}, {8, 8, 400}, {20, 1, 200}, {48, 48, 100}, {100, 50, 100}, {4096, 2048, 100},
		{100, 5, 50}, {300, 10, 25}, {4096, 10, 25},
	} {
		if got := (heap{live: c.live * mb, scanned: c.scanned * mb}).gcPercent(); got != c.want {
			t.Errorf("%d MB of live data, %d MB with pointers: GOGC %d, want %d", c.live, c.scanned, got, c.want)
		}
	}
}

// TestMemoryLimitDoesNotThrash checks that the memory limit always leaves headroom above the live data. The limit must
// still equal the budget when the live data fits easily.
func TestMemoryLimitDoesNotThrash(t *testing.T) {
	const budget = 352 * mb
	for live := uint64(0); live < 4096*mb; live += 7 * mb {
		for _, scanned := range []uint64{0, live / 2, live} {
			h := heap{live: live, scanned: scanned, overhead: 20 * mb}
			limit := h.memoryLimit(budget)
			if limit < budget || live <= budget/2 && limit != budget || limit > max(budget, 2*live) {
				t.Fatalf("%+v: limit %d with a budget of %d", h, limit, budget)
			}
			if limit*97/100 < live+h.overhead+max(minHeadroom, scanned/2)*99/100 {
				t.Fatalf("%+v: limit %d leaves too little room", h, limit)
			}
		}
	}
}

var garbage []byte

// TestCollectorWithLiveDataAboveBudget checks that the garbage collector does not thrash when the live data is twice
// the memory budget. A fixed memory limit would trigger a collection after almost every allocation.
func TestCollectorWithLiveDataAboveBudget(t *testing.T) {
	suite.OnlyLong(t)
	const inChild = "RAMAWORKSHOP_TEST_COLLECTOR"
	// Run in a child process, because the GC settings affect the whole process.
	if os.Getenv(inChild) == "" {
		cmd := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), inChild+"=1", "GOGC=", "GOMEMLIMIT=")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	KeepHeadroom(MinBudget)
	if limit := debug.SetMemoryLimit(-1); limit > MinBudget.Bytes() {
		t.Fatalf("the limit of a small heap is %d", limit)
	}
	live := make([][]*int, 256)
	for i := range live {
		live[i] = make([]*int, mb/8)
	}
	suite.Eventually(t, "the limit follows the live data", func() bool {
		runtime.GC()
		return debug.SetMemoryLimit(-1) > 384*mb
	})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range 1024 {
		garbage = make([]byte, mb)
	}
	runtime.ReadMemStats(&after)
	if n := after.NumGC - before.NumGC; n > 32 {
		t.Errorf("%d collections for 1 GB of garbage", n)
	}
	runtime.KeepAlive(live)
}
