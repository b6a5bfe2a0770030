// Package binaries stores the executables of compiled modules, on nodes and in backups. Each file is named after the
// SHA-256 hash of its content.
//
// Invariants:
//   - A file gets its name only after it was verified and synced, so an interrupted transfer leaves no binary.
//   - A file can still be damaged later, so [Store.Verify] precedes each use.
package binaries

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// MaxSize is the maximum size of a binary, in bytes.
const MaxSize = 1 << 30

// Store.Verify returns these errors. Their messages are meant to follow a file name, as in "FILE is missing".
var (
	ErrMissing = errors.New("is missing")
	ErrCorrupt = errors.New("does not match its checksum")
)

// Store is a directory of binaries. Its methods may be called concurrently.
type Store struct {
	Dir string
	// Suffix is appended to the name of each binary. Windows executes a file only if its name has an extension.
	Suffix string
}

// Path returns the name of a binary's file, which need not exist.
func (s Store) Path(b meta.Binary) string {
	return filepath.Join(s.Dir, filepath.Base(b.Hash)+s.Suffix)
}

// Check returns an error if b exceeds MaxSize or has an invalid field.
func Check(b meta.Binary) error {
	if b.Size > MaxSize {
		return fmt.Errorf("the binary has %d MB, but the limit is %d MB", b.Size>>20, MaxSize>>20)
	}
	return meta.Deployment{Binary: &b}.Check()
}

// Identify returns the hash and the size of a file.
func Identify(file string) (meta.Binary, error) {
	f, err := os.Open(file)
	if err != nil {
		return meta.Binary{}, err
	}
	defer f.Close()
	sum := sha256.New()
	size, err := io.Copy(sum, f)
	return meta.Binary{Hash: hex.EncodeToString(sum.Sum(nil)), Size: size}, err
}

// Verify returns nil if the store has an intact copy of a binary.
func (s Store) Verify(b meta.Binary) error {
	if err := Check(b); err != nil {
		return err
	}
	switch found, err := Identify(s.Path(b)); {
	case errors.Is(err, fs.ErrNotExist):
		return ErrMissing
	case err != nil:
		return err
	case found.Hash != b.Hash:
		return ErrCorrupt
	}
	return nil
}

// Renew verifies a binary and resets its modification time. This protects the binary from Collect, which deletes old
// files.
func (s Store) Renew(b meta.Binary) error {
	now := time.Now()
	_ = os.Chtimes(s.Path(b), now, now) // if the file is missing, the Verify call below reports it
	return s.Verify(b)
}

// Put stores a binary durably. Any existing copy is overwritten, in case that copy is corrupt.
func (s Store) Put(b meta.Binary, content io.Reader) error {
	if err := Check(b); err != nil {
		return err
	}
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(s.Dir, "*.tmp")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // does nothing after a successful rename
	err = writeVerified(f, b, content)
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return err
	}
	// Wait for any fork in progress before publishing the binary. A forked child may still hold a copy of the
	// descriptor that wrote the file, and Linux refuses to execute a file that is open for writing.
	syscall.ForkLock.RLock()
	err = os.Rename(f.Name(), s.Path(b))
	syscall.ForkLock.RUnlock()
	if err != nil {
		return err
	}
	return errors.Join(durable.SyncDir(s.Dir), durable.SyncDir(filepath.Dir(s.Dir)))
}

func writeVerified(f *os.File, b meta.Binary, content io.Reader) error {
	sum := sha256.New()
	switch n, err := io.Copy(io.MultiWriter(f, sum), io.LimitReader(content, b.Size+1)); {
	case err != nil:
		return fmt.Errorf("the transfer stopped after %d of %d bytes: %w", n, b.Size, err)
	case n < b.Size:
		return fmt.Errorf("the transfer stopped after %d of %d bytes", n, b.Size)
	case n > b.Size || hex.EncodeToString(sum.Sum(nil)) != b.Hash:
		return fmt.Errorf("the transferred binary %w", ErrCorrupt)
	}
	if err := f.Chmod(0o700); err != nil {
		return err
	}
	return f.Sync()
}

// Collect deletes the binaries and leftover temporary files that were last modified before cutoff. It spares the
// binaries whose hashes are in keep.
func (s Store) Collect(keep map[string]bool, cutoff time.Time) error {
	entries, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		hash := strings.TrimSuffix(e.Name(), s.Suffix)
		if keep[hash] || !meta.ValidHash(hash) && !strings.HasSuffix(e.Name(), ".tmp") {
			continue
		}
		if info, statErr := e.Info(); statErr == nil && info.ModTime().Before(cutoff) {
			err = errors.Join(err, os.Remove(filepath.Join(s.Dir, e.Name())))
		}
	}
	return err
}
