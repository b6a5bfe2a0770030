// Package backup defines the format of a module's backups, and transfers them between a directory and the
// workers.
//
// A backup is a [Manifest] and the chunks that it lists. A chunk holds consecutive keys of one task and is named
// by its hash, so the backups of a module share the chunks that have not changed. FORMAT.md specifies the
// format, which does not depend on the storage engine's files, on the replica that was read, or on the module's
// layout.
//
// On the client, [Take] makes a backup and [Send] restores one. The server's side is in package worker. [Conn]
// describes the protocol.
//
// Invariants:
//   - A backup holds the data of all workers as of the same instant, as if all had lost power at once.
//   - A manifest becomes visible only after all its chunks are durable.
//   - No restored worker starts before all workers have stored their data.
package backup
