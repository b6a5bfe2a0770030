package storage

import (
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// ErrCorrupt matches the error of Open, of a read or of Scrub for files that are corrupt or incomplete.
var ErrCorrupt = errors.New("the data directory is corrupt")

// corrupt makes an error match ErrCorrupt without changing its text.
type corrupt struct{ error }

func (c corrupt) Unwrap() []error { return []error{c.error, ErrCorrupt} }

// damage makes the errors of reads say which file is damaged.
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

// slowed is how much longer each read of damaged data takes than the one before, up to a hundred times that.
// People do not notice it; what Pebble does in the background begins again at once, without end.
const slowed = time.Millisecond

// Damage returns the first corruption that Scrub or a read has found, including a read by a compaction, or nil.
func (db *DB) Damage() error {
	if err := db.found.Load(); err != nil {
		return *err
	}
	return nil
}

// ErrSaved matches damage to a log that the store no longer needs. Any other damage takes its place in Damage.
var ErrSaved = errors.New("its writes were still in memory, and have been saved to a table")

func (db *DB) noteDamage(err error) {
	if first := db.found.Load(); first == nil || errors.Is(*first, ErrSaved) {
		db.found.CompareAndSwap(first, &err)
	}
}

// damaged is told of each read of damaged data, in the goroutine that reads.
func (db *DB) damaged(info pebble.DataCorruptionInfo) {
	db.noteDamage(corrupt{fmt.Errorf("%s is corrupt", info.Path)})
	time.Sleep(slowed * time.Duration(min(db.reads.Add(1), 100)))
}
