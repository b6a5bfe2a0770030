package storage

import (
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// ErrCorrupt means that a file of the store is corrupt or incomplete. Open, Scrub and reads can return errors that
// match it.
var ErrCorrupt = errors.New("the data directory is corrupt")

// corruptError makes an error match ErrCorrupt without changing its text.
type corruptError struct{ error }

func (c corruptError) Unwrap() []error { return []error{c.error, ErrCorrupt} }

// damage wraps a read error, prefixing it with the name of the failed operation. If a damaged file caused the error,
// the result matches ErrCorrupt and names the file where possible.
func damage(op string, err error) error {
	var u *readError
	if errors.As(err, &u) {
		return corruptError{fmt.Errorf("%s: %w", op, u)}
	}
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		return corruptError{fmt.Errorf("%s: %s is corrupt: %w", op, info.Path, info.Details)}
	}
	if pebble.IsCorruptionError(err) {
		return corruptError{fmt.Errorf("%s: %w", op, err)}
	}
	return fmt.Errorf("%s: %w", op, err)
}

// corruptReadDelay slows down reads of corrupt data, which Pebble would otherwise retry in a tight loop. The delay
// grows by this amount with each read, up to 100 ms.
const corruptReadDelay = time.Millisecond

// Damage returns the first corruption found in the store, or nil. Corruption is found by Scrub, by reads and by
// compactions.
func (db *DB) Damage() error {
	if err := db.found.Load(); err != nil {
		return *err
	}
	return nil
}

// ErrSaved marks harmless damage: a write-ahead log is corrupt, but its writes have been saved elsewhere. If other
// damage is found later, [DB.Damage] reports that instead.
var ErrSaved = errors.New("its writes were still in memory, and have been saved to a table")

func (db *DB) noteDamage(err error) {
	if first := db.found.Load(); first == nil || errors.Is(*first, ErrSaved) {
		db.found.CompareAndSwap(first, &err)
	}
}

// onCorruption is called by Pebble whenever it reads corrupt data. It records the damage, and then pauses the reading
// goroutine, so that Pebble does not retry in a tight loop.
func (db *DB) onCorruption(info pebble.DataCorruptionInfo) {
	db.noteDamage(corruptError{fmt.Errorf("%s is corrupt", info.Path)})
	time.Sleep(corruptReadDelay * time.Duration(min(db.reads.Add(1), 100)))
}
