package lessons

import "cmp"

// splitFrom maps a built-in lesson to the lesson that had its samples in an earlier release.
var splitFrom = map[string]string{
	"filters":            "selects",
	"hopping-loops":      "loops",
	"batches":            "aggregators",
	"own-aggregators":    "aggregators",
	"what-records-carry": "from-an-empty-file",
}

// EditsID returns the ID under which a learner's edits of the lesson's samples are stored. The parts of a lesson that
// was split share the ID of the original, so their samples must have different names.
func (l *Lesson) EditsID() string { return cmp.Or(l.splitFrom, l.ID) }
