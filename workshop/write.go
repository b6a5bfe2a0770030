package workshop

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// writeFile writes a file as a whole or not at all: beside it, to disk, and then in its place.
func writeFile(path string, b []byte) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := durable.WriteFile(path, b, 0o644); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// createFile writes a new file, or fails with fs.ErrExist. If the write fails, it leaves no file.
func createFile(path string, b []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(b)
	if err = errors.Join(err, file.Close()); err != nil {
		_ = os.Remove(path)
	}
	return err
}

// absent reports whether a path is known to be unused. Use it instead of !exists before a write, because a path that
// cannot be read may hold a user's file.
func absent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// notWritable reports whether an error is about who may write, or where.
func notWritable(err error) bool {
	return errors.Is(err, fs.ErrPermission) || oserr.Is(err, syscall.EROFS)
}

// writeChanged writes a file unless it has that content already.
func writeChanged(path string, b []byte) error {
	if old, err := robustio.ReadFile(path); err == nil && string(old) == string(b) {
		return nil
	}
	return writeFile(path, b)
}

func isFull(err error) bool { return oserr.Is(err, syscall.ENOSPC) }
