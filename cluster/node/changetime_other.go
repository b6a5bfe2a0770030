//go:build !linux && !darwin && !windows

package node

import "io/fs"

// changeTime is the time of a file's last modification. detectCopy uses it to recognize a copied data directory, which
// on this platform works only if the copy did not preserve modification times.
func changeTime(st fs.FileInfo) int64 { return st.ModTime().UnixNano() }
