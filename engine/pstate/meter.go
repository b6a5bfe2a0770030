package pstate

// Meter is notified of each row that a path looks up, scans, changes or deletes, whether or not the row is cached. One
// row may cause several notifications. A deleted range counts as one row.
type Meter interface {
	Read(key string, v any, exists bool)
	Write(key string, v any, exists bool)
}

// Measure sets the partition's Meter. It must be called before the partition is used.
func (p *Partition) Measure(m Meter) { rowsOf(p).meter = m }

// unmetered suspends cost counting until the returned function is called. Use it around reads whose only purpose is to
// report a change to the Observe hook.
func (p *Partition) unmetered() (resume func()) {
	r := rowsOf(p)
	m := r.meter
	r.meter = nil
	return func() { r.meter = m }
}

// previous returns the element of s that a write is about to replace, so that the change can be reported to the Observe
// hook. The read does not count as a cost.
func (p *Partition) previous(s interface {
	Get(k any) (any, bool, error)
}, k any) (any, bool, error) {
	defer p.unmetered()()
	return s.Get(k)
}
