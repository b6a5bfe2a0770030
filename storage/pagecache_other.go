//go:build !linux

package storage

import "github.com/cockroachdb/pebble/v2/vfs"

// evict does nothing, so reads on this system can come from the page cache.
func evict(vfs.FS, string) {}
