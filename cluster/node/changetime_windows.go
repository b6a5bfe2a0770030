package node

import (
	"io/fs"
	"syscall"
)

// changeTime returns a file's creation time, in nanoseconds. On Windows, this takes the place of the status change
// time. detectCopy uses it to recognize a copied data directory.
func changeTime(st fs.FileInfo) int64 {
	return st.Sys().(*syscall.Win32FileAttributeData).CreationTime.Nanoseconds()
}
