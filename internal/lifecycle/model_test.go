//go:build medium

package lifecycle

import (
	"fmt"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// names is the number of users, and of cities.
const names = 24

func name(i int) string { return fmt.Sprint("n", i) }

// An order is a payment, or a refund if cents is negative. Its ID is its index in the model.
type order struct {
	user, city, cents int
	// sent is how often the order was sent, and stored how many copies the depot is known to hold. An import sends an
	// order again.
	sent, stored int
	// rewound is set if the depot went back in time after the order was sent, and its mirror did not. The mirror may
	// then have read copies that no longer exist.
	rewound bool
}

// A model is the orders that were sent, and the lower bounds that earlier reads have established.
type model struct {
	orders []order
	// floors holds the number of orders that the last read of a key included.
	floors map[lookup]int
}

type lookup struct {
	index string
	key   int
}

// record returns an order as a client of version v sends it.
func (m *model) record(v *version, id int) any {
	o := m.orders[id]
	typeName := "main.Paid"
	if o.cents < 0 {
		typeName = "main.Refunded"
	}
	place := v.Place.record("main.Place", map[string]any{"city": name(o.city), "size": int64(2)})
	return v.Order.record(typeName, map[string]any{
		"id": int64(id), "user": name(o.user), "place": place, "cents": int64(max(o.cents, -o.cents)),
	})
}

func (s shape) record(typeName string, byRole map[string]any) *value.Record {
	var keys []string
	var values []any
	for _, f := range s.Fields {
		v := byRole[f.Role]
		switch {
		case f.Role == "extra":
			v = ""
		case f.Holds == "string":
			v = fmt.Sprint(v)
		case f.Holds == "float64":
			v = float64(v.(int64))
		}
		keys, values = append(keys, f.Key()), append(values, v)
	}
	return value.NewRecord(value.RecordTypeOf(typeName, keys...), values...)
}

// identify returns the ID of a stored record, and an error if the record does not say what was sent.
func (m *model) identify(stored any) (int, error) {
	get := func(v any, role string) any {
		r, _ := v.(*value.Record)
		for _, key := range keysOf(role) {
			if r != nil && r.Get(key) != nil {
				return r.Get(key)
			}
		}
		return nil
	}
	id, ok := get(stored, "id").(int64)
	if !ok || id < 0 || int(id) >= len(m.orders) {
		return 0, fmt.Errorf("the depot has the record %v, which was never sent", stored)
	}
	cents, _ := strconv.ParseFloat(fmt.Sprint(get(stored, "cents")), 64) // no order has the amount 0
	if stored.(*value.Record).TypeName() == "Refunded" {
		cents = -cents
	}
	o := m.orders[id]
	if int(cents) != o.cents || get(stored, "user") != name(o.user) || get(get(stored, "place"), "city") != name(o.city) {
		return 0, fmt.Errorf("the depot has %v for an order of %d by %s in %s", stored, o.cents, name(o.user), name(o.city))
	}
	return int(id), nil
}

// perOrder separates the two parts of a result. Each order adds perOrder times its amount, plus 1.
const perOrder = 1000

// result returns what the query of an index must return for a key, if the depot has the given copies of each order.
func (m *model) result(x index, key int, copies func(id int) int) (result int) {
	for id, o := range m.orders {
		n, keyOf := copies(id), o.user
		if x.PerOrder() {
			n = min(n, 1)
		}
		if x.Kind == "places" {
			keyOf = o.city
		}
		switch {
		case keyOf != key:
		case x.Kind == "items":
			result += n
		default:
			result += n * (perOrder*o.cents + 1)
		}
	}
	return result
}

// ordersIn returns the number of orders that a result includes.
func ordersIn(result int) int { return (result%perOrder + perOrder) % perOrder }

// observe checks a result that was read while orders may have been in flight.
func (m *model) observe(x index, key, result int) error {
	least := m.floors[lookup{x.Name(), key}]
	if !x.Microbatch && x.Generation == 0 { // an acknowledgement includes the stream's writes
		least = max(least, ordersIn(m.result(x, key, func(id int) int { return m.orders[id].stored })))
	}
	most := ordersIn(m.result(x, key, func(id int) int { return m.orders[id].sent }))
	got := ordersIn(result)
	if got < least || got > most {
		return fmt.Errorf("$$%s has %d orders for %s, want %d to %d", x.Name(), got, name(key), least, most)
	}
	m.floors[lookup{x.Name(), key}] = got
	return nil
}

// A mark holds order.stored for each order, at the time of a backup or a copy.
type mark []int

func (m *model) mark() (out mark) {
	for _, o := range m.orders {
		out = append(out, o.stored)
	}
	return out
}

// returnTo forgets the acknowledgements after a mark. alone is set if the mirror's module does not go back too.
func (m *model) returnTo(at mark, alone bool) {
	for id := range m.orders {
		o := &m.orders[id]
		o.stored, o.rewound = 0, o.rewound || alone
		if id < len(at) {
			o.stored = at[id]
		}
	}
	clear(m.floors)
}
