package transfer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Range is a range of line or element numbers. Both ends are inclusive.
type Range struct{ From, To int64 }

// Ranges is a set of numbers, as sorted ranges that neither overlap nor touch. Its text form is "1-40,42".
type Ranges []Range

// ParseRanges parses a list of numbers and ranges, such as "1-40,42". The list may be in any order.
func ParseRanges(text string) (Ranges, error) {
	if text == "" {
		return nil, nil
	}
	var all Ranges
	for part := range strings.SplitSeq(text, ",") {
		first, last, ok := strings.Cut(strings.TrimSpace(part), "-")
		if !ok {
			last = first
		}
		from, errFrom := strconv.ParseUint(first, 10, 62)
		to, errTo := strconv.ParseUint(last, 10, 62)
		if errFrom != nil || errTo != nil || from < 1 || to < from {
			return nil, fmt.Errorf("%q is not a number from 1 or an ascending range; write, for example, 1-40,42", part)
		}
		all = append(all, Range{int64(from), int64(to)})
	}
	return Union(all), nil
}

// Union returns the numbers that are in any of the arguments.
func Union(sets ...Ranges) Ranges {
	all := slices.Concat(sets...)
	slices.SortFunc(all, func(a, b Range) int { return cmp.Compare(a.From, b.From) })
	var out Ranges
	for _, r := range all {
		out.add(r, false)
	}
	return out
}

// add appends r to the set. Ranges must be added in order of their start. Ranges that touch are merged: 1-3 and 4-6
// become 1-6. If bridge is true, a gap is filled in too: 1-3 and 8-9 become 1-9.
func (rs *Ranges) add(r Range, bridge bool) {
	if last := len(*rs) - 1; last >= 0 && (bridge || r.From <= (*rs)[last].To+1) {
		(*rs)[last].To = max((*rs)[last].To, r.To)
	} else {
		*rs = append(*rs, r)
	}
}

// Has reports whether n is in the set.
func (rs Ranges) Has(n int64) bool {
	i, _ := slices.BinarySearchFunc(rs, n, func(r Range, n int64) int { return cmp.Compare(r.To, n) })
	return i < len(rs) && rs[i].From <= n
}

// String formats the ranges, as in "1-40,42".
func (rs Ranges) String() string {
	parts := make([]string, len(rs))
	for i, r := range rs {
		if parts[i] = fmt.Sprint(r.From); r.To > r.From {
			parts[i] += fmt.Sprint("-", r.To)
		}
	}
	return strings.Join(parts, ",")
}

// MarshalText implements encoding.TextMarshaler.
func (rs Ranges) MarshalText() ([]byte, error) { return []byte(rs.String()), nil }
