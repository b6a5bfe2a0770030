package node

import (
	"io/fs"
	"syscall"
)

// changeTime is the time at which a file was created, in nanoseconds.
func changeTime(st fs.FileInfo) int64 {
	return st.Sys().(*syscall.Win32FileAttributeData).CreationTime.Nanoseconds()
}
