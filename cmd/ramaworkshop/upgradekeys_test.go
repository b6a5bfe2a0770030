//go:build unix

package main

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released"
)

// marshaledKeysSource stores a set element whose unexported field is zero. Its row is too far from both ends of the
// PState to be in a sample. The verb receives further declarations.
const marshaledKeysSource = `package keys

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Tag struct {
	ID   int
	note string
}

func (t Tag) MarshalBinary() ([]byte, error) { return []byte(t.note), nil }

func (t *Tag) UnmarshalBinary(b []byte) error {
	t.note = string(b)
	return nil
}

func tags(id int) any {
	if id == 2000 {
		return Set{Tag{ID: id}}
	}
	return Set{}
}

var Tags = Module("Tags", func(setup *Setup, topologies *Topologies) {
	%s
	setup.DeclareDepot("*counts", Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$tags", MapSchema(Long, Object))
	s.Source("*counts", "*count",
		ops.Range(0, "*count").Out("*id"),
		HashPartition("*id"),
		LocalTransform("$$tags", Key("*id"), TermVal(Call(tags, "*id"))))
})
`

const keysConfirmation = `setup.ConfirmTypeChange("$$tags", "key Tag")`

// TestUpgradeOfKeysWithoutBinary covers keys that an early release may have stored without their unexported fields.
// Only one of the two workers has such a key, and the other one's start must not count as a confirmation.
func TestUpgradeOfKeysWithoutBinary(t *testing.T) {
	for _, release := range []string{"v0.2.0", "v0.12.0"} {
		t.Run(release+" launched", func(t *testing.T) { testUpgradeOfKeys(t, release, "launch") })
		t.Run(release+" updated", func(t *testing.T) { testUpgradeOfKeys(t, release, "update") })
	}
}

// testUpgradeOfKeys upgrades a module whose last deployment had the given action.
func testUpgradeOfKeys(t *testing.T, release, action string) {
	old, current := newUpgradeFrom(t, release)
	unchanged := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, ""))
	confirmed := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, keysConfirmation))
	old.startCluster(1)
	old.expect("", "deploy", "--action", "launch", "--source", unchanged,
		"--tasks", "2", "--threads", "2", "--workers", "2")
	if action == "update" {
		old.expect("", "deploy", "--action", "update", "--source", unchanged)
	}
	old.expect("", "append", "Tags", "*counts", "4000")
	current.upgrade()

	current.expectEventually(keysConfirmation, "status", "Tags")
	current.expect("!"+keysConfirmation, "deploy", "--action", "update", "--source", unchanged)
	current.expect("is running", "deploy", "--action", "update", "--source", confirmed)
	current.expect("is running", "deploy", "--action", "update", "--source", unchanged)
	current.expect("Tag{id: 2000}", "select", "Tags", "$$tags", `Key(2000)`)
}

// The backup's metadata describes only a sample of the rows that v0.2.0 wrote.
func TestUpgradeOfKeysInBackup(t *testing.T) {
	old, current := newUpgradeFrom(t, "v0.2.0")
	unchanged := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, ""))
	confirmed := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, keysConfirmation))
	backups := t.TempDir()
	old.startCluster(1)
	old.expect("", "deploy", "--action", "launch", "--source", unchanged,
		"--tasks", "2", "--threads", "2", "--workers", "2")
	old.expect("", "append", "Tags", "*counts", "4000")
	old.executable = released.Executable(t, "v0.12.0")
	old.upgrade()
	old.expectEventually("Tag{id: 2000}", "select", "Tags", "$$tags", `Key(2000)`)
	old.expect("", "backup", "Tags", "--to", backups)
	old.expect("", "destroy", "Tags")
	current.upgrade()

	current.expect("!"+keysConfirmation, "restore", "Tags", "--from", backups)
	current.expect("is running", "restore", "Tags", "--from", backups, "--source", confirmed)
	current.expect("Tag{id: 2000}", "select", "Tags", "$$tags", `Key(2000)`)
}
