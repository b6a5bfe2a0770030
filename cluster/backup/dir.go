package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/binaries"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// ErrDamaged means that a file of a backup is missing, truncated or altered.
var ErrDamaged = errors.New("is damaged")

// Dir gives access to the backups of one module in a backup directory.
type Dir struct {
	root, module string
	path         string // the module's subdirectory
}

const (
	manifestSuffix = ".manifest"
	// idLayout is the time layout of backup IDs. With this layout, IDs sort chronologically.
	idLayout = "20060102-150405.000"
)

var (
	unportable = regexp.MustCompile(`[^\w-]`)
	moduleDir  = regexp.MustCompile(`^([\w-]+)-[0-9a-f]{8}$`)
)

// At returns the Dir for a module's backups under the given root directory. The module's backup directory need not
// exist yet.
func At(root, module string) *Dir {
	// Append a hash of the module name, so that different modules never share a directory. Without it, "a.b" and "a_b"
	// would collide, as would "A" and "a" on a case-insensitive file system.
	sum := sha256.Sum256([]byte(module))
	name := fmt.Sprintf("%.64s-%x", unportable.ReplaceAllString(module, "_"), sum[:4])
	return &Dir{root: root, module: module, path: filepath.Join(root, name)}
}

// Sibling returns the Dir for another module's backups under the same root directory.
func (d *Dir) Sibling(module string) *Dir { return At(d.root, module) }

// IDs returns the IDs of the backups, oldest first.
func (d *Dir) IDs() (ids []string, err error) {
	entries, err := os.ReadDir(d.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		id, ok := strings.CutSuffix(e.Name(), manifestSuffix)
		if _, parseErr := time.Parse(idLayout, id); ok && parseErr == nil {
			ids = append(ids, id)
		}
	}
	return ids, err
}

// Manifest reads the manifest of the backup with the given ID, or of the latest backup if id is empty. If the latest
// manifest is unreadable, Manifest fails instead of trying an older one.
func (d *Dir) Manifest(id string) (*Manifest, error) {
	if file := d.fileInPath(); strings.HasSuffix(file, manifestSuffix) {
		return nil, fmt.Errorf("--from %s: expected the backup directory, but this is the manifest of one backup: use "+
			"--from %s --id %s", d.root, filepath.Join(file, "..", ".."),
			strings.TrimSuffix(filepath.Base(file), manifestSuffix))
	} else if file != "" {
		return nil, fmt.Errorf(`--from %s: %s is not a directory: specify the directory that was passed to "ramaworkshop `+
			`backup --to". If the file is an archive of that directory, unpack it first`, d.root, file)
	}
	ids, err := d.IDs()
	switch id = strings.TrimSuffix(id, manifestSuffix); {
	case err != nil:
		return nil, err
	case len(ids) == 0:
		return nil, d.noBackupsError()
	case id == "":
		id = ids[len(ids)-1]
	case !slices.Contains(ids, id):
		return nil, fmt.Errorf("module %s has no backup %q in %s; its latest backups are %s", d.module, id, d.root,
			strings.Join(ids[max(0, len(ids)-10):], ", "))
	}
	return d.read(id)
}

// fileInPath returns the part of d.path that is a file instead of a directory, such as "a.txt" in "a.txt/backups". It
// returns "" if there is none.
func (d *Dir) fileInPath() string {
	for path := d.path; path != filepath.Dir(path); path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			return path
		}
	}
	return ""
}

func (d *Dir) read(id string) (*Manifest, error) {
	name := filepath.Join(d.path, id+manifestSuffix)
	file, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	m, err := decodeManifest(file)
	switch {
	case errors.As(err, new(newerFormatError)):
		return nil, fmt.Errorf("%s %w", name, err)
	case err != nil:
		return nil, d.damagedError(id, name, err)
	case m.Module != d.module || m.ID != id:
		return nil, d.damagedError(id, name, fmt.Errorf("belongs to backup %s of module %s", m.ID, m.Module))
	}
	return m, nil
}

func (d *Dir) noBackupsError() error {
	entries, err := os.ReadDir(d.root)
	if err != nil {
		return fmt.Errorf("cannot read the backup directory: %w", err)
	}
	var others []string
	for _, e := range entries {
		if e.Name() == filepath.Base(d.path) {
			return fmt.Errorf("%s has no manifest: no backup of module %s was completed, or its manifest was removed",
				d.path, d.module)
		} else if m := moduleDir.FindStringSubmatch(e.Name()); m != nil {
			others = append(others, m[1])
		}
	}
	if others != nil {
		return fmt.Errorf("%s has no backup of module %s, only of %s", d.root, d.module, strings.Join(others, ", "))
	}
	return fmt.Errorf(`%s has no backups: specify the directory that was passed to "ramaworkshop backup --to"`, d.root)
}

func (d *Dir) damagedError(id, file string, problem error) error {
	return fmt.Errorf("backup %s of module %s %w: %s %w. Replace the file with an intact copy, or select another backup "+
		"with --id", id, d.module, ErrDamaged, file, problem)
}

func (d *Dir) chunkFile(name Hash) string {
	return filepath.Join(d.path, "chunks", name.String()[:2], name.String())
}

// readChunk reads and verifies a chunk file, and returns its compressed content. The backup ID is for error messages.
func (d *Dir) readChunk(id string, name Hash) ([]byte, error) {
	file, err := os.ReadFile(d.chunkFile(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, d.damagedError(id, d.chunkFile(name), errors.New("is missing"))
	} else if err != nil {
		return nil, err
	}
	if _, err := decompress(name, file); err != nil {
		return nil, d.damagedError(id, d.chunkFile(name), err)
	}
	return file, nil
}

// Binaries returns the store for the binaries of a compiled module. All backups of the module share the store.
func (d *Dir) Binaries() binaries.Store {
	return binaries.Store{Dir: filepath.Join(d.path, "binaries")}
}

// Verify reads and checks the binary and all chunks of a backup.
func (d *Dir) Verify(ctx context.Context, m *Manifest) error {
	if m.Binary != nil {
		err := d.Binaries().Verify(*m.Binary)
		if errors.Is(err, binaries.ErrMissing) || errors.Is(err, binaries.ErrCorrupt) {
			return d.damagedError(m.ID, d.Binaries().Path(*m.Binary), err)
		} else if err != nil {
			return err
		}
	}
	return parallel(ctx, m.Tasks, func(ctx context.Context, task int) error {
		for _, name := range m.Chunks[task] {
			if _, err := d.readChunk(m.ID, name); err != nil {
				return err
			}
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
		}
		return nil
	})
}

// Create creates the module's subdirectory durably, unless it exists.
func (d *Dir) Create() error {
	if file := d.fileInPath(); file != "" {
		return fmt.Errorf("--to %s: %s is not a directory, and a backup consists of many files: specify a directory, "+
			"which need not exist yet", d.root, file)
	}
	if err := makeDir(filepath.Join(d.path, "chunks")); err != nil {
		return fmt.Errorf("cannot create the backup directory: %w", err)
	}
	return nil
}

func makeDir(dir string) error {
	err := os.Mkdir(dir, 0o700)
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		if err = makeDir(parent); err == nil {
			err = os.Mkdir(dir, 0o700)
		}
	}
	if errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}

// writeChunk stores a chunk durably. It overwrites an existing file, because that file may be damaged.
func (d *Dir) writeChunk(name Hash, file []byte) error {
	if err := makeDir(filepath.Dir(d.chunkFile(name))); err != nil {
		return err
	}
	return durable.WriteFile(d.chunkFile(name), file, 0o600)
}

// commit gives a manifest its ID and stores it, which completes the backup.
func (d *Dir) commit(m *Manifest) error {
	ids, err := d.IDs()
	if err != nil {
		return err
	}
	m.Format, m.ID = Format, m.Time.UTC().Format(idLayout)
	// IDs are timestamps and must increase. If the clock was set back, use the previous ID plus a millisecond.
	if n := len(ids); n > 0 && m.ID <= ids[n-1] {
		latest, _ := time.Parse(idLayout, ids[n-1]) // cannot fail, because d.IDs returns only valid IDs
		m.ID = latest.Add(time.Millisecond).Format(idLayout)
	}
	file, err := m.encode()
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(d.path, m.ID+manifestSuffix), file, 0o600)
}
