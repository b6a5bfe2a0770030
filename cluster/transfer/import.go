package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"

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
	next := r.Next
	if d.ChecksFirst {
		next = refusingMap(r.Next, program, d.Name)
	}
	complete := d.Send(ctx, next, func(o *Outcome) {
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

// refusingMap returns the records of next, but makes the first one invalid if it is a Map that no topology handles.
func refusingMap(next func() (Record, bool), program *task.Program, depot string) func() (Record, bool) {
	isFirst := true
	return func() (Record, bool) {
		r, ok := next()
		if m, isMap := r.Value.(*value.Map); isFirst && isMap && program.Drops(depot, m) {
			r.Value, r.Err = nil, UnhandledMap{m}
		}
		isFirst = false
		return r, ok
	}
}

// isThrown reports whether a statement failed on the record whose append returned err.
func isThrown(err error) bool {
	f, ok := errors.AsType[*task.Failure](err)
	causes := []task.Cause{task.CauseThrown, task.CausePanic, task.CauseSchema, task.CausePath}
	return ok && f.Mirror == "" && slices.Contains(causes, f.Cause)
}
