package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Report is the result of an import. Every record that the import may have stored is listed in Stored or Unknown.
//
// The ranges hold line numbers of the input, and may span blank lines. If the input is a JSON array, they hold element
// numbers.
type Report struct {
	// Records is the number of records that were stored.
	Records int64  `json:"records"`
	Stored  Ranges `json:"stored_ranges"`
	// Unprocessed holds the records that were stored, but for which a topology did not report success.
	Unprocessed Ranges `json:"unprocessed_ranges"`
	// Unknown lists the records that may or may not have been stored.
	Unknown        Ranges `json:"unknown_ranges"`
	UnknownRecords int64  `json:"unknown_records"`
	// Unhandled counts the stored records of a type that no topology handles. HandledTypes lists the types that the
	// topologies do handle.
	Unhandled    int64    `json:"unhandled"`
	HandledTypes []string `json:"-"`
	// FailedAt is the position of the first input line or array element that failed, or 0 if none failed.
	FailedAt int64 `json:"failed_at,omitempty"`
	// ThrownAt is the position of the first record on which a statement failed, or 0. It can follow FailedAt, because
	// the other records of its batch fail with it.
	ThrownAt int64 `json:"-"`
	// FailedMap is the first record, if that is a Map on which a statement has failed.
	FailedMap *value.Map `json:"-"`
	// Complete is true if every record was stored, except those that the caller asked to skip.
	Complete bool `json:"complete"`
}

// Import appends the records of r to a depot. It stops at the first record that fails, and returns that record's error
// together with the report. The progress callback, which may be nil, receives the number of stored records.
func Import(ctx context.Context, d Depot, program *task.Program, r *Reader, progress func(int64)) (Report, error) {
	var report Report
	var failure error
	var wasStored, wasUnknown, wasUnprocessed, anyUnstored bool
	d.KeepGoing, d.Grouped, d.ignoresAcks = false, program.TakesGroups(d.Name), true
	next, firstDone := r.Next, make(chan struct{})
	endFirst := sync.OnceFunc(func() { close(firstDone) })
	defer endFirst()
	if d.ChecksFirst {
		next = checkingFirstMap(r.Next, program, d.Name, firstDone)
	}
	complete := d.Send(ctx, next, func(o *Outcome) {
		defer endFirst()
		stored, known := o.Stored()
		// addIf adds the current record's position to ranges if cond is true. If the previous record was also added,
		// the two share a range, even across blank lines.
		addIf := func(ranges *Ranges, cond bool, prevAdded *bool) {
			if cond {
				ranges.add(o.At, *prevAdded && !o.afterSkip)
			}
			*prevAdded = cond
		}
		addIf(&report.Stored, stored, &wasStored)
		addIf(&report.Unknown, !known, &wasUnknown)
		addIf(&report.Unprocessed, stored && o.Err != nil, &wasUnprocessed)
		if o.Err != nil && failure == nil {
			report.FailedAt, failure = o.At.From, fmt.Errorf("%s %d: %w", r.Format.Unit(), o.At.From, o.Err)
			if report.Records == 0 && isThrown(o.Err) {
				report.FailedMap, _ = o.Value.(*value.Map)
			}
		}
		if report.ThrownAt == 0 && isThrown(o.Err) {
			report.ThrownAt = o.At.From
		}
		if !known {
			report.UnknownRecords++
		}
		if !stored {
			anyUnstored = true
			return
		}
		if program.Drops(d.Name, o.Value) {
			if report.Unhandled++; report.HandledTypes == nil {
				report.HandledTypes = program.Unhandled(d.Name, o.Value)
			}
		}
		if report.Records++; progress != nil {
			progress(report.Records)
		}
	})
	if report.Complete = complete && !anyUnstored; failure == nil && !complete {
		failure = context.Cause(ctx)
	}
	return report, failure
}

// An UnhandledMap is the error of an import that stored nothing, because no topology would handle its first record.
type UnhandledMap struct{ Record *value.Map }

func (UnhandledMap) Error() string { return "the first record is a Map" }

// checkingFirstMap returns the records of next, with precautions if the first is a Map that may be meant as a struct.
// If no topology handles it, it becomes invalid. Otherwise, the second record waits until firstDone is closed, so that
// a failure leaves only one such Map in the depot.
func checkingFirstMap(
	next func() (Record, bool), program *task.Program, depot string, firstDone <-chan struct{},
) func() (Record, bool) {
	isFirst, waits := true, false
	return func() (Record, bool) {
		r, ok := next()
		if waits && ok {
			<-firstDone
		}
		m, isMap := r.Value.(*value.Map)
		if isFirst && isMap && program.Drops(depot, m) {
			r.Value, r.Err = nil, UnhandledMap{m}
		}
		isFirst, waits = false, isFirst && isMap && len(program.RecordTypes.Names()) > 0
		return r, ok
	}
}

// isThrown reports whether a statement failed on the record whose append returned err.
func isThrown(err error) bool {
	f, ok := errors.AsType[*task.Failure](err)
	causes := []task.Cause{task.CauseThrown, task.CausePanic, task.CauseSchema, task.CausePath}
	return ok && f.Mirror == "" && slices.Contains(causes, f.Cause)
}
