package meta

// This file defines the values that the CLI and the workers pass to each other. The conductors store these values as
// opaque JSON, so the encodings must stay backward compatible.

// Args holds the arguments that are passed to the workers of a module instance.
type Args struct {
	// Module is the name of the package variable that holds the module.
	Module string `json:"module"`
	// These two fields are set only for an update (see engine.Launch). The After field holds the metadata of the
	// version being replaced. The Delete field lists the depots and PStates that the update removes.
	After  []byte   `json:"after,omitempty"`
	Delete []string `json:"delete,omitempty"`
	// Restore tells the module instance with this number to load its data from a backup. It is 0 if there is nothing to
	// restore. Later instances may inherit these Args, so a boolean would make them load the backup again.
	Restore uint64 `json:"restore,omitempty"`
}

// SavedMetadata is a copy of a module's metadata that a worker sends to the conductors when it starts. An update needs
// this metadata, and normally asks the old workers for it. If they cannot run, the update uses the copy.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
