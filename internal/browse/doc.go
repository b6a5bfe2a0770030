// Package browse reads the depots and PStates of a module for people. The panes, plain mode and the web UI share it.
//
// A [Reader] reads a bounded [Page] at any position of any collection, and finds typed keys. It sends ordinary selects,
// and runs the same paths on the state of a journal. A value that it has not read whole is marked with value.Shortened.
//
// A [Browser] adds what a user has opened and selected, and marks the differences between two reads. A [Scan]
// searches depots for the records that contain a key.
package browse
