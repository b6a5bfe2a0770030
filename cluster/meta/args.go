package meta

// This file defines the values that the CLI and the workers pass to each other. The conductors store these values as
// opaque JSON, so the encodings must stay backward compatible.

// Args holds the arguments that are passed to the workers of a module instance.
type Args struct {
	// Module is the name of the package variable that holds the module.
	Module string `json:"module"`
	// After and Delete are set for an update (see engine.Launch). After holds the metadata of the version that the
	// update replaces. Delete lists the depots and PStates to delete.
	After  []byte   `json:"after,omitempty"`
	Delete []string `json:"delete,omitempty"`
	// Restore is set by the Restore action, to the number of the restored instance. Only the workers of that instance
	// load their data from the backup. A later instance may inherit these Args, but has a different number.
	Restore uint64 `json:"restore,omitempty"`
}

// SavedMetadata is a fallback copy of a module's metadata, which a worker sends to the conductors at startup. An update
// normally gets the metadata from the old workers. If they cannot run, the update uses this copy.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
