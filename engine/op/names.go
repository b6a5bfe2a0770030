package op

import "strings"

// RamaNames returns the names of the Clojure and Java functions that do the same as the named operation, with the same
// arguments. It omits Rama's prefixes "ops/" and "Ops.".
func RamaNames(name string) []string { return strings.Fields(ramaNames[name]) }

var ramaNames = map[string]string{
	"Inc": "inc INC", "Dec": "dec DEC", "Plus": "+ PLUS", "Minus": "- MINUS", "Times": "* TIMES", "Div": "/",
	"Quot": "quot", "Rem": "rem", "Mod": "mod", "FloorDiv": "clojure.math/floor-div", "Min": "min MIN", "Max": "max",
	"Sum": "sum SUM", "Abs": "abs", "Pow": "clojure.math/pow", "Sqrt": "clojure.math/sqrt",
	"Round": "clojure.math/round", "ToLong": "long", "ToDouble": "double", "BitAnd": "bit-and", "BitOr": "bit-or",
	"BitXor": "bit-xor", "BitNot": "bit-not", "ShiftLeft": "bit-shift-left", "ShiftRight": "bit-shift-right",
	"Eq": "= EQUAL", "NotEq": "not= NOT_EQUAL", "Lt": "< LESS_THAN", "Le": "<= LESS_THAN_OR_EQUAL",
	"Gt": "> GREATER_THAN", "Ge": ">= GREATER_THAN_OR_EQUAL", "Compare": "compare", "Not": "not NOT",
	"IsNil": "nil? IS_NULL", "NotNil": "some? IS_NOT_NULL", "IsEven": "even? IS_EVEN", "IsOdd": "odd? IS_ODD",
	"IsZero": "zero?", "IsPos": "pos?", "IsNeg": "neg?", "IsA": "instance? IS_INSTANCE_OF", "IsNumber": "number?",
	"IsLong": "int?", "IsDouble": "double?", "IsBool": "boolean?", "IsString": "string?", "IsBytes": "bytes?",
	"IsUUID": "uuid?", "IsList": "sequential?", "IsSet": "set?", "IsMap": "map?", "IsRecord": "record?",
	"IsEmpty": "empty?", "Contains": "contains? CONTAINS", "Count": "count SIZE", "Get": "get GET", "GetIn": "get-in",
	"Assoc": "assoc", "AssocIn": "assoc-in", "Dissoc": "dissoc", "SelectKeys": "select-keys", "MapKeys": "keys",
	"MapVals": "vals", "Merge": "merge", "ZipMap": "zipmap", "Frequencies": "frequencies", "Conj": "conj",
	"Disj": "disj", "Union": "clojure.set/union", "Intersection": "clojure.set/intersection",
	"Difference": "clojure.set/difference", "IsSubset": "clojure.set/subset?", "ToList": "vec", "ToSet": "set",
	"Tuple": "vector TUPLE", "Nth": "nth", "First": "first FIRST", "Second": "second", "Last": "last LAST",
	"Next": "next", "Rest": "rest", "Seq": "seq", "Concat": "concat", "Reverse": "reverse", "Sort": "sort",
	"Distinct": "distinct", "Flatten": "flatten", "Range": "range> RANGE", "Explode": "explode EXPLODE",
	"ExplodeIndexed": "explode-indexed EXPLODE_INDEXED", "ExplodeMap": "explode-map EXPLODE_MAP",
	"Expand": "expand EXPAND", "Str": "str TO_STRING", "Show": "pr-str", "Upper": "clojure.string/upper-case",
	"Lower": "clojure.string/lower-case", "Trim": "clojure.string/trim", "StartsWith": "clojure.string/starts-with?",
	"EndsWith": "clojure.string/ends-with?", "Lines": "clojure.string/split-lines",
	"Replace": "clojure.string/replace", "ParseLong": "parse-long", "ParseDouble": "parse-double",
	"ParseBool": "parse-boolean", "ParseUUID": "parse-uuid", "Println": "println PRINTLN", "Print": "print",
	"Identity": "identity IDENTITY", "TypeName": "class", "CurrentTaskID": "current-task-id CURRENT_TASK_ID",
	"CurrentTopologyType": "current-topology-type",
	"CurrentMicrobatchID": "current-microbatch-id CURRENT_MICROBATCH_ID",
	"NewUUID":             "random-uuid7 Helpers.randomUUID7()",
	"NowMillis":           "System/currentTimeMillis TopologyUtils.currentTimeMillis()", "Random": "rand",
	"RandomElem": "rand-nth", "Shuffle": "shuffle",
}
