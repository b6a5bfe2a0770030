//go:build unix

package local

import (
	"fmt"
	"os"
	"syscall"
)

// checkOwner keeps root from starting nodes in another user's cluster. The other nodes would refuse to connect to them,
// and the owner could not stop them.
func checkOwner(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	if owner := info.Sys().(*syscall.Stat_t).Uid; os.Geteuid() == 0 && owner != 0 {
		return fmt.Errorf("cannot start nodes as root: the cluster in %s belongs to the user with ID %d, and all its "+
			"nodes must run as that user. Repeat the command as that user", dir, owner)
	}
	return nil
}
