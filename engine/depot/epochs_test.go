package depot

import (
	"math"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

func TestEpochs(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var p *Partition
	for _, epoch := range []uint64{FirstEpoch, 90, 90, 70, FirstEpoch} { // each start appends one record
		if p, err = Open(db, 1, 0, 0, "*d"); err != nil {
			t.Fatal(err)
		}
		b := db.NewBatch()
		p.BeginEpoch(b, epoch)
		p.Append(b, 0, "record")
		if err := db.Apply(b); err != nil {
			t.Fatal(err)
		}
		b.Close()
		p.Settle(true)
	}
	for _, c := range []struct {
		epoch          uint64
		position, want int64
	}{
		{FirstEpoch, 5, 1}, {90, 5, 3}, {70, 5, math.MaxInt64}, {80, 5, 3}, {UnknownEpoch, 5, math.MaxInt64},
		{UnknownEpoch, 6, 3},
	} {
		if got := p.ReusedFrom(c.epoch, c.position); got != c.want {
			t.Errorf("ReusedFrom(%d, %d) = %d, want %d", c.epoch, c.position, got, c.want)
		}
	}
}

// TestEpochsOfManyStarts checks that starts without appends displace no epoch, and that a reader of a lost or forgotten
// epoch resumes at the first epoch that began later.
func TestEpochsOfManyStarts(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	p, err := Open(db, 1, 0, 0, "*d")
	if err != nil {
		t.Fatal(err)
	}
	b := db.NewBatch()
	defer b.Close()
	start := func(millis int64, records int) {
		p.BeginEpoch(b, NewEpoch(millis, uint64(millis)))
		for range records {
			p.Append(b, 0, "record")
		}
	}
	check := func(millis, want int64) {
		t.Helper()
		if got := p.ReusedFrom(NewEpoch(millis, uint64(millis)), 1000); got != want {
			t.Errorf("a reader of the epoch that began at %d resumes at %d, want %d", millis, got, want)
		}
	}
	start(100, 20)
	start(300, 5)
	for i := range int64(2 * maxEpochs) {
		start(1000+i, 0)
	}
	start(5000, 5)
	check(100, 20)
	check(200, 20)
	check(1001, 25)
	check(9000, 25)
	start(400, 0) // the clock was set back
	start(6000, 1)
	check(400, 30)
	for i := range int64(maxEpochs) {
		start(7000+i, 1)
	}
	if check(100, 31); len(p.epochs) != maxEpochs {
		t.Errorf("the partition remembers %d epochs", len(p.epochs))
	}
}
