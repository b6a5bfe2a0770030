package task

import (
	"fmt"
)

// These constants limit how many bytes a microbatch reads per depot partition and per event. At least one record is
// always read, even if it exceeds a limit.
const (
	maxPartitionBytes = 16 << 20
	maxEventBytes     = 1 << 20
)

// maxEventRecords is the maximum number of depot records that a microbatch reads in one event.
const maxEventRecords = 1_000

// MostChanged is the maximum number of PState rows that a microbatch can change on one task. The limit exists because
// changed rows stay in memory until the commit. Tests lower it.
var MostChanged = 2_000_000

func (m *microbatch) fits() error {
	n := 0
	for _, ref := range m.wrote {
		n += m.t.pstates[ref].Waiting()
	}
	if n <= MostChanged {
		return nil
	}
	return fmt.Errorf("the microbatch changed more than %d PState rows on task %d, which is too many to hold in memory "+
		"until the commit: lower the depot option depot.microbatch.max.records, or change fewer rows per "+
		"record", MostChanged, m.t.ID)
}
