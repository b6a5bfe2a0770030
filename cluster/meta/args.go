package meta

// This file defines the values that the CLI and the workers pass to each other. The conductors store them as opaque
// JSON, so the encodings must stay backward compatible.

// Args are the arguments of an instance's workers.
type Args struct {
	// Module is the name of the package variable that holds the module.
	Module string `json:"module"`
	// After and Delete are set for an update (see engine.Launch). After holds the previous version's metadata. Delete
	// lists the depots and PStates to delete.
	After  []byte   `json:"after,omitempty"`
	Delete []string `json:"delete,omitempty"`
	// Restore is the number of the instance whose workers load their data from a backup. Later instances that inherit
	// these Args ignore the field. The Restore action sets it.
	Restore uint64 `json:"restore,omitempty"`
}

// SavedMetadata is a fallback copy of a module's metadata. A worker stores it with the conductors at startup. An update
// uses it if the old workers cannot run and so cannot provide the metadata.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
