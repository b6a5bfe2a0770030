package cost

// Request counts a request of a client toward the operation of Pin, if there is one. at is the position of the client's
// statement. If the request is a select, its rows are charged to that position.
func (m *Meter) Request(at string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requestAt = at
	m.charge(site{at, ""}, &tally{requests: 1})
}

// RequestAt returns the position of the latest Request, or "".
func (m *Meter) RequestAt() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.requestAt
}

// Scanned counts the records that the latest request has read from a depot, as the rows of one scan.
func (m *Meter) Scanned(depot string, records []any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := len(records)
	m.charge(site{m.requestAt, depot}, &tally{seeks: 1, rowsRead: n, rowsInSequence: n, bytesRead: Size(records...)})
}

func (m *Meter) charge(s site, t *tally) {
	if m.pinned != nil {
		m.pinned.group.add(s, t)
	}
}
