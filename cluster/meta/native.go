package meta

import (
	"regexp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// Binary identifies the executable of a compiled module. The nodes store the file itself, outside the Raft log.
type Binary struct {
	Hash string `json:"hash"` // the SHA-256 of the file
	Size int64  `json:"size"`
	// Platform is the binary's GOOS/GOARCH, such as "linux/amd64".
	Platform string `json:"platform"`
	// Protocol and Release are the protocol.Version that the binary was built against.
	Protocol string `json:"protocol"`
	Release  string `json:"release,omitempty"`
}

// Version returns the release that the binary was built against.
func (b *Binary) Version() protocol.Version { return protocol.Parse(b.Protocol, b.Release) }

// OtherProtocol reports whether the binary cannot run in a cluster of this release. It is false for the nil Binary of
// an interpreted module.
func (b *Binary) OtherProtocol() bool { return b != nil && b.Version().Number != protocol.Number }

// ValidHash reports whether a string has the form of a SHA-256 in lowercase hexadecimal.
var ValidHash = regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString

// Deployment holds the binary and the settings of a launch or update.
type Deployment struct {
	// Binary identifies the module's executable, or is nil if the module is interpreted. Since the executable holds the
	// code, the source stored with it has only type declarations.
	Binary *Binary `json:"binary,omitempty"`
	// Settings holds the module's key-value settings. The map must not be modified. In an Update action, nil means that
	// the current settings are kept.
	Settings map[string]string `json:"settings,omitzero"`
}

// DeploymentOf returns the binary and settings of an action such as a launch or an update. For an action without a
// Deployment, it returns the zero value.
func DeploymentOf(a Action) Deployment {
	if c, ok := a.(interface{ deployment() Deployment }); ok {
		return c.deployment()
	}
	return Deployment{}
}

func (d Deployment) deployment() Deployment { return d }

// Deployments yields the Deployment of each of the module's instances, including the previous instance that is kept for
// a rollback.
func (m *Module) Deployments(yield func(Deployment) bool) {
	for _, i := range append(slices.Clone(m.Instances), m.Before) {
		if i != nil && !yield(i.Deployment) {
			return
		}
	}
}

// Binaries returns the hashes of the binaries that the modules refer to.
func (s *State) Binaries() map[string]bool {
	hashes := map[string]bool{}
	for _, m := range s.Modules {
		for d := range m.Deployments {
			if d.Binary != nil {
				hashes[d.Binary.Hash] = true
			}
		}
	}
	return hashes
}

// Placement returns an action's module, and a pointer to the action's list of candidate nodes for new workers.
//
// The pointer is nil for an Update, which keeps the current nodes. Both results are zero if the action starts no
// workers.
func Placement(a Action) (module string, nodes *[]string) {
	if p, ok := a.(interface{ placement() (string, *[]string) }); ok {
		return p.placement()
	}
	return "", nil
}

func (l *Launch) placement() (string, *[]string)  { return l.Module, &l.Nodes }
func (u *Update) placement() (string, *[]string)  { return u.Module, nil }
func (s *Scale) placement() (string, *[]string)   { return s.Module, &s.Nodes }
func (x *Replace) placement() (string, *[]string) { return x.Module, &x.Nodes }
func (x *Rebuild) placement() (string, *[]string) { return x.Module, &x.Nodes }
