package storage

// Freeze waits for the writes in progress, and blocks all others until thaw is called. Reads continue. Freezing a
// handle does not freeze its store, which keeps serving the log.
func (db *DB) Freeze() (thaw func()) {
	db.writing.Lock()
	return db.writing.Unlock
}
