//go:build medium

package lifecycle

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A version describes the source code of the module Shop, which stores payments and refunds in the depot *in.
type version struct {
	// Order is the shape of the depot's two record types, Paid and Refunded. It contains a Place.
	Order, Place, Item, Account shape
	// Decoy is a struct that is never stored. It is anonymous if the first Account was.
	Decoy shape
	// Partitioner is a key of partitioners.
	Partitioner string
	// PlacedBy is "user" or "place" if the topologies rely on the depot for partitioning by that key.
	PlacedBy string
	// Migration is the ID of the depot's migration, or 0. It converts old records to the current Order, or with Folds
	// refunds to negative payments.
	Migration int
	Folds     bool
	Indexes   []index
	// Confirmed holds calls of ConfirmTypeChange.
	Confirmed []string
	// TakesPlace is set if the topologies pass an order's Place to a function, instead of the whole order.
	TakesPlace bool
	// risky is set if the version has an edit for which the update may be refused.
	risky bool
	// lastID is the last number that a migration or a rebuilt PState has used.
	lastID int
}

// An index is a PState with a topology and a query of its own. The query returns one number for a key.
type index struct {
	// Kind is one of:
	//   - totals: the sum of each user's amounts
	//   - accounts: the same in a struct
	//   - places: the sum for each Place, which is a struct in keys
	//   - entries: the amount of each order, by user
	//   - items: an Item for each order, by user, which the query compares with a new Item
	Kind string
	// Generation is 0 if the PState has existed since the launch.
	Generation int
	Microbatch bool
	// Class is the schema of the amounts. For structs, it is "Object" or "".
	Class      string
	Subindexed bool
	// Migration is the ID of the PState's migration, or 0. Splits is set if it subindexes the orders.
	Migration int
	Splits    bool
}

var (
	kinds   = []string{"totals", "accounts", "places", "entries", "items"}
	classes = []string{"Long", "Double", "String"}
)

func (x index) Name() string { return fmt.Sprint(x.Kind, x.Generation) }

// PerOrder reports whether the index has a collection with an element for each order. Its writes are idempotent.
func (x index) PerOrder() bool { return x.Kind == "entries" || x.Kind == "items" }

// A shape is the definition of a struct. Name is "" for an anonymous one.
type shape struct {
	Name   string
	Fields []field
}

// A field keeps its role when it is renamed.
type field struct {
	Role, Name, Type, Tag string
	// Holds is the type of the values, which is Type unless that is any.
	Holds string
}

// fieldNames lists the names that each role can have. The field "extra" is always empty.
var fieldNames = map[string][]string{
	"id": {"ID"}, "user": {"User", "Customer"}, "place": {"Place", "Site"}, "cents": {"Cents", "Amount", "Balance"},
	"city": {"City", "Town"}, "size": {"Size", "Width"}, "extra": {"Note", "Memo"},
}

func (f field) Key() string {
	if f.Tag != "" {
		return f.Tag
	}
	return value.FieldKey(f.Name)
}

func newShape(name string, roles ...string) shape {
	s := shape{Name: name}
	for _, role := range roles {
		f := field{Role: role, Name: fieldNames[role][0], Type: "string"}
		switch role {
		case "id", "cents", "size":
			f.Type = "int"
		case "place":
			f.Type = "Place"
		}
		f.Holds = f.Type
		s.Fields = append(s.Fields, f)
	}
	return s
}

// Field returns the field that has a role, or nil.
func (s shape) Field(role string) *field {
	if i := slices.IndexFunc(s.Fields, func(f field) bool { return f.Role == role }); i >= 0 {
		return &s.Fields[i]
	}
	return nil
}

// hasClash reports whether two fields have one key.
func (s shape) hasClash() bool {
	keys := map[string]bool{}
	for _, f := range s.Fields {
		keys[f.Key()] = true
	}
	return len(keys) < len(s.Fields)
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// firstVersion returns a module with few indexes, so that an edit is not always refused for the sake of another one.
func firstVersion(rng *rand.Rand) *version {
	v := &version{
		Order: newShape("Paid", "id", "user", "place", "cents"), Place: newShape("Place", "city", "size"),
		Item: newShape("Item", "user", "size"), Account: newShape("Account", "cents", "user"),
		Decoy: newShape("Wallet", "size"), Partitioner: pick(rng, "user", "place", "function", "random"),
	}
	if rng.IntN(3) == 0 {
		v.Account.Name, v.Decoy = "", newShape("", "cents", "user", "size")
	}
	for _, i := range rng.Perm(len(kinds))[:pick(rng, 1, 1, 2, 3)] {
		v.Indexes = append(v.Indexes, newIndex(rng, kinds[i]))
	}
	if rng.IntN(2) == 0 {
		v.PlacedBy, v.Partitioner = "user", pick(rng, "user", "function")
		if v.Indexes[0].Kind == "places" {
			v.PlacedBy, v.Partitioner = "place", "place"
		}
	}
	return v
}

func newIndex(rng *rand.Rand, kind string) index {
	x := index{Kind: kind, Class: "Long"}
	x.Microbatch = !x.PerOrder() || rng.IntN(2) == 0
	if kind == "accounts" || kind == "items" {
		x.Class = pick(rng, "", "Object")
	}
	return x
}

func (v *version) shapes() []*shape { return []*shape{&v.Order, &v.Place, &v.Item, &v.Account} }

func (v *version) hasClash() bool { return slices.ContainsFunc(v.shapes(), (*shape).hasClash) }

// next returns a copy for the next edits.
func (v *version) next() *version {
	c := *v
	c.Indexes, c.Confirmed, c.risky = slices.Clone(v.Indexes), nil, false
	for _, s := range c.shapes() {
		s.Fields = slices.Clone(s.Fields)
	}
	return &c
}

// keepValues makes the fields of type any hold what they hold in the deployed version, because no type check can notice
// that the code now builds other keys.
func (v *version) keepValues(deployed *version) {
	for n, s := range v.shapes() {
		for i, f := range s.Fields {
			if f.Type == "any" {
				s.Fields[i].Holds = deployed.shapes()[n].Field(f.Role).Holds
			}
		}
	}
}

func (v *version) newID() int {
	v.lastID++
	return v.lastID
}

func (v *version) migrateDepot(folds bool) { v.Migration, v.Folds = v.newID(), folds }

// migrate starts a new migration of an index. The keys of places cannot be migrated, but their amounts can.
func (v *version) migrate(x *index) { x.Migration = v.newID() }

// rebuild replaces an index with a new one that reads the depot from the beginning.
func (v *version) rebuild(x *index) { x.Generation, x.Migration, x.Splits = v.newID(), 0, false }

// accepts reports whether a client that was built with the version old may append to v. The type check does not cover
// clients, so the test must not send records that v cannot read.
func (v *version) accepts(old *version) bool {
	return v.Migration != 0 && !v.Folds ||
		slices.Equal(v.Order.Fields, old.Order.Fields) && slices.Equal(v.Place.Fields, old.Place.Fields)
}

// deleted returns the PStates of old that v lacks.
func (v *version) deleted(old *version) (names []string) {
	for _, x := range old.Indexes {
		if !slices.ContainsFunc(v.Indexes, func(y index) bool { return y.Name() == x.Name() }) {
			names = append(names, "$$"+x.Name())
		}
	}
	return names
}

// replacedMigrations returns the objects for which v has another migration than old.
func (v *version) replacedMigrations(old *version) (objects []string) {
	replaces := func(id, oldID int) bool { return id != 0 && oldID != 0 && id != oldID }
	if replaces(v.Migration, old.Migration) {
		objects = append(objects, "*in")
	}
	for _, x := range v.Indexes {
		for _, y := range old.Indexes {
			if x.Name() == y.Name() && replaces(x.Migration, y.Migration) {
				objects = append(objects, "$$"+x.Name())
			}
		}
	}
	return objects
}
