package torture

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// A disk is a file system that is stored in an image file. Freezing the disk blocks all writes until the disk is
// thawed.
type disk struct {
	dir, image string
	// cleaner is a child process that thaws and unmounts the disk when its stdin closes. This works even if the parent
	// process is killed.
	cleaner *exec.Cmd
	input   io.Closer
	output  bytes.Buffer

	mu sync.Mutex
	// root is the open directory through which the disk is frozen. A path would be unsafe, because after an unmount it
	// refers to another file system. The release method sets root to nil.
	root   *os.File
	frozen bool
}

const (
	// imageSize is the capacity of a disk, in bytes. The image is a sparse file.
	imageSize = 8 << 30
	// ioctlFreeze and ioctlThaw are FIFREEZE and FITHAW of linux/fs.h.
	ioctlFreeze, ioctlThaw = 0xc0045877, 0xc0045878

	cleanerScript = `trap '' HUP INT QUIT TERM; read -r line
if mountpoint -q "$1"; then fsfreeze --unfreeze "$1" 2>/dev/null; umount --lazy "$1"; fi`
)

// missingDiskSupport returns the first unmet requirement for mounting a disk, such as "root privileges". It returns ""
// if all requirements are met.
func missingDiskSupport() string {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	if os.Geteuid() != 0 || err != nil || sets[0].Effective&(1<<unix.CAP_SYS_ADMIN) == 0 {
		return "root privileges"
	}
	if unix.Access("/dev/loop-control", unix.W_OK) != nil {
		return "loop devices (/dev/loop-control)"
	}
	for _, tool := range []string{"mkfs.ext4", "mount", "umount", "mountpoint", "fsfreeze"} {
		if _, err := exec.LookPath(tool); err != nil {
			return "the " + tool + " command"
		}
	}
	return ""
}

// mountDisk creates a virtual disk, backed by a new file at the path image, and mounts it on the new directory dir.
func mountDisk(image, dir string) (*disk, error) {
	d := &disk{dir: dir, image: image, cleaner: exec.Command("sh", "-c", cleanerScript, "sh", dir)}
	d.cleaner.Stderr, d.cleaner.SysProcAttr = &d.output, &syscall.SysProcAttr{Setsid: true}
	err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(image, nil, 0o600), os.Truncate(image, imageSize))
	if err == nil {
		d.input, err = d.cleaner.StdinPipe()
	}
	if err == nil {
		err = d.cleaner.Start()
	}
	if err != nil {
		return nil, err
	}
	if err := d.mount(); err != nil {
		return nil, errors.Join(fmt.Errorf("mount a disk image on %s: %w", dir, err), d.unmount(false))
	}
	return d, nil
}

func (d *disk) mount() error {
	for _, command := range [][]string{
		{"mkfs.ext4", "-q", "-E", "lazy_itable_init=1,lazy_journal_init=1", d.image},
		{"mount", "-t", "ext4", "-o", "loop,noatime,noinit_itable", d.image, d.dir},
	} {
		if err := runTool(command, ""); err != nil {
			return err
		}
	}
	root, err := os.Open(d.dir)
	if err != nil {
		return err
	}
	var own, parent unix.Stat_t
	err = errors.Join(unix.Fstat(int(root.Fd()), &own), unix.Stat(filepath.Dir(d.dir), &parent))
	if err == nil && own.Dev == parent.Dev {
		err = errors.New("the directory is not a mount point after mount has succeeded")
	}
	if err != nil {
		return errors.Join(err, root.Close())
	}
	d.root = root
	return errors.Join(os.Remove(filepath.Join(d.dir, "lost+found")), root.Chmod(0o700))
}

func (d *disk) freeze() error { return d.set(true, ioctlFreeze) }

func (d *disk) thaw() error { return d.set(false, ioctlThaw) }

func (d *disk) set(frozen bool, request uint) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.root == nil || d.frozen == frozen {
		return nil
	}
	if err := unix.IoctlSetInt(int(d.root.Fd()), request, 0); err != nil {
		return fmt.Errorf("freeze or thaw the disk image on %s: %w", d.dir, err)
	}
	d.frozen = frozen
	return nil
}

// release thaws the disk permanently: later calls of freeze have no effect.
func (d *disk) release() (err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.root == nil {
		return nil
	}
	if d.frozen {
		err = unix.IoctlSetInt(int(d.root.Fd()), ioctlThaw, 0)
	}
	err, d.root = errors.Join(err, d.root.Close()), nil
	return err
}

// unmount unmounts the disk and deletes its image. If keep is true, a copy of the disk's files remains at the mount
// point, d.dir.
func (d *disk) unmount(keep bool) error {
	err, copied := d.release(), d.dir+".copy"
	if keep {
		err = errors.Join(err, os.CopyFS(copied, os.DirFS(d.dir)))
	}
	if failed := errors.Join(d.input.Close(), d.cleaner.Wait()); failed != nil {
		return errors.Join(err, fmt.Errorf("unmount %s: %w: %s", d.dir, failed, strings.TrimSpace(d.output.String())))
	}
	if keep {
		err = errors.Join(err, os.Remove(d.dir), os.Rename(copied, d.dir))
	}
	return errors.Join(err, os.Remove(d.image))
}
