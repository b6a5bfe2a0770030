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
	// RecheckFeeds is set for the update of a running module, unless the user accepts missed or repeated records.
	RecheckFeeds bool `json:"recheck_feeds,omitempty"`
	// Restore is the number of the instance that must load a backup, or 0 for none. It is not a boolean, because later
	// instances inherit these Args and must not load the backup again.
	Restore uint64 `json:"restore,omitempty"`
	// Pending holds the catalogs of mirrored modules that can run only after this one. If Restore is set, they are the
	// modules in Restore.Pending, and only the instance that loads the backup uses them.
	Pending map[string][]byte `json:"pending,omitempty"`
}

// SavedMetadata is a fallback copy of a module's metadata, which a starting worker sends to the conductors. An update
// uses this copy if the old workers cannot run.
type SavedMetadata struct {
	Instance uint64 `json:"instance"`
	Metadata []byte `json:"kept"`
}
