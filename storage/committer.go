package storage

// A Committer replicates the writes of a DB returned by DB.Through. Its methods block, and may be called concurrently.
type Committer interface {
	// Commit returns when an encoded batch is durable on a quorum and has been applied to the local store. It must not
	// keep the slice. After an error, the batch may or may not be committed.
	Commit(batch []byte) error
	// Confirm blocks until a quorum confirms that no other writer has taken over. Only confirmations made after the
	// call began count.
	Confirm() error
}

// Through returns a handle: a DB that reads from db, but passes its writes to c. The first error of c stops the handle
// permanently and leaves db running. Closing a handle has no effect.
func (db *DB) Through(c Committer) *DB {
	handle := &DB{p: db.p, opts: Options{Dir: db.opts.Dir}, fail: newFailure(), log: c}
	handle.fail.ofHandle = true
	return handle
}

// Replicated reports whether db was returned by Through, so that its writes are replicated.
func (db *DB) Replicated() bool { return db.log != nil }

// Confirm checks that all reads so far have seen the latest committed data. That is always the case unless db is
// replicated (see Through).
func (db *DB) Confirm() error {
	if err := db.fail.get(); err != nil || db.log == nil {
		return err
	}
	if err := db.log.Confirm(); err != nil {
		return db.fail.set(err)
	}
	return nil
}

// Stop makes all later reads and writes fail, as a failed write does.
func (db *DB) Stop(cause error) { _ = db.fail.set(cause) } // the caller knows the error
