package transfer

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Report is the result of an import. Its Ranges fields hold line numbers, and may span blank lines. If the input is an
// array, they hold element numbers instead. Any record outside the Stored and Unknown ranges was not stored by this
// import.
type Report struct {
	// Records is the number of records in Stored.
	Records int64  `json:"records"`
	Stored  Ranges `json:"stored_ranges"`
	// Unprocessed is the part of Stored for which a topology did not report success.
	Unprocessed Ranges `json:"unprocessed_ranges"`
	// The Unknown ranges hold the records that may or may not be in the depot.
	Unknown        Ranges `json:"unknown_ranges"`
	UnknownRecords int64  `json:"unknown_records"`
	// Unhandled counts the stored records whose type no topology handles. HandledTypes lists the types that the
	// topologies do handle.
	Unhandled    int64    `json:"unhandled"`
	HandledTypes []string `json:"-"`
	// FailedAt is the first line or element that failed, or 0.
	FailedAt int64 `json:"failed_at,omitempty"`
	// Complete is true if every record was stored, except those that the caller asked to skip.
	Complete bool `json:"complete"`
}

// Import appends the records of r to a depot. It stops at the first record that fails, and returns that record's error
// together with the report. The progress callback, which may be nil, receives the number of stored records.
func Import(ctx context.Context, d Depot, program *task.Program, r *Reader, progress func(int64)) (Report, error) {
	var report Report
	var failure error
	var wasStored, wasUnknown, wasUnprocessed, missing bool
	d.KeepGoing = false
	complete := d.Send(ctx, r.Next, func(o *Outcome) {
		stored, known := o.Stored()
		// note() adds the current record to a set of ranges if its second argument is true. The third argument tracks
		// whether the previous record was added. If both records were added, they form one range, including any blank
		// lines between them.
		note := func(in *Ranges, is bool, was *bool) {
			if is {
				in.add(o.At, *was && !o.afterSkip)
			}
			*was = is
		}
		note(&report.Stored, stored, &wasStored)
		note(&report.Unknown, !known, &wasUnknown)
		note(&report.Unprocessed, stored && o.Err != nil, &wasUnprocessed)
		if o.Err != nil && failure == nil {
			report.FailedAt, failure = o.At.From, fmt.Errorf("%s %d: %w", r.Format.Unit(), o.At.From, o.Err)
		}
		if !known {
			report.UnknownRecords++
		}
		if !stored {
			missing = true
			return
		}
		if types := program.Unhandled(d.Name, o.Value); types != nil {
			report.Unhandled, report.HandledTypes = report.Unhandled+1, types
		}
		if report.Records++; progress != nil {
			progress(report.Records)
		}
	})
	if report.Complete = complete && !missing; failure == nil && !complete {
		failure = context.Cause(ctx)
	}
	return report, failure
}
