//go:build unix

package workshop

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func checkAccess(path string) error { return unix.Access(path, unix.W_OK) }

// accessAdvice says how to make a path in the workshop folder dir writable.
func accessAdvice(dir, path string) string {
	var st unix.Stat_t
	switch {
	case checkAccess(path) == syscall.EROFS:
		return "the file system is read-only; copy the folder to another location"
	case unix.Stat(path, &st) == nil && int(st.Uid) != os.Getuid():
		return fmt.Sprintf("it belongs to another user. If this is your workshop folder, run: sudo chown -R %d %s",
			os.Getuid(), cliargs.Quote(dir))
	}
	return "to allow writing, run: chmod -R u+rwX " + cliargs.Quote(dir)
}
