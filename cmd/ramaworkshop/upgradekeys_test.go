//go:build unix

package main

import (
	"fmt"
	"testing"
)

// marshaledKeysSource stores a set element whose unexported field is zero. Its verb receives further declarations.
const marshaledKeysSource = `package keys

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Tag struct {
	ID   int
	note string
}

func (t Tag) MarshalBinary() ([]byte, error) { return []byte(t.note), nil }

func (t *Tag) UnmarshalBinary(b []byte) error {
	t.note = string(b)
	return nil
}

func tag(id int) Tag { return Tag{ID: id} }

var Tags = Module("Tags", func(setup *Setup, topologies *Topologies) {
	%s
	setup.DeclareDepot("*ids", Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$tags", MapSchema(String, SetSchema(Object)))
	s.Source("*ids", "*id",
		HashPartition("all"),
		LocalTransform("$$tags", Key("all"), NoneElem, TermVal(Call(tag, "*id"))))
})
`

// TestUpgradeOfKeysWithoutBinary covers keys that an early release may have stored without their unexported fields.
// Only one of the two workers has such a key, and the other one's start must not count as a confirmation.
func TestUpgradeOfKeysWithoutBinary(t *testing.T) {
	const confirmation = `setup.ConfirmTypeChange("$$tags", "key Tag")`
	old, current := newUpgrade(t)
	unchanged := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, ""))
	confirmed := sourceFile(t, "tags.go", fmt.Sprintf(marshaledKeysSource, confirmation))
	old.startCluster(1)
	old.expect("is running", "deploy", "--action", "launch", "--source", unchanged,
		"--tasks", "2", "--threads", "2", "--workers", "2")
	old.expect("processed", "append", "Tags", "*ids", "1")
	current.upgrade()

	current.expectEventually(confirmation, "status", "Tags")
	current.expect("!"+confirmation, "deploy", "--action", "update", "--source", unchanged)
	current.expect("is running", "deploy", "--action", "update", "--source", confirmed)
	current.expect("is running", "deploy", "--action", "update", "--source", unchanged)
	current.expect("Tag{id: 1}", "select", "Tags", "$$tags", `Key("all")`)
}
