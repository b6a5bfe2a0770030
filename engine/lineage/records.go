package lineage

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Records is a set of a depot's records. It holds sorted, disjoint ranges of offsets by partition.
type Records map[int][]topology.Span

// Union returns the records that are in either set. Their ranges may be in any order.
func (r Records) Union(other Records) Records {
	out := Records{}
	for _, set := range []Records{r, other} {
		for partition := range set {
			spans := slices.Concat(r[partition], other[partition])
			slices.SortFunc(spans, func(a, b topology.Span) int { return cmp.Compare(a.From, b.From) })
			var merged []topology.Span
			for _, s := range spans {
				if last := len(merged) - 1; last >= 0 && s.From <= merged[last].To {
					merged[last].To = max(merged[last].To, s.To)
				} else if s.From < s.To {
					merged = append(merged, s)
				}
			}
			if merged != nil {
				out[partition] = merged
			}
		}
	}
	return out
}

// Without returns the records of r that are not in other.
func (r Records) Without(other Records) Records {
	out := Records{}
	for partition, spans := range r {
		for _, s := range spans {
			for _, o := range other[partition] {
				if o.From >= s.To {
					break
				}
				if o.From > s.From {
					out[partition] = append(out[partition], topology.Span{From: s.From, To: o.From})
				}
				s.From = max(s.From, o.To)
			}
			if s.From < s.To {
				out[partition] = append(out[partition], s)
			}
		}
	}
	return out
}

// Count returns the number of records.
func (r Records) Count() (n int) {
	for _, spans := range r {
		for _, s := range spans {
			n += int(s.To - s.From)
		}
	}
	return n
}
