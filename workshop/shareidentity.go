package workshop

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A class knows a learner by a secret in the learner's folder. The secret stays the same when the host name, the URL
// or the class changes, and while sharing is off.
//
// Copies of a folder or of a disk image have the same secret, and a folder cannot always tell that it is a copy. So it
// takes a new secret after every change that suggests a second learner: another name, path or machine ID. Unless the
// folder is evidently a copy, it also removes the export of its old secret. If another copy still uses that secret,
// its next export restores the entry.

// machine holds hashes that describe a computer.
type machine struct {
	// Host changes with the host name, and with System.
	Host string `json:"host"`
	// System changes with /etc/machine-id. It is empty if v0.5.0 recorded the machine.
	System string `json:"system,omitempty"`
}

// thisMachine leaves out sources that cannot be read. It is not cached, because the host name can change.
var thisMachine = func() machine {
	name, _ := os.Hostname()
	if runtime.GOOS == "darwin" { // the host name of a Mac can change with the network
		if local, err := exec.Command("/usr/sbin/scutil", "--get", "LocalHostName").Output(); err == nil {
			name = string(local)
		}
	}
	id, _ := os.ReadFile("/etc/machine-id")
	hash := func(s string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(s))) }
	return machine{Host: hash(string(id) + name), System: hash(string(id))}
}

// secret returns the string from which the share ID and the upload token are derived.
func (t shareTarget) secret() string { return t.Seed + t.Path }

// id returns the share ID, which names the learner's file in a shared directory.
func (t shareTarget) id() string { return fmt.Sprintf("%.5x", sha256.Sum256([]byte(t.secret()))) }

// identify gives s.Share a new secret if it needs one, and records the present name, path and machine. It reports
// whether the folder is a copy, whose previous export belongs to the original.
func (f *Folder) identify(s *settings) (copied bool) {
	old, t := s.Share, &s.Share
	t.Name, t.Path, t.On = s.Name, resolveSymlinks(f.Dir), thisMachine()
	renamed := NormalizeName(old.Name) != NormalizeName(t.Name)
	anonymousJoin := !old.on() && t.Name == "" // no name would distinguish the copies
	if old.Seed != "" && !renamed && !old.relocated(t.Path, t.On) && !anonymousJoin {
		return false
	}
	t.Seed = rand.Text()
	switch {
	case !old.on():
	case renamed && old.On.Host != t.On.Host, old.Path != t.Path && old.inUseAtItsPath():
		s.Leftovers = nil
		return true
	default:
		s.Leftovers = append(s.Leftovers, old)
	}
	return false
}

// relocated reports whether the last export came from another path or another machine ID.
func (t shareTarget) relocated(path string, on machine) bool {
	return t.Path != path || t.On.System != "" && t.On.System != on.System
}

// checkIdentity warns the learner if the folder may be a copy that would share progress under its original's name.
func (f *Folder) checkIdentity() {
	s, _ := f.settings() // checkSettings reports the error
	if !s.Share.on() || s.Name == "" {
		return
	}
	f.upgradeSharing(&s)
	if s.Share.relocated(resolveSymlinks(f.Dir), thisMachine()) {
		f.note(value.Escape(fmt.Sprintf(`This folder was copied or moved, and shares its progress as %s at %s. `+
			`If you are someone else, run "ramaworkshop progress share --name NAME".`, s.Name, s.Share.place())))
	}
}

// inUseAtItsPath reports whether the folder at t.Path may still export with t's secret.
func (t shareTarget) inUseAtItsPath() bool {
	s, err := (&Folder{Dir: t.Path}).settings()
	return err != nil || s.Share.Seed == t.Seed && resolveSymlinks(t.Path) == t.Path
}

// upgradeSharing converts the sharing settings of v0.4.0 and v0.5.0. The secret remains the one that they use.
func (f *Folder) upgradeSharing(s *settings) {
	t := &s.Share
	if t.Seed == "" {
		// v0.5.0 kept a failed join in this file. Its export may have arrived, so the next join must replace it.
		var failed shareTarget
		if b, err := f.Kept("share-pending"); err == nil && json.Unmarshal(b, &failed) == nil {
			t.Seed, t.Path = failed.Seed, failed.Path
		}
	}
	if t.Seed == "" || t.On.Host != "" {
		return
	}
	host := thisMachine().Host
	t.Name, t.Path, t.On.Host = s.Name, cmp.Or(t.Path, resolveSymlinks(f.Dir)), cmp.Or(t.JoinedOn, host)
	t.JoinedOn = ""
	if t.On.Host != host { // v0.5.0 exported under a second secret after a change of the host name
		s.Leftovers = append(s.Leftovers, *t)
		t.Seed += host
	}
}
