// Package transfer moves data between a module and JSON: bulk appends, exports, and the lossless JSON form of values.
//
// Values. [Encode] writes tagged JSON, in which strings and keys that start with #__ express the types that JSON lacks.
// Package valuejson reads it.
//
// Import. A [Reader] splits an input into records and numbers them by line, or by element for a top-level array.
// [Depot.Send] appends records, and limits how many records and bytes are in flight. It sends from one goroutine, so
// the records of a partition keep their order. It reports one [Outcome] per record, in input order. [Import] combines
// reading and sending, and summarizes the outcomes as [Ranges] from which an import can resume.
//
// Export. [Export] reads a module's data one page at a time. Workers limit the size of a page, and hold no state
// between pages.
package transfer
