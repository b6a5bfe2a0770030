// Package grading turns saves and cluster changes into verdicts. It has no user interface: the full-screen UI, plain
// mode and the watch command each drive a Session and present its events.
//
// The newest save of each exercise gets exactly one verdict. A save cancels the grading of the same exercise, and of no
// other. A verdict is stored in the workshop folder before it is reported. Storing a pass copies the answer into the
// exercise that continues it, and that copy does not count as a save.
package grading
