package pstate

// Meter is notified of each row that a path looks up, scans, changes or deletes, whether or not the row is cached. One
// row may cause several notifications. A deleted range counts as one row.
type Meter interface {
	// Read reports a lookup. Scan reports the start of a scan, and Next each of its rows.
	Read(key string, v any, exists bool)
	Scan()
	Next(key string, v any)
	Write(key string, v any, exists bool)
}

// Measure sets the partition's Meter. It must be called before the partition is used.
func (p *Partition) Measure(m Meter) { rowsOf(p).meter = m }

// unmetered stops counting costs until resume is called. Use it for reads that only the journal needs, such as fetching
// the old value before a write.
func (p *Partition) unmetered() (resume func()) {
	r := rowsOf(p)
	m := r.meter
	r.meter = nil
	return func() { r.meter = m }
}

// previous reads the old value at key k before a write replaces it. Only the journal needs that value, so the read is
// left out of cost measurements.
func (p *Partition) previous(s interface {
	Get(k any) (any, bool, error)
}, k any) (any, bool, error) {
	defer p.unmetered()()
	return s.Get(k)
}

// RowsAdded returns the change in the number of rows that a write is about to cause. It may be called only from
// Meter.Write, with that call's arguments. The stored sizes of collections are not counted.
func (p *Partition) RowsAdded(key string, exists bool) (n int) {
	if key[0] != inRows {
		return 0
	}
	defer p.unmetered()()
	r := rowsOf(p)
	switch _, existed, err := r.get([]byte(key), Pending); {
	case err != nil || existed && exists:
		return 0
	case exists:
		return 1
	case existed:
		return -1
	}
	// The key may be the prefix of a deleted collection. A read error only makes the count too low.
	_ = r.scan(key, key+"\xff", false, Pending, func(string, any) (bool, error) {
		n--
		return true, nil
	})
	return n
}
