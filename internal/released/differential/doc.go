// Package differential runs the same generated programs on the latest releases and on the current code. A probe that
// succeeded on a release must give the same values now, unless the manual names the difference as a correction.
package differential
