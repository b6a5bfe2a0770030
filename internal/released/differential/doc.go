// Package differential runs the same generated programs on the latest release and on the current code. A probe that
// succeeded on the release must give the same values now, unless the manual names the difference as a correction.
package differential
