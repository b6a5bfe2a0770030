package rama_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestMapParameterSelectsMaps(t *testing.T) {
	const skips = "would keep its structs (Paid) unconverted"
	junk, paid := M{"junk": true}, Paid{5}
	dropAll := func(map[any]any) any { return Tombstone }
	dropJunk := func(m map[string]any) any { return map[bool]any{true: Tombstone, false: m}[m["junk"] == true] }
	many := slices.Repeat(L{junk}, 600)
	for name, tc := range map[string]struct {
		records L
		fn      any
		// refusal is empty if the update is accepted without a confirmation.
		refusal, want string
	}{
		"drops all":          {L{junk, paid}, dropAll, skips + ", 1 of 2 stored values", "[Paid{cents: 5}]"},
		"converts a struct":  {L{paid}, func(map[any]any) any { return junk }, skips, "[Paid{cents: 5}]"},
		"leaves structs":     {L{junk, paid}, dropJunk, "", "[Paid{cents: 5}]"},
		"outside the sample": {slices.Concat(many, many, many, many, L{paid, junk}), dropAll, skips + ", because", "[Paid{cents: 5}]"},
		"in the middle": {
			slices.Concat(many, many, L{paid, paid, paid}, many, many), dropAll, "of 1024 sampled values",
			"[Paid{cents: 5} Paid{cents: 5} Paid{cents: 5}]",
		},
		"struct inside a Map": {slices.Concat(many, many, L{M{"p": paid}}), dropAll, "", "[]"},
		"other values":        {L{"text", 1, L{1}, junk}, dropAll, "", "[text 1 [1]]"},
		"slice of maps":       {L{L{junk}, L{paid}}, func([]map[any]any) any { return 0 }, skips, "[0 [Paid{cents: 5}]]"},
		"pointer to a map":    {L{paid}, func(*map[any]any) any { return Tombstone }, skips, "[Paid{cents: 5}]"},
		"map of byte slices":  {L{M{"b": []byte{1}}}, func(m map[string][]byte) any { return len(m) }, "", "[1]"},
	} {
		t.Run(name, func(t *testing.T) {
			c := launchWith(t, version(logDepot(), declared(Paid{})), tc.records...)
			next := version(logDepot(DepotMigration("m", tc.fn)), declared(Paid{}))
			wantDamage(t, c, next, tc.refusal)
			wantWarning(t, c, next, "") // the migration continues without the confirmation
			finish(t, c)
			got, err := c.Depot("M", "*in").Read(t.Context(), 0, 0, int64(len(tc.records)))
			if fmt.Sprint(got) != tc.want || err != nil {
				t.Errorf("got %v, %v", got, err)
			}
		})
	}
}

func TestMapParameterOfAPState(t *testing.T) {
	paid := func(n int) any { return Paid{n} }
	hereAndOnWorkers(t, storing(Object, paid), func(t *testing.T, c *Cluster) {
		doubling := func(fn any) *ModuleDef { return storing(Migrated(Object, "m", fn), paid) }
		refusal := c.Update(t.Context(), doubling(func(m map[string]any) Paid { return Paid{2 * int(m["cents"].(int64))} }))
		wantRefusal(t, refusal, "12 of 12 stored values")
		if !strings.Contains(refusal.Error(), "write any in place of the map") {
			t.Errorf("the refusal names no parameter: %v", refusal)
		}
		update(t, c, doubling(func(v any) Paid { return Paid{2 * int(v.(*Record).Get("cents").(int64))} }))
		wantSelected(t, c, "14", Key(7, "cents"))
	})
}

func TestMapParameterInsideASplitCollection(t *testing.T) {
	paid := func(n int) any { return M{"first": Paid{n}} }
	c := launchWith(t, storing(MapSchema(String, Object), paid), 7)
	elements := Migrated(Object, "elements", func(map[string]any) Paid { return Paid{} })
	split := Migrated(MapSchema(String, elements).Subindexed(), "split", ops.Identity, MigrateToSubindexed)
	wantRefusal(t, c.Update(t.Context(), storing(split, paid)), "would keep its structs (Paid) unconverted")
}

// A migration keeps its ID to fix its function. A new parameter must not skip the rest of the structs.
func TestRepairedMigrationGetsAMapParameter(t *testing.T) {
	paid := func(n int) any { return Paid{n} }
	c := launchWith(t, storing(Object, paid), 6, 7, 8)
	updateToFailure(t, c, storing(Migrated(Object, "m", func(p Paid) Paid { return Paid{failsAtSeven(p.Cents)} }), paid))
	repaired := storing(Migrated(Object, "m", func(map[any]any) Paid { return Paid{} }), paid)
	wantRefusal(t, c.Update(t.Context(), repaired), "would keep its structs (Paid) unconverted")
}
