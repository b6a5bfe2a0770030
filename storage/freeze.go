package storage

// Freeze waits for the writes in progress, and blocks new writes until thaw is called. Reads continue.
//
// Freezing a replicated view (see [DB.Through]) does not freeze the underlying store, which can still write the
// replication log.
func (db *DB) Freeze() (thaw func()) {
	db.writing.Lock()
	return db.writing.Unlock
}
