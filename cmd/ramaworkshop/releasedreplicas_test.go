//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// ledgerSource is the source file of the Ledger module, which wrote the test data in second/, third/ and twelfth/.
const ledgerSource = releasedData + "second/ledger/ledger.go"

// TestReleasedReplicasKilled checks that this version can open replica data from an earlier release. The replicas were
// killed, so their latest records exist only in the write-ahead logs.
func TestReleasedReplicasKilled(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	checkReleasedReplicas(t, "third/killed")
}

func TestReleasedReplicasStopped(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	checkReleasedReplicas(t, "third/stopped")
}

// checkReleasedReplicas starts a replicated cluster on data from an earlier release. It checks that every replica opens
// its existing data, and that none is discarded and rebuilt.
func checkReleasedReplicas(t *testing.T, archive string) {
	c := unpackReleased(t, archive)
	replicas := func() []string {
		dirs, _ := filepath.Glob(filepath.Join(c.dir, "node?", "modules", "*", "?.*"))
		return dirs
	}
	before := replicas()
	c.start(3)
	c.checkLedger()
	c.awaitRunning("Ledger")
	c.run("verify", "Ledger")
	if after := replicas(); len(before) != 6 || !slices.Equal(before, after) {
		t.Errorf("the replicas were %q, and are now %q", before, after)
	}
}

func TestReleasedBackupAndExport(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, release := range []string{"third", "twelfth"} {
		t.Run(release, func(t *testing.T) { testReleasedBackupAndExport(t, release) })
	}
}

func testReleasedBackupAndExport(t *testing.T, release string) {
	t.Parallel()
	c := unpackReleased(t, release+"/saved")
	c.start(1)
	if err := os.Mkdir(filepath.Join(c.dir, "tokens"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, role := range []string{"read", "append"} {
		token := c.run("token", "create", "--role", role, "--name", role)
		if err := os.WriteFile(filepath.Join(c.dir, "tokens", role), token, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.run("restore", "Ledger", "--from", filepath.Join(c.dir, "backup"), "--replication-factor", "1", "--workers", "1")
	for object, file := range map[string]string{"*payments": "payments.jsonl", "$$received": "received.jsonl"} {
		c.run("export", "Ledger", object, "--file", filepath.Join(c.dir, "again.jsonl"))
		sorted := func(name string) []string { return slices.Sorted(strings.SplitSeq(c.file(name), "\n")) }
		if got, want := sorted("again.jsonl"), sorted(file); !slices.Equal(got, want) {
			t.Errorf("the export of %s is %q, want %q", object, got, want)
		}
	}
	c.checkLedger()

	c.run("destroy", "Ledger")
	c.run("deploy", "--action", "launch", "--source", ledgerSource, "--tasks", "4")
	c.run("append", "Ledger", "*payments", "--file", filepath.Join(c.dir, "payments.jsonl"))
	c.eventually("the import is processed", func() bool { return c.total() == "1830" })
	c.checkSent(60)
	c.checkDepot(60)
}

// TestReleasedCompiledModule checks that this version can open data that a compiled module wrote under an earlier
// release. The module's executable is large, so the test data leaves it out. To get the workers running, the test
// updates the module from source.
func TestReleasedCompiledModule(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	c := unpackReleased(t, "third/compiled")
	check := exec.CommandContext(t.Context(), "ramaworkshop", "restore", "Ledger", "--check", "--from",
		filepath.Join(c.dir, "backup"))
	if out, err := check.CombinedOutput(); err == nil || !strings.Contains(string(out), "binaries") ||
		!strings.Contains(string(out), "is missing") {
		t.Errorf("the check of the backup did not get as far as the executable: %v\n%s", err, out)
	}
	c.start(1, "--allow-native")
	c.eventually("the workers cannot start", func() bool {
		c.last = string(c.run("modules", "--json"))
		return strings.Contains(c.nodes[0].output(), "was compiled with ramaworkshop v0.12.0 or earlier") &&
			strings.Contains(c.last, `"down"`)
	})
	c.run("deploy", "--action", "update", "--source", ledgerSource)
	c.checkLedger()
	c.checkTokens()
}
