package status

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Blame is the presumed reason why a record or microbatch failed. The UI uses it to decide whether to suggest skipping
// the record. If the cause lies elsewhere, such as a lost worker, skipping would only lose data.
type Blame string

// The kinds of Blame.
const (
	// BlameRecord means that the record itself makes the topology fail.
	BlameRecord Blame = "record"
	// BlameWorker means that a worker was lost or does not answer. The record is processed when the worker is back.
	BlameWorker Blame = "worker"
	// BlameMirror means that a mirrored module is unavailable, or that its data cannot be read.
	BlameMirror Blame = "mirror"
	// BlameBatch means that another record of the same streaming batch failed.
	BlameBatch Blame = "batch"
	// BlameUnknown means that the record may or may not be at fault, for example after a timeout.
	BlameUnknown Blame = "unknown"
)

// waits reports whether the failure is known to be no fault of the topology or its records.
func (b Blame) waits() bool { return b == BlameWorker || b == BlameMirror }

// blame decides what is probably at fault for a failure, such as the record itself or a lost worker. h.Missing and
// h.Busy must already be set.
func (h *Health) blame(f *task.Failure) Blame {
	switch {
	case f == nil:
		return BlameUnknown
	case f.Mirror != "":
		return BlameMirror
	case f.Cause == task.CauseDied:
		return BlameWorker
	case f.Cause == task.CauseBatch:
		return BlameBatch
	case task.BlamesInput(f), f.Cause == task.CauseUnread:
		return BlameRecord
	case len(h.absentWorkers()) > 0:
		return BlameWorker
	}
	return BlameUnknown
}

// absentWorkers returns the workers in h.Missing that are not blocked. A blocked worker is still running, but is stuck
// in the module's code.
func (h *Health) absentWorkers() []Missing {
	return slices.DeleteFunc(slices.Clone(h.Missing), func(m Missing) bool { return h.blocked[m.Worker] })
}

// Skippable reports whether the UI may offer to skip the record. It never does unless the record is known to be at
// fault.
func (f Failing) Skippable() bool { return f.persists() && f.Blame == BlameRecord }

// maxBatchFailures is how often a record can fail with its batch before that is a problem. It takes about a minute.
const maxBatchFailures = 10

// persists reports whether a record needs an operator, because a retry has not helped or will not happen.
func (f Failing) persists() bool {
	return f.GivenUp || f.batchFailures >= maxBatchFailures || isLasting(f.failure, f.Attempts-f.batchFailures)
}

// isLasting reports whether a record or a microbatch is unlikely to succeed by itself, given its failed attempts and
// its latest failure. One failed attempt is normal, for example when a worker restarts. There are two exceptions. An
// attempt to reach an unavailable mirrored module can take 30 seconds or more. And a retry that cannot read its record
// does not count as an attempt.
func isLasting(latest *task.Failure, attempts int) bool {
	if attempts > 1 || latest == nil {
		return attempts > 1
	}
	mirrorIsUnavailable := latest.Mirror != "" && (latest.Cause == "" || latest.Cause == task.CauseTimeout)
	return mirrorIsUnavailable || latest.Cause == task.CauseUnread
}

// Waiting splits failing records into those that are only waiting for a worker or a mirrored module, and all others.
func Waiting(all []Failing) (waiting, failing []Failing) {
	for _, f := range all {
		if f.Blame.waits() {
			waiting = append(waiting, f)
		} else {
			failing = append(failing, f)
		}
	}
	return waiting, failing
}

// assignBlame sets the Blame (probable cause) of each failure in h.
func (h *Health) assignBlame(in *meta.Instance) {
	h.blocked = map[int]bool{}
	for _, b := range slices.Concat(h.Busy, h.advancing) {
		h.blocked[in.Layout().WorkerOfTask(b.Task)] = true
	}
	for i := range h.Failing {
		f := &h.Failing[i]
		f.Blame, f.Mirror = h.blame(f.failure), mirrorOf(f.failure)
	}
	for i := range h.Microbatches {
		if b := &h.Microbatches[i]; b.Failed > 0 {
			b.Blame, b.Mirror = h.blame(b.failure), mirrorOf(b.failure)
		}
	}
}

func mirrorOf(f *task.Failure) string {
	if f == nil {
		return ""
	}
	return f.Mirror
}
