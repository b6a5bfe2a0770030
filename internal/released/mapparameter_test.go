package released

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/twelfth/usage"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// This file opens the data of updates that v0.12.0 accepted, and that are now refused.

// A usageData is a data directory with the module Usage.
type usageData struct {
	*testing.T
	dir string
	c   *Cluster
}

func openUsage(t *testing.T, name string, m *ModuleDef) *usageData {
	u := &usageData{T: t, dir: unpackArchive(t, "twelfth/library") + "/" + name}
	t.Cleanup(func() { u.c.Close() })
	u.restart(m)
	return u
}

func (u *usageData) restart(m *ModuleDef) {
	u.Helper()
	if u.c != nil {
		u.c.Close()
	}
	u.c = NewCluster(OnDisk(u.dir))
	launch(u.T, u.c, 1, m)
}

func awaitMigrations(t *testing.T, c *Cluster, module string) {
	t.Helper()
	suite.Eventually(t, "the migrations have finished", func() bool {
		all, err := c.Migrations(t.Context(), module)
		return err == nil && !slices.ContainsFunc(all, func(m Migration) bool { return m.Done < m.Tasks })
	})
}

// checkDepot waits for the migrations, removes them, and compares the stored records.
func (u *usageData) checkDepot(want L) {
	u.Helper()
	awaitMigrations(u.T, u.c, "Usage")
	update(u.T, u.c, usage.Usage(nil, nil))
	depot := u.c.Depot("Usage", "*charges")
	offsets, err := depot.PartitionInfo(u.Context(), 0)
	if err != nil {
		u.Fatal(err)
	}
	if got, err := depot.Read(u.Context(), 0, 0, offsets.End); err != nil || !Equal(L(got), want) {
		u.Errorf("the depot has %v, %v, want %v", got, err, want)
	}
}

// A migration that has passed structs to a map parameter must treat the remaining ones alike.
func TestMapParameterKeepsConvertingStructs(t *testing.T) {
	stuck := usage.Usage(usage.Stuck(usage.Convert), usage.Stuck(usage.Convert))
	u := openUsage(t, "converting", stuck)
	u.restart(stuck) // with the metadata that this release has written
	fixed := usage.Usage(usage.Convert, usage.Convert)
	update(t, u.c, fixed)
	mustAppend(t, u.c, "Usage", "*charges", usage.Charge{ID: usage.Records, Units: 1})
	awaitMigrations(t, u.c, "Usage")
	u.restart(fixed)
	mustAppend(t, u.c, "Usage", "*charges", usage.Charge{ID: usage.Records + 1, Units: 1})
	var want L
	for id := range usage.Records + 2 {
		want = append(want, M{"id": id, "units": 1, "billed": true})
	}
	u.checkDepot(want)
	checkSelect(t, u.c, "Usage", "$$charges", want, MapVals)
}

func TestMapParameterStopsDroppingStructs(t *testing.T) {
	const skip = "skipped structs of migration m"
	var remaining L
	for id := usage.StuckAt; id < usage.Records; id++ {
		remaining = append(remaining, usage.Charge{ID: id, Units: 1})
	}
	dropOdd := func(v any) any {
		if v.(*Record).Get("id").(int64)%2 == 1 {
			return Tombstone
		}
		return v
	}
	even := slices.DeleteFunc(slices.Clone(remaining), func(v any) bool { return v.(usage.Charge).ID%2 == 1 })
	for name, remedy := range map[string]struct {
		module *ModuleDef
		want   L
	}{
		"confirmation":  {usage.Usage(usage.Drop, nil, skip), remaining},
		"any parameter": {usage.Usage(dropOdd, nil), even},
	} {
		t.Run(name, func(t *testing.T) {
			u := openUsage(t, "dropping", usage.Usage(usage.Stuck(usage.Drop), nil))
			u.restart(usage.Usage(usage.Drop, nil))
			var failure string
			suite.Eventually(t, "the migration fails instead of dropping a struct", func() bool {
				if all, _ := u.c.Migrations(t.Context(), "Usage"); len(all) == 1 {
					failure = all[0].Err
				}
				return strings.Contains(failure, "would drop a Charge struct")
			})
			for _, advice := range []string{"take any", `setup.ConfirmTypeChange("*charges", "` + skip + `")`} {
				if !strings.Contains(failure, advice) {
					t.Errorf("the failure lacks %q: %s", advice, failure)
				}
			}
			if _, err := u.c.Depot("Usage", "*charges").Append(t.Context(), usage.Charge{ID: 99}); err == nil {
				t.Error("a new struct was acknowledged, although the function drops it")
			}
			update(t, u.c, remedy.module)
			u.restart(remedy.module)
			u.checkDepot(remedy.want)
		})
	}
}

// The damage has been done, so it must block neither a restart nor the repair of the migration.
func TestEarlierDamageIsNotRefused(t *testing.T) {
	dir := unpackArchive(t, "twelfth/library") + "/damaged"
	for _, convert := range []func(usage.Profile) usage.Profile{
		usage.StuckProfile, usage.StuckProfile, func(p usage.Profile) usage.Profile { return p },
	} {
		c := NewCluster(OnDisk(dir))
		t.Cleanup(func() { c.Close() })
		launch(t, c, 4, usage.Sales("shop"))
		launch(t, c, 1, usage.Profiles(convert))
		update(t, c, usage.Sales("shop"))
		update(t, c, usage.Profiles(convert))
		checkSelect(t, c, "Sales", "$$sold", L{1}, Key(3))
		checkSelect(t, c, "Profiles", "$$profiles", L{usage.Profile{ID: 3}}, Key(3))
		c.Close()
	}
}
