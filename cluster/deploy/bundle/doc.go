// Package bundle reads, packs and loads the source code of a module.
//
// The CLI reads a package's Go files into a [Source]. It loads the Source to check the module, and then packs the
// Source for the conductors. Each worker unpacks the Source and loads it with the interpreter. [Source.LoadNeeded]
// omits the files that the module does not use.
//
// [ReadProgram] decides which files form a program, for the commands that run or inspect one. A directory stands for
// its package. A file stands for itself if it is complete, and otherwise for its package.
//
// For a compiled module, the Source contains only declarations. The CLI needs them to parse the records that a user
// enters.
//
// Packing is deterministic, so a source can be identified by its hash. The packed form is a stored format,
// which later releases must be able to read.
package bundle
