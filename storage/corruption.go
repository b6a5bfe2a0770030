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

// corrupt makes an error match ErrCorrupt without changing its text.
type corrupt struct{ error }

func (c corrupt) Unwrap() []error { return []error{c.error, ErrCorrupt} }

// damage wraps a read error, prefixing it with the name of the failed operation. If a damaged file caused the error,
// the result matches ErrCorrupt and names the file where possible.
func damage(doing string, err error) error {
	var u *unreadable
	if errors.As(err, &u) {
		return corrupt{fmt.Errorf("%s: %w", doing, u)}
	}
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		return corrupt{fmt.Errorf("%s: %s is corrupt: %w", doing, info.Path, info.Details)}
	}
	if pebble.IsCorruptionError(err) {
		return corrupt{fmt.Errorf("%s: %w", doing, err)}
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// Reads of corrupt data are slowed down, so that Pebble does not retry its background work in a tight loop. Each such
// read sleeps longer than the previous one by this step, up to 100 steps.
const slowed = time.Millisecond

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

// The damaged method records a corruption, and then sleeps to slow down retries. Pebble calls it for each read of
// corrupt data, on the reading goroutine.
func (db *DB) damaged(info pebble.DataCorruptionInfo) {
	db.noteDamage(corrupt{fmt.Errorf("%s is corrupt", info.Path)})
	time.Sleep(slowed * time.Duration(min(db.reads.Add(1), 100)))
}
