package tpcc

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
)

// Scale is the size of the database. Customers is the number of customers in each district. A district starts with one
// order per customer.
type Scale struct{ Warehouses, Items, Customers int64 }

// Full returns the database size that the TPC-C specification requires for the given number of warehouses.
func Full(warehouses int64) Scale { return Scale{warehouses, 100_000, 3000} }

const districts = 10 // the number of districts per warehouse

// Row is a row of one of the Tables. A missing column is null.
type Row = map[string]any

type random struct{ *rand.Rand }

func (r random) between(low, high int64) int64 { return low + r.Int64N(high-low+1) }

// skewed returns a non-uniform random number from low to high. It is the NURand function of the TPC-C specification.
func (r random) skewed(a, c, low, high int64) int64 {
	return ((r.between(0, a)|r.between(low, high))+c)%(high-low+1) + low
}

func (r random) text(shortest, longest int64) string {
	const alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	b := make([]byte, r.between(shortest, longest))
	var bits uint64
	for i := range b {
		if i%10 == 0 {
			bits = r.Uint64()
		}
		b[i], bits = alphabet[bits%62], bits/62
	}
	return string(b)
}

func (r random) brand() string {
	s := r.text(26, 50)
	if at := r.IntN(len(s) - 7); r.IntN(10) == 0 {
		return s[:at] + "ORIGINAL" + s[at+8:]
	}
	return s
}

func (r random) address(row Row) Row {
	row["street1"], row["street2"], row["city"] = r.text(10, 20), r.text(10, 20), r.text(10, 20)
	row["state"], row["zip"] = r.text(2, 2), fmt.Sprintf("%04d11111", r.IntN(10_000))
	return row
}

func lastName(n int64) string {
	s := [...]string{"BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING"}
	return s[n/100] + s[n/10%10] + s[n%10]
}

// Population generates the initial rows, which are the same on every call. The rows fill the Tables and two indexes:
// byName (customers by last name) and lastOrders (each customer's latest order).
func (s Scale) Population() iter.Seq[Rows] {
	return func(yield func(Rows) bool) {
		p := &populator{Scale: s, random: random{rand.New(rand.NewPCG(1, 1))}, yield: yield}
		for i := range s.Items {
			p.put("items", 0, i+1, Row{
				"image": p.between(1, 10_000), "name": p.text(14, 24), "price": p.between(100, 10_000), "data": p.brand(),
			})
		}
		for p.warehouse = 1; p.warehouse <= s.Warehouses && !p.stopped; p.warehouse++ {
			p.fillWarehouse(p.warehouse)
		}
		p.flush()
	}
}

// populator collects generated rows into batches. All rows of a batch belong to the same table, and to the same
// warehouse or district (see Rows.Owner).
type populator struct {
	Scale
	random
	warehouse int64
	pending   Rows
	yield     func(Rows) bool
	stopped   bool
}

func batchRows(table string) int {
	if table == "orderLines" {
		return 50 // orders, with ten lines on average
	}
	return 500
}

func (p *populator) put(table string, owner int64, id, row any) {
	if p.pending.Table != table || p.pending.Owner != owner || len(p.pending.Rows) == batchRows(table) {
		p.flush()
		p.pending = Rows{table, p.warehouse, owner, map[any]any{}}
	}
	p.pending.Rows[id] = row
}

func (p *populator) flush() { p.stopped = p.stopped || len(p.pending.Rows) > 0 && !p.yield(p.pending) }

const loadTime = int64(1_700_000_000_000)

func (p *populator) fillWarehouse(w int64) {
	ytd := 1000 * p.Customers
	p.put("warehouses", w, int64(0),
		p.address(Row{"name": p.text(6, 10), "tax": p.between(0, 2000), "ytd": districts * ytd}))
	dist := func() string { return p.text(24, 24) }
	for i := range p.Items {
		p.put("stock", w, i+1, Row{
			"quantity": p.between(10, 100), "ytd": 0, "orders": 0, "remotes": 0, "data": p.brand(),
			"dist1": dist(), "dist2": dist(), "dist3": dist(), "dist4": dist(), "dist5": dist(),
			"dist6": dist(), "dist7": dist(), "dist8": dist(), "dist9": dist(), "dist10": dist(),
		})
	}
	for d := w*districtsStride + 1; d <= w*districtsStride+districts; d++ {
		p.put("districts", w, d,
			p.address(Row{"name": p.text(6, 10), "tax": p.between(0, 2000), "ytd": ytd, "nextOrder": p.Customers + 1}))
		p.fillCustomers(d)
		p.fillOrders(w, d)
	}
}

func (p *populator) fillCustomers(d int64) {
	first, byName := make([]string, p.Customers+1), make([][]int64, min(p.Customers, 1000))
	for c := int64(1); c <= p.Customers; c++ {
		name, credit := c-1, "GC"
		if c > 1000 {
			name = p.skewed(255, 157, 0, 999)
		}
		if p.IntN(10) == 0 {
			credit = "BC"
		}
		first[c], byName[name] = p.text(8, 16), append(byName[name], c)
		p.put("customers", d, c, p.address(Row{
			"first": first[c], "middle": "OE", "last": lastName(name), "phone": fmt.Sprintf("%016d", p.Int64N(1e16)),
			"since": loadTime, "credit": credit, "creditLimit": 5_000_000, "discount": p.between(0, 5000),
			"balance": -1000, "ytd": 1000, "payments": 1, "deliveries": 0, "data": p.text(300, 500),
		}))
	}
	for name, ids := range byName {
		slices.SortFunc(ids, func(a, b int64) int { return cmp.Compare(first[a], first[b]) })
		p.put("byName", d, lastName(int64(name)), ids)
	}
	for c := int64(1); c <= p.Customers; c++ {
		p.put("history", d, c, Row{"customer": c, "district": d, "time": loadTime, "amount": 1000, "data": p.text(12, 24)})
	}
}

func (p *populator) fillOrders(w, d int64) {
	delivered := p.Customers * 7 / 10
	lines, orderOf := make([]int64, p.Customers+1), make([]int64, p.Customers)
	for i, c := range p.Perm(int(p.Customers)) {
		o := int64(i + 1)
		lines[o], orderOf[c] = p.between(5, 15), o
		row := Row{"customer": c + 1, "time": loadTime, "lines": lines[o], "allLocal": 1}
		if o <= delivered {
			row["carrier"] = p.between(1, 10)
		}
		p.put("orders", d, o, row)
	}
	for c, o := range orderOf {
		p.put("lastOrders", d, int64(c+1), o)
	}
	for o := delivered + 1; o <= p.Customers; o++ {
		p.put("newOrders", d, o, true)
	}
	for o := int64(1); o <= p.Customers; o++ {
		rows := make([]any, lines[o])
		for n := range rows {
			row := Row{"item": p.between(1, p.Items), "supplier": w, "quantity": 5, "amount": 0, "dist": p.text(24, 24)}
			if o <= delivered {
				row["delivered"] = loadTime
			} else {
				row["amount"] = p.between(1, 999_999)
			}
			rows[n] = row
		}
		p.put("orderLines", d, o, rows)
	}
}
