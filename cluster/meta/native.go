package meta

import (
	"regexp"
	"slices"
	"unicode/utf8"
)

// Binary identifies the executable of a compiled module. The nodes store the file itself, outside the Raft log.
type Binary struct {
	Hash string `json:"hash"` // the SHA-256 of the file
	Size int64  `json:"size"`
	// Platform is GOOS/GOARCH, and Protocol is the api.Protocol of the release that the binary was built against.
	Platform string `json:"platform"`
	Protocol string `json:"protocol"`
}

// ValidHash reports whether a string is a result of Hash.
var ValidHash = regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString

// Deployment holds the binary and the settings of a launch or update. Conductors of earlier releases would silently
// ignore these fields. Commands and states that set them are therefore stored in a format that those releases refuse.
type Deployment struct {
	// Binary is nil for an interpreted module. The source of a compiled module only declares its types.
	Binary *Binary `json:"binary,omitempty"`
	// Settings is never modified in place. In an Update, nil keeps the current settings.
	Settings map[string]string `json:"settings,omitzero"`
}

// Plain reports whether the deployment has neither a binary nor settings. Every release can run such a deployment.
func (d Deployment) Plain() bool { return d.Binary == nil && len(d.Settings) == 0 }

// DeploymentOf returns the deployment that an action carries, which is zero for most actions.
func DeploymentOf(a Action) Deployment {
	if c, ok := a.(interface{ deployment() Deployment }); ok {
		return c.deployment()
	}
	return Deployment{}
}

func (d Deployment) deployment() Deployment { return d }

// maxSettingsBytes is the limit on the keys and values of a module's settings, in bytes.
const maxSettingsBytes = 64 << 10

var settingKey = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)

// Check returns an error if a deployment would be refused.
func (d Deployment) Check() error {
	if d.Binary != nil && (!ValidHash(d.Binary.Hash) || d.Binary.Size <= 0) {
		return refuse(ErrSource, "invalid binary: expected a SHA-256 in hexadecimal and a positive size")
	}
	size := 0
	var invalid []string
	for key, v := range d.Settings {
		if size += len(key) + len(v); !settingKey.MatchString(key) || !utf8.ValidString(v) {
			invalid = append(invalid, key)
		}
	}
	switch {
	case invalid != nil:
		return refuse(ErrSource, "invalid setting %.100q: a key consists of letters, digits, periods, hyphens and "+
			"underscores, and a value must be valid UTF-8", slices.Min(invalid))
	case size > maxSettingsBytes:
		return refuse(ErrSource, "the settings have %d bytes, but the limit is %d because every conductor stores a copy",
			size, maxSettingsBytes)
	}
	return nil
}

// Deployments yields the deployments of the module's instances, including one that a rollback would bring back.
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

// Placement returns the name of the module that an action places on nodes, and a pointer to the action's list of
// candidate nodes. The pointer is nil for an update, which keeps the module's nodes. Both results are zero for an
// action that places nothing.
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
