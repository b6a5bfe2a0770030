package errcode

import "slices"

var all []Code

func define(c Code) Code {
	all = append(all, c)
	return c
}

// All returns every code. docs/dev/graders.md lists them.
func All() []Code { return slices.Clone(all) }

// Errors of clients.
var (
	NoModule          = define("no-module")
	NoDepot           = define("no-depot")
	NoPState          = define("no-pstate")
	NoQuery           = define("no-query")
	NoPartitioningKey = define("no-partitioning-key")
	Unroutable        = define("unroutable")
	BadOffset         = define("bad-offset")
	NotOneValue       = define("not-one-value")
	SubindexedValue   = define("subindexed-value")
	NotOneResult      = define("not-one-result")
)

// Errors in definitions.
var (
	BadName              = define("bad-name")
	UnknownObject        = define("unknown-object")
	Unbound              = define("unbound")
	UnboundAfterUnify    = define("unbound-after-unify")
	TooManyOutputs       = define("too-many-outputs")
	ReadOnly             = define("read-only")
	NeverEmits           = define("never-emits")
	EmitsTwice           = define("emits-twice")
	StatementAfterEmit   = define("statement-after-emit")
	NoTerminal           = define("no-terminal")
	NavigatorAsValue     = define("navigator-as-value")
	BadMicrobatchBinding = define("bad-microbatch-binding")
	AckOutsideStream     = define("ack-outside-stream")
	SelectWithoutKey     = define("select-without-key")
	NoMirrorPartition    = define("no-mirror-partition")
	NoOrigin             = define("no-origin")
)

// Errors in batch blocks.
var (
	AlreadyBound          = define("already-bound")
	NoPartitioner         = define("no-partitioner")
	AfterAggregation      = define("after-aggregation")
	AggregatorAsValue     = define("aggregator-as-value")
	BadTemplate           = define("bad-template")
	CompoundWithoutPState = define("compound-without-pstate")
	NothingToJoin         = define("nothing-to-join")
	NoJoinKey             = define("no-join-key")
	NeedsNullable         = define("needs-nullable")
)

// Errors of running code.
var (
	WrongType          = define("wrong-type")
	WrongArgumentCount = define("wrong-argument-count")
	NotCallable        = define("not-callable")
	OutOfRange         = define("out-of-range")
	MissingEmit        = define("missing-emit")
	SecondEmit         = define("second-emit")
	SecondContinue     = define("second-continue")
	TooDeep            = define("too-deep")
	GlobalPartition    = define("global-partition")
	Panic              = define("panic")
)

// Errors of schemas.
var (
	SchemaValue        = define("schema-value")
	SchemaKey          = define("schema-key")
	SchemaField        = define("schema-field")
	SchemaNarrowed     = define("schema-narrowed")
	ObjectRemoved      = define("object-removed")
	IncompatibleUpdate = define("incompatible-update")
)
