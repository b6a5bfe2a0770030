package valueview

// WalkDiff calls the report function for each location at which two values differ. It passes the keys that lead to the
// location, and both values as text, with "" for a missing value.
//
// A nested collection that exists on only one side counts as a single difference. A top-level map or record is always
// compared entry by entry.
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

// Present is the text that WalkDiff reports for an element of a set. If only one of two sets has an element, WalkDiff
// reports Present for that set and "" for the other.
const Present = "present"

// formatPresent formats a value, and returns "" for nil.
func formatPresent(v any) string {
	if v == nil {
		return ""
	}
	return Format(v)
}
