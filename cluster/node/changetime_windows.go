package node

import (
	"io/fs"
	"syscall"
)

// changeTime returns a file's creation time, in nanoseconds. A copy of a file has a new creation time, which is how
// detectCopy recognizes a copied data directory.
func changeTime(st fs.FileInfo) int64 {
	return st.Sys().(*syscall.Win32FileAttributeData).CreationTime.Nanoseconds()
}
