package valueview

// WalkDiff calls the report function for each location at which two values differ. It passes the keys that lead to the
// location, and both values as text, with "" for a missing value.
//
// A nested collection that exists on only one side counts as a single difference. A top-level map or record is always
// compared entry by entry.
func WalkDiff(was, is any, report func(path []string, was, is string)) {
	walkDiff(report, was, is, nil)
}

func walkDiff(report func(path []string, was, is string), was, is any, path []string) {
	switch {
	case was != nil && is != nil && SameKind(was, is):
		for _, e := range pairs(was, is) {
			w, g := e.of[wantSide], e.of[gotSide]
			switch {
			case e.same:
			case w == nil && g.bare:
				report(named(path, g, is), "", Present)
			case g == nil && w.bare:
				report(named(path, w, was), Present, "")
			case w == nil:
				walkDiff(report, nil, g.v, named(path, g, is))
			case g == nil:
				walkDiff(report, w.v, nil, named(path, w, was))
			default:
				walkDiff(report, w.v, g.v, named(path, w, was))
			}
		}
	case was == nil && len(path) == 0 && keyed(is):
		for e := range elements(is) {
			walkDiff(report, nil, e.v, named(path, &e, is))
		}
	case is == nil && len(path) == 0 && keyed(was):
		for e := range elements(was) {
			walkDiff(report, e.v, nil, named(path, &e, was))
		}
	default:
		if a, b := formatPresent(was), formatPresent(is); a != b {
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
