//go:build medium

package lifecycle

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// An edit changes the source code of the next version. It does not consider whether the update is safe.
type edit struct {
	ingredient string
	apply      func(v *version, rng *rand.Rand)
}

var edits = map[string]edit{
	"add-field": structEdit(func(s *shape, rng *rand.Rand) {
		if s.Field("extra") != nil {
			return
		}
		f := newShape("", "extra").Fields[0]
		if old := pick(rng, s.Fields...); old.Tag != "" && old.Key() != value.FieldKey(old.Name) {
			f.Name = strings.ToUpper(old.Tag[:1]) + old.Tag[1:] // the name is free, but its key is not
		}
		s.Fields = slices.Insert(s.Fields, rng.IntN(len(s.Fields)+1), f)
	}),
	"remove-field": structEdit(func(s *shape, _ *rand.Rand) {
		s.Fields = slices.DeleteFunc(s.Fields, func(f field) bool { return f.Role == "extra" })
	}),
	"reorder": structEdit(func(s *shape, _ *rand.Rand) { slices.Reverse(s.Fields) }),
	"rename-field": structEdit(func(s *shape, rng *rand.Rand) {
		f := &s.Fields[rng.IntN(len(s.Fields))]
		names := fieldNames[f.Role]
		name := names[(slices.Index(names, f.Name)+1)%len(names)]
		if !s.hasClash() {
			f.Name = name
		}
	}),
	"retype": structEdit(func(s *shape, rng *rand.Rand) {
		for _, role := range []string{"cents", "size"} {
			if f := s.Field(role); f != nil {
				f.Type = pick(rng, "int", "int32", "int64", "float64", "any", "string")
				f.Holds = f.Type
			}
		}
	}),
	"refactor": {refactorings, func(v *version, _ *rand.Rand) { v.TakesPlace = !v.TakesPlace }},
	"swap-types": {structEdits, func(v *version, _ *rand.Rand) {
		v.Account.Name, v.Decoy.Name = v.Decoy.Name, v.Account.Name
	}},
	"partitioner": {changedPartitioners, func(v *version, rng *rand.Rand) {
		v.Partitioner = pick(rng, "user", "place", "function", "other function", "custom", "random")
	}},
	"convert": {depotMigrations, func(v *version, _ *rand.Rand) { v.migrateDepot(false) }},
	"fold":    {depotMigrations, func(v *version, _ *rand.Rand) { v.migrateDepot(true) }},
	"migrate": {pstateMigrations, func(v *version, rng *rand.Rand) {
		x := &v.Indexes[rng.IntN(len(v.Indexes))]
		if at := slices.Index(classes, x.Class); at >= 0 {
			x.Class = classes[(at+1+rng.IntN(len(classes)-1))%len(classes)]
		}
		v.migrate(x)
	}},
	"subindex": {pstateMigrations, func(v *version, _ *rand.Rand) {
		for i := range v.Indexes {
			if x := &v.Indexes[i]; x.PerOrder() && !x.Subindexed {
				x.Subindexed, x.Splits = true, true
				v.migrate(x)
			}
		}
	}},
	"unwrap": {unwrapping, func(v *version, _ *rand.Rand) {
		v.Migration = 0
		for i := range v.Indexes {
			v.Indexes[i].Migration, v.Indexes[i].Splits = 0, false
		}
	}},
	"add-index": {backfills, func(v *version, rng *rand.Rand) {
		x := newIndex(rng, pick(rng, kinds...))
		v.rebuild(&x)
		v.Indexes = append(slices.DeleteFunc(v.Indexes, func(y index) bool { return y.Kind == x.Kind }), x)
	}},
}

// structEdit applies an edit to one of the structs that the version stores.
func structEdit(apply func(s *shape, rng *rand.Rand)) edit {
	return edit{structEdits, func(v *version, rng *rand.Rand) {
		stored := []*shape{&v.Order, &v.Place}
		for _, x := range v.Indexes {
			switch x.Kind {
			case "accounts":
				stored = append(stored, &v.Account)
			case "items":
				stored = append(stored, &v.Item)
			case "places":
				stored = append(stored, &v.Place)
			}
		}
		apply(pick(rng, stored...), rng)
	}}
}

// A remedy is a change that a refusal or a warning recommends.
type remedy struct {
	name  string
	apply func()
}

// The remedies that the default suite must have applied. If the wording of one changes, the test notices.
const (
	addTag         = "tag"
	migrateDepot   = "DepotMigration"
	migratePState  = "Migrated"
	rebuildPState  = "new PState"
	addPartitioner = "HashPartition"
	awaitMigration = "wait"
)

var (
	tagAdvice     = regexp.MustCompile("renamed it to ([\\w ]+), give that field the tag `rama:\"(\\w+)\"`")
	confirmAdvice = regexp.MustCompile(`setup\.ConfirmTypeChange\("[^"]+", "(Paid|Refunded|Account|Wallet)\.(note|memo)"\)`)
)

// remedies reads a refusal or a warning as a user would, and returns the changes that it offers. The only loss that
// this user confirms is that of an empty field.
func (v *version) remedies(c engine.Change, wait func()) (out []remedy) {
	offers := func(name, phrase string, apply func()) {
		if strings.Contains(c.Detail, phrase) {
			out = append(out, remedy{name, apply})
		}
	}
	offers(awaitMigration, "the migration has not finished", wait)
	offers(awaitMigration, "Let the previous version run until", wait)
	if v.PlacedBy != "" {
		offers(addPartitioner, "HashPartition", func() { v.PlacedBy = "" })
	}
	if call := confirmAdvice.FindString(c.Detail); call != "" {
		offers("confirm", call, func() { v.Confirmed = append(v.Confirmed, call) })
	}
	if m := tagAdvice.FindStringSubmatch(c.Detail); m != nil {
		offers(addTag, m[0], func() { v.tag(c.Detail, strings.Fields(m[1]), m[2]) })
	}
	const newID = "a migration that has a new ID"
	if c.Object == "*in" {
		offers(migrateDepot, "DepotMigration(", func() { v.migrateDepot(false) })
		offers(migrateDepot, newID, func() { v.migrateDepot(false) })
	}
	for i := range v.Indexes {
		if x := &v.Indexes[i]; c.Object == "$$"+x.Name() {
			offers(migratePState, "Migrated(", func() { v.migrate(x) })
			offers(migratePState, newID, func() { v.migrate(x) })
			offers(migratePState, "wrap the schema of its elements", func() { x.Splits = false })
			offers(rebuildPState, "a new PState", func() { v.rebuild(x) })
		}
	}
	return out
}

// tag gives a renamed field its old key, in the struct that the message is about.
func (v *version) tag(message string, names []string, key string) {
	for _, s := range v.shapes() {
		mentioned := strings.Contains(message, "("+s.Name+".") || s.Name == "" && strings.Contains(message, "(struct") ||
			s == &v.Order && strings.Contains(message, "(Refunded.")
		for i, f := range s.Fields {
			if mentioned && slices.Contains(names, f.Name) && slices.Contains(keysOf(f.Role), key) {
				s.Fields[i].Tag = key
			}
		}
	}
}

// keysOf returns the keys under which any version may have stored the field of a role.
func keysOf(role string) (keys []string) {
	for _, name := range fieldNames[role] {
		keys = append(keys, value.FieldKey(name))
	}
	return keys
}
