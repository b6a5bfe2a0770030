//go:build !linux && !darwin && !windows

package node

import "io/fs"

// changeTime returns a file's modification time, in nanoseconds. detectCopy uses it to recognize a copied data
// directory. On this platform, a copy that preserves modification times goes undetected.
func changeTime(st fs.FileInfo) int64 { return st.ModTime().UnixNano() }
