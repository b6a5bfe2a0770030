package certs

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// unprivileged runs f with file permissions enforced, even if the test runs as root.
func unprivileged(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		if os.Geteuid() == 0 {
			const nobody = 65534
			if err := syscall.Setfsuid(nobody); err != nil {
				done <- err
				return
			}
		}
		done <- f()
	}()
	return <-done
}

// TestPermissionDenied checks the error for an unreadable file. The error must advise fixing the permissions. It must
// not advise creating new certificates with "tls init".
func TestPermissionDenied(t *testing.T) {
	for _, unreadable := range []string{"", ".", "ca.pem", "node-key.pem", "client-key.pem", GossipKey} {
		dir := createAgedDir(t, 0)
		// Use relative paths. The test may switch to the user "nobody", who may have no access to the parent
		// directories.
		t.Chdir(dir)
		files, _ := filepath.Glob("*")
		for _, name := range append(files, ".") {
			mode := os.FileMode(0o755)
			if name == unreadable {
				mode = 0
			}
			if err := os.Chmod(name, mode); err != nil {
				t.Fatal(err)
			}
		}
		err := unprivileged(func() error {
			_, _, err := Node(".")
			if err == nil {
				_, err = Client(".")
			}
			if err == nil {
				_, err = Gossip(".", "")
			}
			return err
		})
		os.Chmod(dir, 0o700)
		if unreadable == "" {
			if err != nil {
				t.Fatal(err)
			}
		} else if err == nil || !strings.Contains(err.Error(), unreadable) ||
			!strings.Contains(err.Error(), "needs read access") || strings.Contains(err.Error(), "tls init") {
			t.Errorf("with %s unreadable, the error is %v", unreadable, err)
		}
	}
}

// Links to a volume that is not mounted must not be replaced by new keys.
func TestCreateKeepsBrokenLinks(t *testing.T) {
	for _, name := range []string{"ca.pem", "ca-key.pem", GossipKey} {
		link := filepath.Join(t.TempDir(), name)
		if err := os.Symlink("missing/"+name, link); err != nil {
			t.Fatal(err)
		}
		_, createErr := Create(filepath.Dir(link))
		if _, err := os.Readlink(link); err != nil {
			t.Errorf("%v; Create returned %v", err, createErr)
		}
	}
}
