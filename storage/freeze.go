package storage

// Freeze waits for the writes in progress, and blocks new writes until thaw is called. Reads continue.
//
// If db was created by [DB.Through], the underlying store is not frozen, so the replication log can still be written.
func (db *DB) Freeze() (thaw func()) {
	db.writing.Lock()
	return db.writing.Unlock
}
