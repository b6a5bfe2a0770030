//go:build unix

package local

import (
	"cmp"
	"fmt"
	"os"
	"syscall"
)

// checkOwner keeps root from starting nodes in another user's cluster. The other nodes would refuse to connect to them,
// and the owner could not stop them.
func checkOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	// Compare with a new file, because some mounts show root's files under another user.
	probe, err := os.CreateTemp(dir, "owner")
	if err != nil {
		return err
	}
	defer os.Remove(probe.Name())
	defer probe.Close()
	own, probeErr := probe.Stat()
	info, err := os.Stat(dir)
	if err := cmp.Or(probeErr, err); err != nil {
		return err
	}
	if ownerOf(info) != ownerOf(own) {
		return fmt.Errorf("cannot start nodes as root: the cluster in %s belongs to the user with ID %d, and all its "+
			"nodes must run as that user. Repeat the command as that user", dir, ownerOf(info))
	}
	return nil
}

func ownerOf(info os.FileInfo) uint32 { return info.Sys().(*syscall.Stat_t).Uid }
