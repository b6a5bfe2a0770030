package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// workload describes copies of some records. Their keys are new, except for those in fixed.
type workload struct {
	records []*replay.Call
	fixed   []any
}

// typical returns one of Main's records for each trail through the module, c, and the records that these depend on.
func (r *reviewer) typical(c *replay.Call) []*replay.Call {
	records := lists.Filter(r.Current(), func(c *replay.Call) bool {
		return c.IsOriginal() && r.Base.Of(c).Failure == nil
	})
	chosen := append(lists.FirstOfEach(records, 1, r.Trail), c)
	for i, c := range slices.Backward(records) {
		if !slices.Contains(chosen, c) {
			continue
		}
		for _, v := range r.KeysOf(c) {
			chosen = append(chosen, r.IntroducedBy[v])
		}
		related := lists.Filter(records[:i], func(o *replay.Call) bool {
			return o.Shape() != c.Shape() && r.Conflict(r.Base.Of(o), r.Base.Of(c))
		})
		chosen = append(chosen, lists.FirstOfEach(related, 1, (*replay.Call).Shape)...)
	}
	return lists.Filter(records, func(c *replay.Call) bool { return slices.Contains(chosen, c) })
}

// copies returns the copies of a record with the numbers from ≤ n < to.
func (r *reviewer) copies(w workload, c *replay.Call, from, to int) (out []*replay.Call) {
	if slices.ContainsFunc(w.fixed, func(v any) bool { return r.Generated[v] && r.IntroducedBy[v] == c }) {
		to = min(to, 1) // all copies of the other records use the ID that the original generates
	}
	// More copies of a large record would only fill the memory before the replay exceeds its budget.
	to = min(to, from+2+2*replay.MaxWorkPerRun*replay.BytesPerWork/max(1, cost.Size(c.Args...)))
	for n := from; n < to; n++ {
		out = append(out, r.CopyOf(c, n, func(field string, v any) bool {
			if _, isLong := v.(int64); isLong && (fields.NamesTime(field) || r.IsRecordID(c, field)) {
				return true
			}
			return r.IsKey(field, v) && !slices.Contains(w.fixed, v)
		}))
	}
	return out
}
