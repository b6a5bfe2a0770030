// Package ramabridge converts values of the public DSL, package rama, to the engine's types. Workers and the CLI need
// these conversions, which rama does not export.
//
// The conversions are function variables, which package rama sets once during its initialization. They are nil in a
// program that does not link rama.
package ramabridge
