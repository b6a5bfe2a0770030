package suite

import "golang.org/x/sys/unix"

// memoryDir returns a directory in memory that can hold the tests' data and executables, or "" if there is none. In a
// container, /dev/shm is usually too small and does not allow executables.
func memoryDir() string {
	const dir, needed = "/dev/shm", 4 << 30
	var stat unix.Statfs_t
	if unix.Statfs(dir, &stat) != nil || unix.Access(dir, unix.W_OK) != nil {
		return ""
	}
	if stat.Flags&unix.ST_NOEXEC != 0 || stat.Bavail*uint64(stat.Bsize) < needed {
		return ""
	}
	return dir
}
