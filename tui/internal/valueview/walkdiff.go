package valueview

// WalkDiff calls report for each difference between two values. It passes the keys that lead to the difference, and the
// old and new value as text. A missing value is "".
//
// A nested collection that was added or removed is reported once, as a whole. A top-level map or record is reported
// entry by entry, even if the other value is nil.
func WalkDiff(before, after any, report func(path []string, before, after string)) {
	walkDiff(report, before, after, nil)
}

func walkDiff(report func(path []string, before, after string), before, after any, path []string) {
	switch {
	case before != nil && after != nil && SameKind(before, after):
		for _, e := range pairs(before, after) {
			w, g := e.of[wantSide], e.of[gotSide]
			switch {
			case e.same:
			case w == nil && g.bare:
				report(named(path, g, after), "", Present)
			case g == nil && w.bare:
				report(named(path, w, before), Present, "")
			case w == nil:
				walkDiff(report, nil, g.v, named(path, g, after))
			case g == nil:
				walkDiff(report, w.v, nil, named(path, w, before))
			default:
				walkDiff(report, w.v, g.v, named(path, w, before))
			}
		}
	case before == nil && len(path) == 0 && keyed(after):
		for e := range elements(after) {
			walkDiff(report, nil, e.v, named(path, &e, after))
		}
	case after == nil && len(path) == 0 && keyed(before):
		for e := range elements(before) {
			walkDiff(report, e.v, nil, named(path, &e, before))
		}
	default:
		if a, b := formatPresent(before), formatPresent(after); a != b {
			report(path, a, b)
		}
	}
}

// Present is the value that WalkDiff reports for a member of a set. For example, adding a member is reported as a
// change from "" to Present.
const Present = "present"

// formatPresent formats a value, and returns "" for nil.
func formatPresent(v any) string {
	if v == nil {
		return ""
	}
	return Format(v)
}
