package main

import (
	"cmp"
	"compress/gzip"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// output is a file to which a command writes its result. A regular file is first written under a temporary name, so
// that a failed command leaves no partial file and keeps any existing file. Devices, pipes and descriptors are written
// directly.
type output struct {
	io.Writer
	f *os.File
	// name is the path that the user gave. target is the same path with symbolic links resolved.
	name, target string
	// temporary is the path of the temporary file that will replace the target. It is "" if the target is written
	// directly.
	temporary string
}

// createOutput opens an output file. The name "-" means standard output. A new file gets the permissions perm.
func createOutput(ctx context.Context, name string, perm fs.FileMode) (*output, error) {
	o := &output{name: name, f: os.Stdout}
	if name != "-" {
		// Make the call interruptible, because opening a named pipe blocks until the pipe has a reader.
		if err := unlessInterrupted(ctx, func() error { return o.open(perm) }); err != nil {
			return nil, writeError(name, err)
		}
	}
	o.Writer = o.f
	return o, nil
}

// writeOutput creates an output file, lets the callback write to it, and closes it with output.finish.
func writeOutput(ctx context.Context, name string, perm fs.FileMode, write func(o *output) error) error {
	o, err := createOutput(ctx, name, perm)
	if err != nil {
		return err
	}
	return o.finish(write(o))
}

// hasContent reports whether name refers to a non-empty regular file.
func hasContent(name string) bool {
	info, err := os.Stat(name)
	return name != "-" && err == nil && info.Mode().IsRegular() && info.Size() > 0
}

func writeError(name string, err error) error {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		err = p.Err // remove the path from the error, because it may name the temporary file
	}
	if dir := filepath.Dir(name); errors.Is(err, fs.ErrNotExist) && !exists(dir) {
		return fmt.Errorf("cannot write %s: the directory %s does not exist; create it first", name, dir)
	}
	return fmt.Errorf("cannot write %s: %w", name, err)
}

// descriptorLink matches paths that refer to a file descriptor, such as /dev/fd/1. For a path under /proc, it captures
// the process ID.
var descriptorLink = regexp.MustCompile(`^/(?:dev|proc/(\d+)(?:/task/\d+)?)/fd/(\d+)$`)

// followLinks resolves the symbolic links in a path. It stops early at a file descriptor path, such as /dev/fd/1. The
// resulting file need not exist.
func followLinks(name string) (string, error) {
	for range 40 {
		// Use Split, because filepath.Dir would remove ".." elements before the symbolic links are resolved.
		dir, base := filepath.Split(name)
		dir, err := filepath.EvalSymlinks(cmp.Or(dir, "."))
		if err != nil {
			return "", err
		}
		name = filepath.Join(dir, base)
		target, err := os.Readlink(name)
		if err != nil || descriptorLink.MatchString(name) {
			return name, nil
		}
		if name = target; !filepath.IsAbs(target) {
			name = dir + string(filepath.Separator) + target
		}
	}
	return "", syscall.ELOOP
}

func (o *output) open(perm fs.FileMode) (err error) {
	if o.target, err = followLinks(o.name); err != nil {
		return err
	}
	if m := descriptorLink.FindStringSubmatch(o.target); m != nil {
		// Atoi can fail only if the number is too large. It then returns the largest int, which is not a valid
		// descriptor, so the error needs no check here.
		fd, _ := strconv.Atoi(m[2])
		switch own := m[1] == "" || m[1] == strconv.Itoa(os.Getpid()); {
		case !own:
			o.f, err = os.OpenFile(o.target, os.O_WRONLY|os.O_APPEND, 0)
		// The output is a descriptor that this process inherited from the shell. Write to it directly. Reopening the
		// file by name would lose the shell's position in the file.
		case fd != 1:
			o.f, err = inheritedFile(fd, o.name)
		}
		return err
	}
	info, err := os.Stat(o.target)
	if errors.Is(err, fs.ErrNotExist) {
		return o.createTemporary(filepath.Dir(o.target), perm)
	} else if err != nil {
		return err
	}
	if o.f, err = os.OpenFile(o.target, os.O_WRONLY, 0); err != nil || !info.Mode().IsRegular() {
		return err
	}
	o.f.Close() // opened only to check write permission
	if filepath.Ext(o.target) == ".go" {
		return errors.New("it is a Go file, which would be overwritten; choose another name")
	}
	err = o.createTemporary(filepath.Dir(o.target), info.Mode().Perm())
	if errors.Is(err, fs.ErrPermission) || oserr.Is(err, syscall.EROFS) {
		return o.createTemporary(os.TempDir(), 0o600)
	} else if err == nil {
		// Give the new file the permissions of the file that it replaces, regardless of the umask. Ignore the error,
		// because some file systems do not support permissions.
		_ = o.f.Chmod(info.Mode().Perm())
	}
	return err
}

func (o *output) createTemporary(dir string, perm fs.FileMode) (err error) {
	o.temporary = filepath.Join(dir, fmt.Sprintf("%.50s.%.8s.partial", filepath.Base(o.target), rand.Text()))
	o.f, err = os.OpenFile(o.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	return err
}

// compressByName compresses the output if its name ends in .gz.
func (o *output) compressByName() {
	if strings.EqualFold(filepath.Ext(o.name), ".gz") {
		o.Writer = gzip.NewWriter(o.f)
	}
}

func (o *output) isStdout() bool { return o.f == os.Stdout }

// finish closes the output, and returns the first error. err is the error from writing the output, if any.
//
// If the output went to a temporary file, that file replaces the target on success, and is deleted on failure.
func (o *output) finish(err error) error {
	if z, ok := o.Writer.(*gzip.Writer); ok && err == nil {
		err = z.Close()
	}
	if o.isStdout() {
		return err
	}
	if err == nil && o.temporary != "" {
		err = o.f.Sync()
	}
	if err = cmp.Or(err, o.f.Close()); o.temporary == "" {
		return err
	}
	defer os.Remove(o.temporary) // has no effect if the file has been renamed
	if err != nil {
		return err
	}
	// Rename the temporary file to the target if possible. Copy the content instead if the two files are in different
	// directories, or if the rename is refused (for example, because the target is a mount point).
	sameDir := filepath.Dir(o.temporary) == filepath.Dir(o.target)
	if sameDir {
		err = durable.Rename(o.temporary, o.target)
	}
	if !sameDir || oserr.Is(err, syscall.EBUSY) || errors.Is(err, fs.ErrPermission) {
		err = o.overwrite()
	}
	if err != nil {
		return writeError(o.name, err)
	}
	return nil
}

// overwrite copies the temporary file into the target.
func (o *output) overwrite() error {
	from, err := os.Open(o.temporary)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.OpenFile(o.target, os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return cmp.Or(err, to.Sync(), to.Close())
}
