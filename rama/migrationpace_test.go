package rama_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Converting all rows takes 40 ms of virtual time. At 250 rows every 10 ms, a migration takes four times as long.
const (
	pacedRows    = 4000
	pacedRowCost = 10 * time.Microsecond
	// countedRows omits the first row, whose conversion can begin before the update returns and the count starts.
	countedRows = pacedRows - 1
)

// pacedModule stores a record pacedRows times in an object of the given kind, and pricedRows times in the PState
// $$small of another topology. Both have a migration with the given ID.
func pacedModule(kind, id string, large, small func(int) int) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		rows, schema := ops.Range(0, pacedRows).Out("*k"), MapSchema(Long, Migrated(Long, id, large))
		write := LocalTransform("$$large", Key("*k"), TermVal("*r"))
		switch kind {
		case "depot":
			setup.DeclareDepot("*large", Random, DepotMigration(id, large))
			topologies.Stream("large").Source("*in", "*r", rows, DepotAppend("*large", "*r", AppendAck))
		case "stream":
			s := topologies.Stream("large")
			s.DeclarePState("$$large", schema)
			s.Source("*in", "*r", rows, write)
		case "microbatch":
			mb := topologies.Microbatch("large")
			mb.DeclarePState("$$large", schema)
			mb.Source("*in", "%mb", Invoke("%mb").Out("*r"), rows, write)
		}
		mb := topologies.Microbatch("small")
		mb.DeclarePState("$$small", MapSchema(Long, Migrated(Long, id, small)))
		mb.Source("*in", "%mb", Invoke("%mb").Out("*r"),
			ops.Range(0, pricedRows).Out("*k"), LocalTransform("$$small", Key("*k"), TermVal("*r")))
	})
}

// pacedRun is a cluster whose migrations have just begun. It counts their calls, because asking the cluster for their
// progress would itself slow them down.
type pacedRun struct {
	*Cluster
	large, small atomic.Int64
}

// eachPacedKind runs a test in virtual time for each kind of migrated object, and then checks the converted values.
func eachPacedKind(t *testing.T, test func(*testing.T, *pacedRun)) {
	for kind, object := range map[string]string{"depot": "*large", "stream": "$$large", "microbatch": "$$large"} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				quick := settingBit(0, 0)
				r := &pacedRun{Cluster: launchWith(t, pacedModule(kind, "none", quick, quick), 1)}
				time.Sleep(time.Second) // virtual time, for the microbatches
				counting := func(calls *atomic.Int64) func(int) int {
					return func(n int) int {
						calls.Add(1)
						return settingBit(2|4, pacedRowCost)(n)
					}
				}
				update(t, r.Cluster, pacedModule(kind, "first", counting(&r.large), counting(&r.small)))
				r.large.Store(0) // the update has tried the functions on a sample
				r.small.Store(0)
				test(t, r)
				finish(t, r.Cluster)
				wantBothMigrations(t, r.Cluster, object, 1, pacedRows)
			})
		})
	}
}

func TestMigrationUsesSpareTime(t *testing.T) {
	eachPacedKind(t, func(t *testing.T, r *pacedRun) {
		time.Sleep(40 * time.Millisecond)
		if large, small := r.large.Load(), r.small.Load(); large >= countedRows || small < pricedRows-1 {
			t.Errorf("converted %d and %d rows, want the small migration to finish first", large, small)
		}
		time.Sleep(40 * time.Millisecond)
		if got := r.large.Load(); got < countedRows {
			t.Errorf("converted %d of %d rows in twice the time that the function needs", got, pacedRows)
		}
	})
}

func TestMigrationKeepsSlicesSmallUnderTraffic(t *testing.T) {
	eachPacedKind(t, func(t *testing.T, r *pacedRun) {
		var waits []time.Duration
		for r.large.Load() < countedRows {
			began := time.Now()
			_, err := r.Depot("M", "*in").PartitionInfo(t.Context(), 0)
			must(t, err)
			waits = append(waits, time.Since(began))
			time.Sleep(3 * time.Millisecond)
		}
		slices.Sort(waits)
		if got, want := waits[len(waits)/2], 250*pacedRowCost; got > want {
			t.Errorf("the median request waited %v, want at most %v for one small slice", got, want)
		}
	})
}
