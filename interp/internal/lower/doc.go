// Package lower translates a type-checked program to a small subset of Go, with one operation per line. This form fixes
// the evaluation order, the source positions and the interrupt checks.
//
// The result is a [Unit]. Package link creates its types and variables, and package fast or yaegi runs its functions.
package lower
