package storage

// Freeze waits for the writes in progress, and blocks new writes until thaw is called. Reads continue.
//
// If db was created by [DB.Through], only the writes to db are blocked. The underlying store can still write the
// replication log.
func (db *DB) Freeze() (thaw func()) {
	db.writing.Lock()
	return db.writing.Unlock
}
