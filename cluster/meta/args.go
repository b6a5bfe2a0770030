package meta

// This file defines the values that the CLI and the workers pass to each other. The conductors store them as opaque
// JSON, so the encodings must stay backward compatible.

// Args are the arguments of an instance's workers.
type Args struct {
	// Module is the name of the package variable that holds the module.
	Module string `json:"module"`
	// These fields are used by an update. The After field is the previous version's metadata, and the Delete field
	// lists the depots and PStates to delete. See engine.Launch.
	After  []byte   `json:"after,omitempty"`
	Delete []string `json:"delete,omitempty"`
	// Restore is an instance number, set by the Restore action. The workers of that instance load their data from a
	// backup. Other instances that inherit these Args ignore it.
	Restore uint64 `json:"restore,omitempty"`
}

// SavedMetadata is a copy of a module's metadata that a starting worker stores with the conductors. An update normally
// gets the metadata from the workers, and uses this copy if they can no longer run.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
