package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// CopyOf returns the nth copy of a call, in which the arguments that fresh selects have new values.
func (r *Runner) CopyOf(c *Call, n int, fresh func(field string, v any) bool) *Call {
	out := c.Rewritten(func(field string, v any) any {
		if n == 0 || r.Generated[v] || !fresh(field, v) {
			return v
		}
		switch v := v.(type) {
		case string:
			suffix := fmt.Sprint("-", n+1) // on each word, because a word may be a key
			return strings.ReplaceAll(v, " ", suffix+" ") + suffix
		case int64:
			if v > sched.SimStart/10_000 || fields.NamesTime(field) {
				return v + int64(n)
			}
			return v + 10_000*int64(n)
		}
		id := v.(uuid.UUID)
		id[14], id[15] = id[14]^byte(n>>8), id[15]^byte(n)
		r.Inputs[id] = true
		return id
	})
	out.Copy = n
	return out
}

// Twin returns the same request with a new record ID.
func (r *Runner) Twin(c *Call) *Call {
	return r.CopyOf(c, 2, func(field string, _ any) bool { return r.IsRecordID(c, field) })
}

// IsRecordID reports whether a field holds the ID of the call's record.
func (r *Runner) IsRecordID(c *Call, field string) bool {
	return field != "" && field == r.IDFields[c.Shape()]
}

// Repeated returns the trace followed by a copy with new record IDs, so that each record also meets existing data.
// In the copy, the first record of each shape has a twin, which defeats a module that remembers only the last ID.
// Of a long trace, only the first call of each trail is copied.
func (r *Runner) Repeated() []*Call {
	out, first := slices.Clone(r.Trace), lists.FirstOfEach(r.Trace, 1, (*Call).Shape)
	calls := lists.Filter(r.Current(), func(c *Call) bool { return !c.IsSetup() })
	if len(lists.Filter(calls, (*Call).IsAppend)) > r.Budget(maxRepeated) {
		calls = lists.FirstOfEach(calls, 1, r.Trail)
	}
	for _, c := range calls {
		again := r.CopyOf(c, 1, func(field string, v any) bool { return r.RecordIDs[v] && r.IsKey(field, v) })
		again.Millis += r.End() - r.Trace[0].Millis + 2
		out = append(out, again)
		if slices.Contains(first, c) && r.IDFields[c.Shape()] != "" && r.Streams(c) {
			out = append(out, r.Twin(c).AtTime(again.Millis+1))
		}
	}
	return out
}
