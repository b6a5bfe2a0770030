// Package ramabridge converts values of the public DSL, package rama, to the engine's types. Workers and the CLI need
// these conversions, which rama does not export.
//
// Package rama sets the function variables when it is initialized, and they do not change afterward. They are nil in a
// program that does not link rama.
package ramabridge
