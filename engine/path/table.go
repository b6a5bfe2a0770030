package path

func init() {
	const filter = finds | few | Filters
	table := []Def{
		// Name, Clojure, Java, Form, Move, traits, locate, build
		{"Key", "keypath", "key", args(1, many), ToKeys, finds | few, atArgs, buildKey},
		{"Must", "must", "must", args(1, many), ToKeys, filter, atArgs, buildMust},
		{"Nth", "nthpath", "nth", args(1, many), ToIndexes, finds | few, atArgs, buildNthOf},
		{"First", "FIRST", "first", noArgs, ToElements, finds | few, atEnd(false), buildEnd(false)},
		{"Last", "LAST", "last", noArgs, ToElements, finds | few, atEnd(true), buildEnd(true)},
		{"All", "ALL", "all", noArgs, ToElements, finds, atEachElement, buildAll},
		{"SetElem", "set-elem", "setElem", oneArg, ToElements, finds | few, atMember, ofSet(buildSetElem)},
		{"AfterElem", "AFTER-ELEM", "afterElem", noArgs, ToElements, 0, atInput, ofList(buildAfterElem)},
		{"BeforeElem", "BEFORE-ELEM", "beforeElem", noArgs, ToElements, 0, atInput, ofList(buildBeforeElem)},
		{"BeforeIndex", "before-index", "beforeIndex", oneArg, ToElements, 0, atInput, ofList(buildBeforeIndex)},
		{"NoneElem", "NONE-ELEM", "voidSetElem", noArgs, ToElements, 0, atInput, ofSet(buildNoneElem)},
		{"MapVals", "MAP-VALS", "mapVals", noArgs, ToMapValues, finds, atEachValue, ofMap(buildMapVals)},
		{"MapKeys", "MAP-KEYS", "mapKeys", noArgs, ToMapKeys, finds, atKey, ofMap(buildMapKeys)},
		{"MapKey", "map-key", "mapKey", oneArg, ToMapKeys, finds | few, atKey, buildMapKey},

		{"Submap", "submap", "subMap", args(0, many), ToPart, 0, atSameKeys, ofMap(buildSubmap)},
		{"SubmapOf", "submap", "subMap", oneArg, ToPart, 0, atSameKeys, ofMap(buildSubmapOf)},
		{"Subset", "subset", "subset", args(0, many), ToPart, 0, atSameKeys, ofSet(buildSubset)},
		{"SubsetOf", "subset", "subset", oneArg, ToPart, 0, atSameKeys, ofSet(buildSubsetOf)},
		{"Beginning", "BEGINNING", "beginning", noArgs, ToPart, 0, atSameKeys, ofList(buildEdge(false))},
		{"End", "END", "end", noArgs, ToPart, 0, atSameKeys, ofList(buildEdge(true))},
		{"SRange", "srange", "sublist", args(2, 2), ToPart, 0, atSublist, ofList(buildSRange)},
		{"SRangeDynamic", "srange-dynamic", "sublistDynamic", Form{Fn: true, maxArgs: 2}, ToPart, 0, fromInput,
			ofList(buildSRangeIndirect)},
		{"Filtered", "filterer", "filteredList", onePath, ToPart, 0, atInput, buildFiltered},
		sortedRange("Map", rangeBoth, "sorted-map-range", "sortedMapRange"),
		sortedRange("Map", rangeFrom, "sorted-map-range-from", "sortedMapRangeFrom"),
		sortedRange("Map", rangeTo, "sorted-map-range-to", "sortedMapRangeTo"),
		sortedRange("Map", rangeFromStart, "sorted-map-range-from-start", "sortedMapRangeFromStart"),
		sortedRange("Map", rangeToEnd, "sorted-map-range-to-end", ""),
		sortedRange("Set", rangeBoth, "sorted-set-range", "sortedSetRange"),
		sortedRange("Set", rangeFrom, "sorted-set-range-from", "sortedSetRangeFrom"),
		sortedRange("Set", rangeTo, "sorted-set-range-to", "sortedSetRangeTo"),
		sortedRange("Set", rangeFromStart, "sorted-set-range-from-start", ""),
		sortedRange("Set", rangeToEnd, "sorted-set-range-to-end", ""),

		{"Stay", "STAY", "stay", noArgs, Stays, finds | few, atInput, buildStay},
		{"Pred", "pred", "filterPred", function, Stays, filter, atInput, buildPred},
		{"PredEq", "pred=", "filterEqual", oneArg, Stays, filter, atInput, buildPredEq},
		{"PredLt", "pred<", "filterLessThan", oneArg, Stays, filter, atInput, buildOrder("PredLt", lt)},
		{"PredLe", "pred<=", "filterLessThanOrEqual", oneArg, Stays, filter, atInput, buildOrder("PredLe", le)},
		{"PredGt", "pred>", "filterGreaterThan", oneArg, Stays, filter, atInput, buildOrder("PredGt", gt)},
		{"PredGe", "pred>=", "filterGreaterThanOrEqual", oneArg, Stays, filter, atInput, buildOrder("PredGe", ge)},
		{"Selected", "selected?", "filterSelected", onePath, Stays, few | Filters, atInput, buildSelected(true)},
		{"NotSelected", "not-selected?", "filterNotSelected", onePath, Stays, few | Filters, atInput, buildSelected(false)},
		{"NilToVal", "nil->val", "nullToVal", oneArg, Stays, few | Defaults, atDefault, nilUnless(buildNilToVal)},
		{"NilToList", "NIL->VECTOR", "nullToList", noArgs, Stays, few | Defaults, atDefault, nilUnless(buildNilToList)},
		{"NilToSet", "NIL->SET", "nullToSet", noArgs, Stays, few | Defaults, atDefault, nilUnless(buildNilToSet)},
		{"NoneToVal", "NONE->val", "", oneArg, Stays, 0, atInput, buildNoneToVal},
		{"Val", "VAL", "", noArgs, Stays, few | Collects, atInput, buildVal},
		{"PutVal", "putval", "putCollected", oneArg, Stays, few | Collects, atInput, buildPutVal},
		{"Collect", "collect", "collect", onePath, Stays, few | Collects, atInput, buildCollect},
		{"CollectOne", "collect-one", "collectOne", onePath, Stays, few | Collects, atInput, buildCollectOne},
		{"Dispense", "DISPENSE", "dispenseCollected", noArgs, Stays, few, atInput, buildDispense},

		{"Stop", "STOP", "stop", noArgs, Delegates, few, atInput, buildStop},
		{"MultiPath", "multi-path", "multiPath", anyPaths, Delegates, few | Forks, atInput, buildMultiPath},
		{"IfPath", "if-path", "ifPath", anyPaths, Delegates, few | Forks, atInput, buildIfPath},
		{"CondPath", "cond-path", "", anyPaths, Delegates, few | Forks, atInput, buildCondPath},
		{"WithFreshCollected", "with-fresh-collected", "", onePath, Delegates, few, atInput, buildFreshCollected},
		{"ContinueThenStay", "continue-then-stay", "", onePath, Delegates, Forks, atInput, buildBoth(false)},
		{"StayThenContinue", "", "", onePath, Delegates, Forks, atInput, buildBoth(true)},
		{"RecursivePath", "recursive-path", "", onePath, Delegates, Forks | NeedsCode, atInput, buildRecursive},
		{"Self", "", "", noArgs, Delegates, NeedsCode, atInput, buildSelf},

		{"View", "view", "view", function, Computes, few, fromInput, buildView},
		{"Transformed", "multi-transformed", "transformed", onePath, Computes, 0, fromInput, buildTransformed},
		{"ContinuousSubseqs", "continuous-subseqs", "", function, Computes, 0, fromInput, ofList(buildContinuousSubseqs)},
		{"CustomNav", "", "", function, Computes, NeedsCode, fromInput, buildCustom},
		{"IndexNav", "index-nav", "index", oneArg, Other, 0, atKey, ofList(buildIndexNav)},
		{"IndexedVals", "INDEXED-VALS", "indexedVals", args(0, 1), Other, 0, atEachIndex, ofList(buildIndexedVals)},
		{"Subselect", "subselect", "subselect", onePath, Other, 0, atInput, buildSubselect},
		{"Walker", "", "", function, Other, 0, atInput, buildWalker},

		{"Term", "term", "term", function, Writes, 0, atInput, buildTerm},
		{"TermVal", "termval", "termVal", oneArg, Writes, 0, atInput, buildTermVal},
		{"None", "NONE>", "termVoid", noArgs, Writes, 0, atInput, buildNone},
	}
	for i, d := range table {
		byInitial[d.Name[0]] = append(byInitial[d.Name[0]], &table[i])
	}
}

// sortedRange defines a range of a collection whose kind is "Map" or "Set".
func sortedRange(kind string, form rangeForm, clojure, java string) Def {
	b := ofMap(buildRange(form, false))
	if kind == "Set" {
		b = ofSet(buildRange(form, true))
	}
	bounds := map[rangeForm]int{rangeBoth: 2, rangeFrom: 1, rangeTo: 1}[form]
	return Def{"Sorted" + kind + "Range" + string(form), clojure, java, args(bounds, bounds), ToPart, Range, atSameKeys, b}
}
