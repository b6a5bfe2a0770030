package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
)

// Format is the backup format version that this release writes. Every later release must be able to restore backups in
// this format.
const Format = 2

// Manifest describes one backup. Its JSON field names are part of the backup format.
type Manifest struct {
	Format int       `json:"format"`
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Module string    `json:"module"`
	// Instance is the number of the deployment that was backed up. This number is also an upper bound on the module's
	// ID.
	Instance uint64 `json:"instance"`
	Origin

	Source  []byte          `json:"source"`
	Args    json.RawMessage `json:"args,omitempty"`
	Options []meta.Option   `json:"options,omitempty"`
	// Deployment holds the module's settings. For a compiled module, it also identifies the binary, which is stored in
	// Dir.Binaries.
	meta.Deployment
	// Metadata is the engine's description of the data. It holds the module's ID, and the numeric IDs and schemas of
	// the module's objects.
	Metadata []byte `json:"metadata"`

	Tasks       int `json:"tasks"`
	Threads     int `json:"threads"`
	Workers     int `json:"workers"`
	Replication int `json:"replication_factor"`

	// Needs lists the other modules that this module depends on through mirrors.
	Needs   []string       `json:"needs,omitempty"`
	Mirrors []MirrorOffset `json:"mirrors,omitempty"`
	// Chunks[i] lists the hashes of the chunks that hold task i's data, in key order.
	Chunks [][]Hash `json:"chunks"`
}

// MirrorOffset records how far a topology has read in one partition of another module's depot.
type MirrorOffset struct {
	Module    string `json:"module"`
	Depot     string `json:"depot"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
}

// Layout returns the placement of the tasks at the time of the backup.
func (m *Manifest) Layout() placement.Layout {
	return placement.Layout{Tasks: m.Tasks, Threads: m.Threads, Workers: m.Workers}
}

// manifestHeader returns the first line of a manifest file, which contains the SHA-256 of the body. The layout of this
// line is the same in all format versions.
func manifestHeader(body []byte) []byte {
	return fmt.Appendf(nil, "ramaworkshop backup %x\n", sha256.Sum256(body))
}

func (m *Manifest) encode() ([]byte, error) {
	body, err := json.Marshal(m)
	body = append(body, '\n')
	return append(manifestHeader(body), body...), err
}

// newerFormatError is the error for a manifest whose format is too new for this release. Its value is the format
// version.
type newerFormatError int

func (f newerFormatError) Error() string {
	return fmt.Sprintf("has format %d, but this release of ramaworkshop supports formats up to %d: use the release that "+
		"wrote it, or a newer one", int(f), Format)
}

func decodeManifest(file []byte) (*Manifest, error) {
	_, body, _ := bytes.Cut(file, []byte("\n"))
	if !bytes.HasPrefix(file, manifestHeader(body)) {
		return nil, errChecksum
	}
	m := &Manifest{}
	err := json.Unmarshal(body, m)
	switch {
	case m.Format > Format:
		// Check the format before err, because a newer format may be the reason why decoding failed.
		return nil, newerFormatError(m.Format)
	case err != nil:
		return nil, fmt.Errorf("is not a valid manifest (%w)", err)
	case m.Format < 1 || len(m.Chunks) != m.Tasks || len(m.Metadata) == 0 ||
		min(m.Tasks, m.Threads, m.Workers, m.Replication) < 1:
		return nil, errors.New("is not a complete manifest")
	}
	return m, nil
}
