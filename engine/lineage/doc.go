// Package lineage records which depot records each PState reflects, and finds the records that a new version of a
// module would process twice or never.
//
// A [Feed] connects a source to a target, which is a PState or a depot that the source writes to. While a feed exists,
// its target has the records between the feed's start and the source's position. When the feed ends, that range moves
// to the [History], where it outlives the source and its topology. The history changes only with the module's version.
package lineage
