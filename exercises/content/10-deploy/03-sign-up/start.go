//go:build exercise

package main

// The points at which "ramaworkshop append" might return.
const (
	NotAnswered   = ""
	WhenSent      = "as soon as the record is sent"
	WhenStored    = "when the depot has stored the record"
	WhenProcessed = "when the stream topologies have also processed the record"
)

// If you append a record and read the profile with the next command, you always see the new value.
// When does append return?
var AppendReturns = NotAnswered
