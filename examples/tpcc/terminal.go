package tpcc

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// Terminal generates the transactions of one client. The same scale and terminal ID always give the same transactions.
type Terminal struct {
	scale                   Scale
	r                       random
	id, sequence, warehouse int64
}

// Terminal creates the transaction generator for the client with the given ID. Number the clients from 0, and never use
// an ID twice with the same database.
func (s Scale) Terminal(id int64) *Terminal {
	return &Terminal{scale: s, r: random{rand.New(rand.NewPCG(2, uint64(id)))}, id: id, warehouse: id%s.Warehouses + 1}
}

// Next returns a transaction of the standard mix: 45% NewOrder, 43% Payment, and 4% each of OrderStatus, Delivery and
// StockLevel.
func (t *Terminal) Next() any {
	t.sequence++
	w, d, now := t.warehouse, t.district(t.warehouse), loadTime+t.sequence
	switch n := t.r.IntN(100); {
	case n < 45:
		return NewOrder{t.id, t.sequence, now, w, d, t.customerID(), t.lines()}
	case n < 88:
		home := d
		if other := t.remote(15); other != w {
			home = t.district(other)
		}
		id, name := t.customer()
		return Payment{t.id, t.sequence, now, w, d, home, id, name, t.r.between(100, 500_000)}
	case n < 92:
		id, name := t.customer()
		return OrderStatus{w, d, id, name}
	case n < 96:
		return Delivery{t.id, t.sequence, now, w, t.r.between(1, 10)}
	}
	return StockLevel{w, w*districtsStride + t.id/t.scale.Warehouses%districts + 1, t.r.between(10, 20)}
}

func (t *Terminal) district(w int64) int64 { return w*districtsStride + t.r.between(1, districts) }

// remote picks a warehouse. For example, remote(1) returns the terminal's own warehouse 99% of the time, and a random
// other warehouse 1% of the time.
func (t *Terminal) remote(percent int) int64 {
	if n := t.scale.Warehouses; n > 1 && t.r.IntN(100) < percent {
		return (t.warehouse+t.r.Int64N(n-1))%n + 1
	}
	return t.warehouse
}

func (t *Terminal) customerID() int64 { return t.r.skewed(1023, 259, 1, t.scale.Customers) }

func (t *Terminal) customer() (id int64, name string) {
	if t.r.IntN(100) < 60 {
		return 0, lastName(t.r.skewed(255, 223, 0, min(t.scale.Customers, 1000)-1))
	}
	return t.customerID(), ""
}

// lines generates the lines of an order, sorted by supplier and item. Sorting prevents deadlocks in a database with row
// locks, because all transactions lock their rows in the same sequence.
func (t *Terminal) lines() []Line {
	lines := make([]Line, t.r.between(5, 15))
	for i := range lines {
		lines[i] = Line{0, t.r.skewed(8191, 7911, 1, t.scale.Items), t.remote(1), t.r.between(1, 10)}
	}
	slices.SortFunc(lines, func(a, b Line) int {
		return cmp.Or(cmp.Compare(a.Supplier, b.Supplier), cmp.Compare(a.Item, b.Item))
	})
	for i := range lines {
		lines[i].Number = int64(i + 1)
	}
	if t.r.IntN(100) == 0 {
		lines[len(lines)-1].Item = t.scale.Items + 1
	}
	return lines
}
