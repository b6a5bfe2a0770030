package differs

// Rule is one difference from Rama.
type Rule struct {
	format string
	// Remedy describes the form that works on both. Lesson is the ID of the lesson that teaches it.
	Remedy, Lesson string
}

// The rules. The exported ones have their own treatment in the Clojure view or in the cost report.
var (
	skippedByContinue = &Rule{
		"Continue ends the iteration here, so it skips the statement at %s. Rama would run that statement too, " +
			"according to one user's report.",
		`Make Continue the last statement that runs: If(c, Continue(x)).Else(...). To continue several times after a ` +
			`partitioner, write ops.Explode(L{x, y}).Out("*next"), Continue("*next").`,
		"loops",
	}
	parameterAfterHop = &Rule{
		"The PState parameter %s is used after a hop. In Rama, such a parameter is one task's partition, and must not " +
			"be used on another task.",
		"Hop before calling the operation, or move its statements into the topology, with a Loop in place of recursion.",
		"hopping-loops",
	}
	ListKeyRange = &Rule{
		"%s depends on the order of keys that are lists. Rama sorts keys by their serialized bytes, so not always " +
			"by element.",
		"Use nested subindexed maps, or string keys of fixed width.",
		"range-queries",
	}
	AppendBeforeCommit = &Rule{
		"Rama does not commit the write to %s before this DepotAppend. A consumer can see the record first, and the " +
			"record remains if the event fails.",
		"Put a partitioner between the write and the append. DirectPartition(ops.CurrentTaskID()) stays on the task.",
		"further",
	}
	PlainParent = &Rule{
		"%s has subindexed collections inside a map or list that is not subindexed. Rama stores that outer collection " +
			"as one row, and loads all of its entries for each access. The costs measured here do not include that.",
		"Add Subindexed() to the outer collection, unless it stays small.",
		"subindexing",
	}
	strayBranch = &Rule{
		"%s is not merged with the other branches. Rama rejects a batch or query unless its branches merge into one " +
			"before any aggregators.",
		"Merge the branches with Unify, or remove this one.",
		"ways-out",
	}
	CountAsLong = &Rule{
		"The result of ops.Count is stored in %s as a Long. Clojure's count returns an Integer, which Rama's Long " +
			"schema rejects.",
		"Convert the count with ops.ToLong.",
		"moving-to-rama",
	}
	manyGroupKeys = &Rule{
		"This GroupBy has %d keys, but Rama allows at most 6.",
		`Combine keys in a list, as in Let(L{"*a", "*b"}).Out("*key"), and group by that.`,
		"joins",
	}
	branchingNewVal = &Rule{
		"This template has NewVal and several keys or maps at one level. Rama's reference notes forbid that; its manual " +
			"shows the error only for variable keys.",
		"Put the aggregators in a list, L{...}, or read the new values with LocalSelect.",
		"moving-to-rama",
	}
	nonNumericExtreme = &Rule{
		"%s is applied to values that are not numbers. Rama documents it only for numbers.",
		"Use an aggs.Combiner that compares the values.",
		"moving-to-rama",
	}
	clearedMap = &Rule{
		"%s is a map. In Rama, LocalClear is only for a PState whose schema is a single value, such as Long or Object.",
		"Delete the entries with LocalTransform and the path MapVals, None.",
		"moving-to-rama",
	}
	literalInHashBy = &Rule{
		"The HashBy of %s has a function literal. Rama needs a key or a named top-level function.",
		"Declare the function at package level, and pass its name.",
		"moving-to-rama",
	}
	wholeMapProxy = &Rule{
		"This proxy watches a whole top-level map, which Rama's manual forbids. According to one user's report, the " +
			"call hangs for about 100 seconds and then fails.",
		"Watch one key, or a range of keys with SortedMapRange.",
		"proxies",
	}
	yieldOnMirror = &Rule{
		"This select has AllowYield, but %s is a mirror. Rama would throw an exception when it runs, according to one " +
			"user's report.",
		"Remove AllowYield. In Rama, a select on a mirror yields without it.",
		"mirrors",
	}
	startWithoutRetry = &Rule{
		"The source on %s has both StartFrom and NoRetry. Rama would refuse to launch it, according to one user's " +
			"report, although its manual shows this combination.",
		"Remove StartFrom, or use another retry mode.",
		"moving-to-rama",
	}
	ListWithoutSize = &Rule{
		"%s has a subindexed list with WithoutSize. Rama would reject that option for a list, according to one user's " +
			"report.",
		"Remove WithoutSize from the list, unless it is already deployed: an update cannot turn size tracking on.",
		"subindexing",
	}
)

const maxGroupKeys = 6
