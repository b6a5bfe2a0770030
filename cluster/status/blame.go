package status

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Blame is the presumed reason why a record or microbatch failed. It determines whether the UI suggests skipping the
// record. Skipping a record that is not at fault loses data and fixes nothing.
type Blame string

// The kinds of Blame.
const (
	// BlameRecord means that the record itself makes the topology fail.
	BlameRecord Blame = "record"
	// BlameWorker means that a worker was lost or does not answer. The record is processed when the worker is back.
	BlameWorker Blame = "worker"
	// BlameBatch means that another record of the same streaming batch failed.
	BlameBatch Blame = "batch"
	// BlameUnknown means that the failure, such as a timeout, does not show whether the record is at fault.
	BlameUnknown Blame = "unknown"
)

// blame classifies a failure. h.Missing and h.Busy must already be set.
func (h *Health) blame(f *task.Failure) Blame {
	switch {
	case f == nil:
		return BlameUnknown
	case f.Cause == task.CauseDied:
		return BlameWorker
	case f.Cause == task.CauseBatch:
		return BlameBatch
	case f.Cause != task.CauseTimeout && (f.Cause != "" || f.At != ""):
		return BlameRecord
	case len(h.absentWorkers()) > 0:
		return BlameWorker
	}
	return BlameUnknown
}

// absentWorkers returns the workers in h.Missing, without the blocked ones. A blocked worker is running, but cannot
// respond because the module's own code is blocking one of its threads.
func (h *Health) absentWorkers() []Missing {
	return slices.DeleteFunc(slices.Clone(h.Missing), func(m Missing) bool { return h.blocked[m.Worker] })
}

// Awaited returns a phrase that completes "waiting for", to describe the records that failed with BlameWorker. The
// phrase names the missing workers, such as "worker 1 on node2". If no worker is missing, it is "a retry after a worker
// was lost".
func (h *Health) Awaited() string {
	var all []string
	for _, m := range h.absentWorkers() {
		all = append(all, Named(m.Worker, m.Node))
	}
	if len(all) == 0 {
		return "a retry after a worker was lost"
	}
	return joinFirstFew(all)
}

// Skippable reports whether the UI may offer to skip the record.
func (f Failing) Skippable() bool {
	return f.Blame != BlameWorker && (f.Blame != BlameBatch || f.GivenUp)
}

// Waiting splits failing records into those that are only waiting for a worker, and all others.
func Waiting(all []Failing) (waiting, failing []Failing) {
	for _, f := range all {
		if f.Blame == BlameWorker {
			waiting = append(waiting, f)
		} else {
			failing = append(failing, f)
		}
	}
	return waiting, failing
}
