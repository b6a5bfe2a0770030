package meta

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"
)

// Command changes the State.
type Command struct {
	// ID is a random idempotency key. A retry of the command has the same ID.
	ID string
	// By is the user who issued the command, for the operation log.
	By string
	// At is the time at which the command was issued.
	At time.Time
	Do Action
	// Revision selects the rules by which the command is applied. The lead conductor sets it.
	Revision int
}

// Revision is the latest revision of the rules by which commands are applied. Each command in a Raft log keeps its
// revision, so that the log always replays to the same state. Revision 1 has these changes:
//   - Preferred leaders are spread across modules.
//   - Rebuild works during an update or scaling, prefers an undamaged survivor, and spares workers that can recover.
//   - Update does not wait for a quorum that cannot form, and Mend also replaces workers that hang while they start.
//   - Restore.Pending takes effect.
const Revision = 1

// Action is the state change that a Command requests. The actions map lists all implementations.
type Action interface {
	// apply makes the change in d, a copy-on-write copy of the State. If the action creates a module instance, apply
	// returns the instance's number. On error, d is discarded.
	apply(d *draft) (instance uint64, err error)
}

// actions maps the stored name of each kind of Action to its constructor. The names must never change.
var actions = map[string]func() Action{
	"found":        func() Action { return &Found{} },
	"launch":       func() Action { return &Launch{} },
	"update":       func() Action { return &Update{} },
	"mend":         func() Action { return &Mend{} },
	"scale":        func() Action { return &Scale{} },
	"destroy":      func() Action { return &Destroy{} },
	"report":       func() Action { return &Report{} },
	"gone":         func() Action { return &Gone{} },
	"keep":         func() Action { return &SetMetadata{} },
	"set-option":   func() Action { return &SetOption{} },
	"create-token": func() Action { return &CreateToken{} },
	"revoke-token": func() Action { return &RevokeToken{} },
	"note":         func() Action { return &Note{} },

	"launch-replicated": func() Action { return &LaunchReplicated{} },
	"scale-replicated":  func() Action { return &ScaleReplicated{} },
	"rebuild":           func() Action { return &Rebuild{} },
	"replace":           func() Action { return &Replace{} },
	"restore":           func() Action { return &Restore{} },
	"set-removed":       func() Action { return &SetRemoved{} },
}

// Apply returns the state that results from a command. If the command fails or was already applied, Apply returns s
// unchanged. Errors are of type *Refusal.
func (s *State) Apply(c Command) (*State, Answer, error) {
	if i := slices.IndexFunc(s.Done, func(d Done) bool { return d.ID == c.ID }); i >= 0 && c.ID != "" {
		return s, s.Done[i].Answer, nil
	}
	next := *s
	next.Modules = maps.Clone(s.Modules)
	if next.Modules == nil {
		next.Modules = map[string]*Module{}
	}
	if next.sources == nil {
		next.sources = map[string][]byte{}
	}
	d := &draft{State: &next, at: c.At.UTC(), by: c.By, revision: c.Revision}
	instance, err := c.Do.apply(d)
	if err != nil {
		return s, Answer{Version: s.Version}, err
	}
	d.pruneSources()
	next.Version++
	a := Answer{Version: next.Version, Instance: instance, Operation: d.operation}
	if c.ID != "" {
		next.Done = append(slices.Clone(s.Done[max(0, len(s.Done)+1-maxDoneEntries):]), Done{c.ID, a})
	}
	return &next, a, nil
}

// Applied reports whether the command with the given ID has already been applied.
func (s *State) Applied(id string) bool {
	return id != "" && slices.ContainsFunc(s.Done, func(d Done) bool { return d.ID == id })
}

// Hash returns the SHA-256 of a module's source code, in hexadecimal. The hash identifies the source.
func Hash(source []byte) string {
	sum := sha256.Sum256(source)
	return hex.EncodeToString(sum[:])
}

// Found is the Action that founds (bootstraps) a cluster by assigning its ID. Once the ID is set, the action has no
// effect, except as described at rejoinedPrefix.
type Found struct {
	Cluster string `json:"cluster"`
}

func (f *Found) apply(d *draft) (uint64, error) {
	if node, ok := strings.CutPrefix(f.Cluster, rejoinedPrefix); ok {
		return (&SetRemoved{Node: node}).apply(d)
	}
	if d.Cluster == "" {
		d.Cluster = f.Cluster
	}
	return 0, nil
}

// A Recovery rebuilds the cluster from one surviving conductor. The lost conductors may have assigned state versions
// and instance numbers that the survivor never saw. To avoid reusing them, a Recovery advances the two counters by
// these amounts.
const skippedVersions, skippedInstances = 1_000_000, 1000

// Recovery is the Action that restores a cluster from the state of one surviving node, after the quorum has been lost.
// It is applied offline and never appears in the Raft log.
type Recovery struct{ Node string }

func (r Recovery) apply(d *draft) (uint64, error) {
	d.Last += skippedInstances
	d.Version += skippedVersions
	d.logFinished("", "recover the cluster from node "+r.Node)
	return 0, nil
}
