//go:build unix

package local

import (
	"os"
	"strings"
	"testing"
)

func TestRootStartsNoNodesOfAnotherUser(t *testing.T) {
	dir := t.TempDir()
	if err := checkOwner(dir); err != nil {
		t.Errorf("the user's own cluster: %v", err)
	}
	if os.Chown(dir, 2001, 2001) != nil || os.Geteuid() != 0 {
		t.Skip("only root can give a directory to another user")
	}
	if err := checkOwner(dir); err == nil || !strings.Contains(err.Error(), "ID 2001") {
		t.Errorf("another user's cluster: %v", err)
	}
}
