//go:build !linux && !darwin && !windows

package node

import "io/fs"

// changeTime is the time of a file's last modification, which detects only copies that do not preserve it.
func changeTime(st fs.FileInfo) int64 { return st.ModTime().UnixNano() }
