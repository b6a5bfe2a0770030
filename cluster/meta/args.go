package meta

// The CLI and the workers exchange these values through the conductors, which store them as bytes. Their JSON encodings
// are stored formats.

// Args are the arguments of an instance's workers.
type Args struct {
	// Module is the name of the package variable that holds the module.
	Module string `json:"module"`
	// After and Delete are passed to engine.Launch, for an update.
	After  []byte   `json:"after,omitempty"`
	Delete []string `json:"delete,omitempty"`
	// Restore is the number of the instance that gets its data from a backup. It is set when a Restore action is
	// applied.
	Restore uint64 `json:"restore,omitempty"`
}

// SavedMetadata is the copy of a module's metadata that a worker saves to the conductors when it starts. It allows an
// update of a module whose workers can no longer run.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
