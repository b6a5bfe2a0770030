package released

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/seventh/wallet"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestMigrationMarks resumes a migration that is not idempotent. Rows that v0.7.0 wrote ahead of its cursor must not be
// converted, neither by a read nor by the rewrite.
func TestMigrationMarks(t *testing.T) {
	c := NewCluster(OnDisk(unpackArchive(t, "seventh/library") + "/library"))
	defer c.Close()
	check := func(from int) {
		for id := from; id <= 20; id++ {
			checkSelect(t, c, "Wallet", "$$streamed", L{100 * id}, Key(id))
			checkSelect(t, c, "Wallet", "$$batched", L{100 * id}, Key(id))
		}
	}
	launch(t, c, 2, wallet.Stuck)
	check(8)
	update(t, c, wallet.Cents)
	suite.Eventually(t, "the migrations have finished", func() bool {
		all, _ := c.Migrations(t.Context(), "Wallet")
		return len(all) == 2 && !slices.ContainsFunc(all, func(m Migration) bool { return m.Done < m.Tasks })
	})
	check(1)
}

// TestLineage checks that a module remembers the sources and migrations that were removed on v0.7.0.
func TestLineage(t *testing.T) {
	c := NewCluster(OnDisk(unpackArchive(t, "seventh/library") + "/library"))
	defer c.Close()
	for want, module := range map[string]*ModuleDef{"12 records": wallet.Recounted, `"widen"`: wallet.WidenedAgain} {
		err := c.Launch(t.Context(), module, Launch{Tasks: 2, RefuseWarnings: true})
		if err == nil || !strings.Contains(err.Error(), "$$count") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a warning about $$count and %s", err, want)
		}
	}
	if err := c.Launch(t.Context(), wallet.Cents, Launch{Tasks: 2, RefuseWarnings: true}); err != nil {
		t.Error(err)
	}
}
