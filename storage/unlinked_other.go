//go:build !unix

package storage

import "io/fs"

// unlinked always returns false, because an open file cannot be deleted on these systems.
func unlinked(fs.FileInfo) bool { return false }
