package node

import (
	"io/fs"
	"syscall"
)

// changeTime is the time of a file's last status change, in nanoseconds.
func changeTime(st fs.FileInfo) int64 { return st.Sys().(*syscall.Stat_t).Ctim.Nano() }
