package helpers

import (
	"math"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Has returns a path for querying the PState of a [Sets] helper. The path selects a bool: whether the set at key
// contains an element with the given ID.
func Has(key, id any) []Nav { return Path(Key(key, fieldPositions, id), View(ops.NotNil)) }

// Size returns a path that selects the number of elements in the set at key. Use it on the PState of a [Sets] helper.
func Size(key any) []Nav { return Path(Key(key, fieldPositions), View(ops.Count)) }

// Newest returns a path that selects one page of the set at key, newest element first. Use it on the PState of a [Sets]
// helper.
//
// A page is a Map: "elements" is a List of at most n elements, and "cursor" is a Long. To get the first page, pass 0 as
// the cursor. To get the next page, pass the cursor of the current one. A page with fewer than n elements is the last
// one.
func Newest(key, cursor, n any) []Nav {
	before := cursor
	if isDynamic(cursor) {
		before = IfExpr(ops.IsZero(Or(cursor, 0)), math.MaxInt64, cursor)
	} else if cursor == nil || Equal(cursor, 0) {
		before = math.MaxInt64
	}
	return pagePath(key, cursor, SortedMapRangeTo(before, RangeOptions{Max: rangeMax(n)}), ops.Reverse, ops.First)
}

// Oldest is like Newest, but selects the oldest element first. To read elements that are added later, select again with
// the cursor of the last page.
func Oldest(key, cursor, n any) []Nav {
	entries := SortedMapRangeFrom(orZero(cursor), RangeOptions{ExcludeStart: true, Max: rangeMax(n)})
	return pagePath(key, cursor, entries, ops.Identity, ops.Last)
}

// pagePath returns a path that selects one page of the set at key. The set is stored as a sorted map from position to
// element. rangeNav selects the page's range of that map, and reorder puts the selected elements in page order.
// pickCursor (ops.First or ops.Last) picks one of the selected positions as the next cursor.
//
// The path uses only functions of package ops, so that a remote cluster can evaluate the whole path.
func pagePath(key, cursor any, rangeNav Nav, reorder, pickCursor func(any) *Expr) []Nav {
	return Path(Key(key, fieldElements), rangeNav,
		Subselect(MultiPath(
			Path(Subselect(MapVals), View(reorder)),
			Path(Subselect(MapKeys), View(pickCursor), NilToVal(orZero(cursor))),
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

// rangeMax converts a page size to a value for RangeOptions.Max. A size of 0 or nil should select nothing, but Max
// treats those values as "no limit". They are therefore replaced with -1.
func rangeMax(n any) any {
	const none = -1
	switch {
	case isDynamic(n):
		return IfExpr(ops.IsPos(n), n, none)
	case n == nil || Equal(n, 0):
		return none
	}
	return n
}

// ScheduledAt returns a path to an item's due time in a [Scheduler]'s PState. The path selects nil if no pending item
// has the given ID.
//
// The path reads only one task. From a client, use PKey to choose the task.
func ScheduledAt(id any) []Nav { return Path(Stay, Key(fieldSlots, id), View(ops.First)) }

// Pending returns a path that counts the pending items in a [Scheduler]'s PState.
//
// The path reads only one task. From a client, use PKey to choose the task.
func Pending() []Nav { return Path(Stay, Key(fieldSlots), View(ops.Count)) }
