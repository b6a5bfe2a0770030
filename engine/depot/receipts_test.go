package depot

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

func TestReceipts(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := storage.Open(storage.Options{})
	must(err)
	defer db.Close()
	var p *Partition
	reopen := func() {
		p, err = Open(db, 1, 0, 0, "*d")
		must(err)
	}
	turn := func(now int64, ids ...AppendID) {
		b := db.NewBatch()
		for _, id := range ids {
			p.AddReceipt(id, p.Append(b, now, "record"))
		}
		p.SaveReceipts(b, now)
		must(db.Apply(b))
	}
	expect := func(client, seq uint64, want int64, wantErr error) {
		t.Helper()
		offset, stored, err := p.Receipt(AppendID{Client: client, Seq: seq})
		if !stored {
			offset = -1
		}
		if offset != want || !errors.Is(err, wantErr) {
			t.Errorf("client %d, seq %d: offset %d, %v; want %d, %v", client, seq, offset, err, want, wantErr)
		}
	}
	expectRows := func(want int) {
		t.Helper()
		if n, err := db.Count(p.info, storage.After(p.info)); n != want || err != nil {
			t.Errorf("%d rows, want %d: %v", n, want, err)
		}
	}

	reopen()
	turn(1, AppendID{7, 1, 1}, AppendID{8, 1, 1}, AppendID{7, 3, 1})
	turn(2, AppendID{7, 4, 2})
	reopen()
	expectRows(3)
	expect(7, 3, 2, nil)
	expect(8, 1, 1, nil)
	expect(7, 2, -1, nil) // client 7 stored Seq 1, 3 and 4, but skipped Seq 2
	expect(9, 1, -1, nil)

	turn(3, AppendID{7, 5, 5})
	reopen()
	expectRows(2)
	expect(7, 3, -1, ErrExpired)
	expect(7, 5, 4, nil)

	// Client 8's receipts must expire once it has been idle for longer than receiptLife. The depot was just reopened,
	// so the idle time counts only from the first turn below.
	turn(2*receiptLife, AppendID{7, 6, 6})
	expect(8, 1, 1, nil)
	turn(3*receiptLife+1, AppendID{7, 7, 7})
	expect(8, 1, -1, nil)
	expectRows(1)
}
