package workshop

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// machineID returns a hash that distinguishes this machine from others. Sources that cannot be read are left out.
var machineID = sync.OnceValue(func() string {
	name, _ := os.Hostname()
	if runtime.GOOS == "darwin" { // the host name of a Mac can change with the network
		if local, err := exec.Command("/usr/sbin/scutil", "--get", "LocalHostName").Output(); err == nil {
			name = string(local)
		}
	}
	id, _ := os.ReadFile("/etc/machine-id")
	return fmt.Sprintf("%.8x", sha256.Sum256(append(id, name...)))
})

// here returns t as it applies to the folder's current path.
func (f *Folder) here(t shareTarget) shareTarget {
	t.Path = resolveSymlinks(f.Dir)
	return t
}

// secret returns the string from which the share ID and the upload token are derived. It differs between copies of a
// folder. On the machine that joined, it is the same as in earlier releases.
func (t shareTarget) secret() string {
	if t.Machine == "" || t.Machine == machineID() {
		return t.Seed + t.Path
	}
	return t.Seed + machineID() + t.Path
}

// id returns the share ID, which names the learner's file in a shared directory.
func (t shareTarget) id() string { return fmt.Sprintf("%.5x", sha256.Sum256([]byte(t.secret()))) }

// removeIfMoved removes the export that belongs to the folder's previous path. If the folder was copied rather than
// moved, the original still owns that export, so it is kept.
func (f *Folder) removeIfMoved(t shareTarget) error {
	if t.Path == "" || t == f.here(t) {
		return nil
	}
	original := &Folder{Dir: t.Path}
	if s, err := original.settings(); err != nil || s.Share.Seed == t.Seed && original.here(t) == t {
		return nil
	}
	return t.remove()
}

// followMove records the new path of a moved or copied folder. If that fails, the next export retries it.
func (f *Folder) followMove(t shareTarget) {
	if t.Path == "" || t == f.here(t) || f.removeIfMoved(t) != nil {
		return
	}
	_ = f.changeSettings(func(s *settings) {
		if s.Share == t {
			s.Share = f.here(t)
		}
	})
}

// pendingJoinFile holds the target of the last call of Share, until a call succeeds.
const pendingJoinFile = "share-pending"

// resumeJoin returns t, with the seed of the previous attempt to join it if that attempt failed. An export that timed
// out may still arrive, so a retry with a new seed would list the learner twice.
func (f *Folder) resumeJoin(t shareTarget) shareTarget {
	var pending shareTarget
	b, err := f.Kept(pendingJoinFile)
	if err == nil && json.Unmarshal(b, &pending) == nil {
		retry := t
		if retry.Seed = pending.Seed; retry == pending {
			return retry
		}
	}
	b, _ = json.Marshal(t)
	_ = durable.WriteFile(f.state(pendingJoinFile), b, 0o600) // Share reports a folder that is not writable
	return t
}
