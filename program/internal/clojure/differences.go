package clojure

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// This file lists the navigators and aggregators that an export flags in addition to the DSL reference's differences.
// Where Rama's documentation is silent, it follows Specter, the library from which Rama's paths derive.

const (
	noteTies     = "Rama may order ties, lists and values of mixed types differently."
	noteRowOrder = "The result depends on the order of the rows, which Rama does not specify in a batch."
	noteNoRows   = "For no rows, the result may not be nil in Rama."
	noteNilInput = "If the result is nil, the workshop stores false, but Rama may store nil and start over."
	noteAddsKey  = "Rama may create a missing value even if nothing inside it changes. Unlike keypath, must creates none."
	noteNotASet  = "If the value is not a set, Rama may treat it differently."

	noteNewPosition = "Rama may visit NONE at a new position. Only termval is portable here."
)

var aggregatorDifferences = map[string]string{
	"aggs.Avg":   "Rama may return a Long or a ratio instead of a Double. " + noteNoRows,
	"aggs.First": "The workshop skips nil, but Rama may not. " + noteRowOrder,
	"aggs.Merge": "Of records, Rama may make a record instead of a map. " + noteNoRows,
	"aggs.Last":  noteRowOrder, "aggs.VecAgg": noteRowOrder,
	"aggs.MapAgg": "If a key repeats, its last row wins. " + noteRowOrder,
	"aggs.And":    noteNilInput, "aggs.Or": noteNilInput,
	"aggs.MultiSet": noteNoRows, "aggs.SetRemove": noteAddsKey, "aggs.Remove": noteAddsKey,
	"aggs.TopMonotonic": noteTies,
}

// nilDefaults are the navigators that an export puts before others. Of nil, AFTER-ELEM makes a Clojure list, in which
// keypath and get find no index, and subset visits nil.
var nilDefaults = map[string]string{
	"AfterElem": "NilToList", "BeforeElem": "NilToList", "BeforeIndex": "NilToList", "Beginning": "NilToList",
	"End": "NilToList", "Subset": "NilToSet", "SubsetOf": "NilToSet",
}

// inserters are the navigators that visit a position for new elements.
const inserters = "AfterElem BeforeElem BeforeIndex NoneElem Beginning End"

// pathDifferences returns the ways in which Rama may run a navigator differently at c.
func pathDifferences(n path.Nav, c cursor, endsPath bool) (notes []string) {
	is := func(names string) bool { return slices.Contains(strings.Fields(names), n.Name) }
	note := func(applies bool, text string) {
		if applies {
			notes = append(notes, text)
		}
	}
	writes := !c.selecting && !c.reading
	isRange := path.DefOf(n.Name).Has(path.Range)
	isOrdered := c.at.isOnly(isList) || c.at.has(sorted) && c.at != c.unsorted
	isAnnotated := c.at.has(isMap|isSet) && !c.at.has(sorted)
	iterates := is("All MapVals MapKeys") && c.selecting && !isAnnotated
	renames := is("All MapKeys") && writes && c.at.has(isMap) // of two equal keys, the last one wins
	note(!isOrdered && (iterates || renames || is("First Last Filtered")), noteOrder)
	note(!isOrdered && isRange, noteUnsorted)

	alwaysVisits := is(`Key Stay MultiPath AfterElem BeforeElem BeforeIndex NoneElem NilToVal NilToList NilToSet NoneToVal
		Term TermVal None`)
	ifAbsent := is("Pred") && n.Fn.Name == "ops.IsNil"
	note(writes && c.missing > 0 && !alwaysVisits && !ifAbsent, noteAddsKey)
	note(writes && is("Subselect"), "Rama may write back the selected values even if they are unchanged.")
	note(is("None") && c.missing > 1, noteAddsKey)
	note(writes && is("View Transformed"), "Rama may store the viewed value even if the rest of the path changes nothing.")
	note(writes && c.at.has(isRecord) && is("MapVals MapKey Submap SubmapOf"), "Rama may not keep the record's type.")
	mayNotBeSet := c.at.has(isMap|isList) || strings.HasPrefix(c.previous, "Submap")
	note(is("SetElem NoneElem Subset SubsetOf") && mayNotBeSet, noteNotASet)

	isNew := slices.Contains(strings.Fields(inserters), c.previous)
	note(isNew && !is("TermVal NoneToVal"), noteNewPosition)
	note(is(inserters) && (!writes || endsPath), noteNewPosition)
	note(writes && is("IndexNav"), "The workshop clamps a new index to the list. Rama may throw instead.")
	note(is("PredLt PredLe PredGt PredGe") && !c.at.isOnly(isNumber), "Rama compares only numbers here.")
	note(is("Term") && len(c.collected) > 0, "Rama's term may not pass the collected values to its function.")

	constant, _ := n.Range.Max.(dataflow.Const)
	limit, _ := constant.V.(int64)
	note(n.Range.Max != nil && limit <= 0, "Rama may treat a limit of nil, zero or less differently.")
	return notes
}
