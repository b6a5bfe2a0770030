package task

// A pace limits how many records a source reads from its depot for one event. It keeps a slow topology from reading a
// thousand records in each turn, only to process ten of them.
type pace struct{ records int64 }

// limit returns how many records to read, which is never more than most.
func (p *pace) limit(th *Thread, most int64) int64 {
	if th.env.EndsTurn == nil {
		return most
	}
	return min(most, p.records+1)
}

// update notes how many offsets an event has passed, and whether it stopped before the last record that it had read.
func (p *pace) update(offsets int64, stopped bool) {
	if n := 2 * offsets; stopped || n > p.records {
		p.records = n
	}
}
