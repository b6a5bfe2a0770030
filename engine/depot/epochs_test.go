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
