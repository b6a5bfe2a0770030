package helpers

import (
	"math"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Has returns a path for reading the PState of a [Sets] helper. The path selects whether the set at the given key has
// an element with the given ID.
func Has(key, id any) []Nav { return Path(Key(key, fieldPositions, id), View(ops.NotNil)) }

// Size returns a path for reading the PState of a [Sets] helper. The path selects the number of elements in the set at
// the given key.
func Size(key any) []Nav { return Path(Key(key, fieldPositions), View(ops.Count)) }

// Newest returns a path for reading the PState of a [Sets] helper. The path selects one page of the set at the given
// key, newest element first.
//
// A page is a Map: "elements" is a List of at most n elements, and "cursor" is a Long. Pass 0 as the cursor for the
// first page, and a page's cursor for the page that follows it. A page with fewer than n elements is the last one.
func Newest(key, cursor, n any) []Nav {
	before := cursor
	if isDynamic(cursor) {
		before = IfExpr(ops.IsZero(Or(cursor, 0)), math.MaxInt64, cursor)
	} else if cursor == nil || Equal(cursor, 0) {
		before = math.MaxInt64
	}
	return page(key, cursor, SortedMapRangeTo(before, RangeOptions{Max: atMost(n)}), ops.Reverse, ops.First)
}

// Oldest is like Newest, but selects the oldest element first. To read elements that are added later, select again with
// the cursor of the last page.
func Oldest(key, cursor, n any) []Nav {
	entries := SortedMapRangeFrom(orZero(cursor), RangeOptions{ExcludeStart: true, Max: atMost(n)})
	return page(key, cursor, entries, ops.Identity, ops.Last)
}

// page returns the path that selects one page of the set at the given key. The entries navigator selects the page's
// range. The order function sorts its elements, and the end function picks the next cursor from their positions. The
// path uses only functions of package ops, so that a remote cluster can evaluate all of it.
func page(key, cursor any, entries Nav, order, end func(any) *Expr) []Nav {
	return Path(Key(key, fieldElements), entries,
		Subselect(MultiPath(
			Path(Subselect(MapVals), View(order)),
			Path(Subselect(MapKeys), View(end), NilToVal(orZero(cursor))),
		)),
		Transformed(PutVal(L{"elements", "cursor"}), Term(ops.ZipMap)),
	)
}

// isDynamic reports whether v may be a dataflow variable or expression, whose value is known only at run time.
func isDynamic(v any) bool {
	switch v.(type) {
	case string, *Expr:
		return true
	}
	return false
}

func orZero(cursor any) any {
	switch {
	case isDynamic(cursor):
		return Or(cursor, 0)
	case cursor == nil:
		return 0
	}
	return cursor
}

// atMost converts a page size to a value for RangeOptions.Max. The size cannot be used directly, because a Max of 0 or
// nil would select the whole set.
func atMost(n any) any {
	const none = -1
	switch {
	case isDynamic(n):
		return IfExpr(ops.IsPos(n), n, none)
	case n == nil || Equal(n, 0):
		return none
	}
	return n
}

// ScheduledAt is a path into the PState of a Scheduler. It selects the time of the pending item with the given ID, or
// nil. A client chooses the task with PKey.
func ScheduledAt(id any) []Nav { return Path(Stay, Key(fieldSlots, id), View(ops.First)) }

// Pending is a path into the PState of a Scheduler. It selects the number of pending items on one task. A client
// chooses the task with PKey.
func Pending() []Nav { return Path(Stay, Key(fieldSlots), View(ops.Count)) }
