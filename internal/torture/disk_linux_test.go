//go:build medium

package torture

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// frozenDisk mounts a disk, creates the file "data" on it, and freezes the disk so that writes block.
func frozenDisk(t *testing.T) *disk {
	if missing := missingDiskSupport(); missing != "" {
		t.Skip("needs " + missing)
	}
	tmp := t.TempDir()
	d, err := mountDisk(filepath.Join(tmp, "image"), filepath.Join(tmp, "node"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.unmount(false) }) // in case the test fails before it unmounts the disk
	if err := os.WriteFile(filepath.Join(d.dir, "data"), []byte("kept"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := d.freeze(); err != nil {
		t.Fatal(err)
	}
	if err := unix.IoctlSetInt(int(d.root.Fd()), ioctlFreeze, 0); err != unix.EBUSY {
		t.Fatalf("freezing a frozen disk: got %v, want EBUSY", err)
	}
	return d
}

func requireUnmounted(t *testing.T, d *disk) {
	t.Helper()
	if mounts, err := os.ReadFile("/proc/self/mounts"); err != nil || strings.Contains(string(mounts), d.dir) {
		t.Errorf("%s is still mounted (%v)", d.dir, err)
	}
}

func TestUnmountKeepsEvidence(t *testing.T) {
	d := frozenDisk(t)
	if err := d.unmount(true); err != nil {
		t.Fatal(err)
	}
	requireUnmounted(t, d)
	if data, err := os.ReadFile(filepath.Join(d.dir, "data")); string(data) != "kept" {
		t.Errorf("got %q, %v", data, err)
	}
}

// TestCleanerThawsAndUnmounts checks that a killed torture run leaves no disk frozen or mounted. The test imitates the
// kill by closing the standard input of the cleaner process.
func TestCleanerThawsAndUnmounts(t *testing.T) {
	d := frozenDisk(t)
	written := make(chan error, 1)
	f, err := os.Open(filepath.Join(d.dir, "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	go func() { written <- f.Chmod(0o400) }()
	d.input.Close()
	if err := d.cleaner.Wait(); err != nil {
		t.Fatalf("%v: %s", err, &d.output)
	}
	if err := <-written; err != nil {
		t.Error(err)
	}
	requireUnmounted(t, d)
}
