package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/lineage"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// UpdateError is why a module cannot take the place of another whose data is there.
type UpdateError = pstate.UpdateError

// These parts of an UpdateError name the Go API. The command replaces them to name its flag.
const (
	DeleteAdvice   = "list it in UpdateOptions{Delete: []string{%q}}"
	ListedInDelete = "listed in Delete"
)

// finished reports whether the migration of an object has come to its end.
type finished func(prog *task.Program, object int, shape *value.Map, gen int64, on bool) (bool, error)

// evolve holds the PStates and depots of a program against the data that is there, and numbers what
// they have as that does. b deletes what is gone.
func (u *evolution) evolve(b *storage.Batch, finished finished) error {
	prog, num := u.prog, u.num
	var errs []error
	for _, p := range prog.PStates {
		if p.Mirror != nil {
			continue
		}
		if shape := num.shapes[p.Name]; shape != nil {
			gen, on := pstate.StoredMigration(shape)
			ended, err := finished(prog, p.Object, shape, gen, on)
			if err != nil {
				return err
			}
			p.Before = u.old.shapeBefore(p.Name)
			if !ended && u.old.revertible(p.Name) && !p.MigratesBeyond(p.Before) {
				if reverted := pstate.Reverted(shape, p.Before); reverted != nil {
					shape, ended = reverted, true
					u.revert(p.Name, shape, b)
				}
			}
			u.unfinished[p.Name] = !ended
			e, err := p.Evolve(shape, ended)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			u.evolved[p.Name] = e
			for t := range prog.Tasks {
				pstate.DeleteNodes(b, prog.ID, t, p.Object, e.Gone)
			}
		}
		num.shapes[p.Name] = p.Shape()
	}
	for _, d := range prog.Depots {
		if d.Mirror != nil {
			continue
		}
		was := num.shapes[d.Name]
		gen, on := storedDepotMigration(was)
		ended, err := finished(prog, d.Object, was, gen, on)
		if err != nil {
			return err
		}
		before := u.old.shapeBefore(d.Name)
		earlier, _ := before.Get("migration")
		if !ended && u.old.revertible(d.Name) && (d.Migration == nil || earlier == any(d.Migration.ID)) {
			was, ended = before.Set("gen", gen), true
			u.revert(d.Name, was, b)
		}
		u.unfinished[d.Name] = !ended
		next, err := evolveDepot(d.Definition, was, ended, before != nil)
		if err != nil {
			errs = append(errs, err)
		}
		if id, _ := was.Get("migration"); !ended && d.Migration != nil && id != any(d.Migration.ID) {
			e := pstate.Evolution{Undoes: d.Migration.Undoes}
			if !e.Undoes {
				e.Abandoned = []string{fmt.Sprint(id)}
			}
			u.evolved[d.Name] = e
		}
		num.shapes[d.Name] = next
	}
	return pstate.Join(errs...)
}

func isObject(name string) bool { return strings.HasPrefix(name, "*") || isPState(name) }

func isPState(name string) bool { return strings.HasPrefix(name, "$$") }

// deletable returns what is wrong with the objects that an update says to delete.
func (n *numbers) deletable(del []string) error {
	var errs []error
	var known []string
	for _, name := range n.names() {
		if !isObject(name) {
			continue
		}
		known = append(known, name)
		switch listed := slices.Contains(del, name); {
		case !n.used[name] && !listed:
			anew := ""
			if isPState(name) {
				anew = " (if you renamed the PState, it starts empty under the new name; a new topology with StartFrom: " +
					"Beginning can rebuild the data from a depot)"
			}
			errs = append(errs, &UpdateError{Object: name, Was: "declared", Want: "missing", Do: fmt.Sprintf(
				"its data would be deleted%s; declare it again, or "+DeleteAdvice, anew, name)})
		case n.used[name] && listed:
			errs = append(errs, &UpdateError{Object: name, Was: ListedInDelete, Do: "the module still declares it. Either " +
				"remove the declaration, or take the name off the Delete list"})
		}
	}
	for _, name := range del {
		if !slices.Contains(known, name) {
			do := "the module has no such depot or PState; remove the name from the Delete list"
			if like := near.Name(name, known); like != "" {
				do = fmt.Sprintf("the module has no such depot or PState; did you mean %s?", like)
			}
			errs = append(errs, &UpdateError{Object: name, Was: ListedInDelete, Do: do})
		}
	}
	return pstate.Join(errs...)
}

// mirrorsOf maps the objects of a module to the other modules that mirror them.
func (c *Router) mirrorsOf(module string) map[string][]string {
	mirrors := map[string][]string{}
	for _, name := range c.names() {
		if name == module {
			continue
		}
		r, err := c.module(name)
		if err != nil { // it has just ended
			continue
		}
		for _, object := range r.prog.Mirrored(module) {
			if !slices.Contains(mirrors[object], name) {
				mirrors[object] = append(mirrors[object], name)
			}
		}
	}
	return mirrors
}

// unoffered returns an error for each mirrored object that the program does not offer.
func unoffered(prog *task.Program, mirrors map[string][]string) error {
	var errs []error
	for _, object := range slices.Sorted(maps.Keys(mirrors)) {
		want := prog.Offers(object)
		if want == "" {
			continue
		}
		for _, name := range mirrors[object] {
			errs = append(errs, fmt.Errorf("%w (%w)", &UpdateError{
				Object: object, Was: "mirrored by module " + name, Want: want,
				Do: "leave it unchanged, or first remove the mirror from module " + name,
			}, ErrInUse))
		}
	}
	return pstate.Join(errs...)
}

// empty deletes the data of an object.
func (n *numbers) empty(b *storage.Batch, prog *task.Program, name string) {
	object := n.objects[name]
	for t := range prog.Tasks {
		gone := func(prefix []byte) { b.DeleteRange(prefix, storage.After(prefix)) }
		for _, s := range []storage.Space{
			storage.SpaceDepot, storage.SpaceDepotInfo, storage.SpaceRows, storage.SpaceSizes, storage.SpaceProgress,
			storage.SpaceStaged,
		} {
			gone(storage.ObjectPrefix(prog.ID, t, s, object))
		}
		for topology, i := range n.objects {
			if strings.HasPrefix(name, topology+" source ") {
				gone(task.ProgressKey(prog.ID, t, i, object))
			}
		}
	}
}

// forget deletes what the program no longer has: the data of depots and PStates, the progress of
// topologies and sources, and the options of both.
func (n *numbers) forget(b *storage.Batch, prog *task.Program, module string) {
	names := n.names()
	for _, name := range names {
		if !n.used[name] {
			n.empty(b, prog, name)
		}
	}
	for _, name := range names {
		if !n.used[name] {
			delete(n.objects, name)
			delete(n.shapes, name)
			n.types.forget(name)
			delete(n.declared.Of, name)
			delete(n.declared.Repartitioned, name)
		}
	}
	kept := slices.DeleteFunc(slices.Clone(n.options), func(o Option) bool {
		return o.Target != "" && !n.used[o.Target] && !n.used["topology "+o.Target] && !n.used["microbatch "+o.Target] &&
			!n.used["query "+o.Target]
	})
	if len(kept) < len(n.options) {
		saveOptions(b, module, kept)
	}
}

// evolution is a module that has been compiled for the existing data, and compared with that data.
type evolution struct {
	typeCheck
	// num is the metadata of the new version.
	num *numbers
	// incompatible joins the reasons to refuse the new version, other than its record types.
	incompatible error
	// abandoned holds the object of each refusal that ends when the running migrations finish.
	abandoned []string
	report    typeReport
	confirmed *Confirmations
	// reverted holds the objects whose failed migration is removed.
	reverted map[string]bool
	// overlapsAndGaps holds the results of checkFeeds, and findings those of the other checks of planUpdate.
	findings, overlapsAndGaps []Change
	sample                    sampler
	// depots identifies the program's depots, and feeds lists what its sources write to.
	depots []lineage.Object
	feeds  []lineage.Feed
}

// compileOn compiles m for the data that num describes, and updates num. b receives the deletion of structures that the
// schemas no longer have. The error is a mistake in the module; see refusal for conflicts with the data.
func (c *Router) compileOn(
	num *numbers, m *Module, l Launch, b *storage.Batch, finished finished, journaled bool,
) (*evolution, error) {
	old := *num
	old.objects, old.shapes = maps.Clone(num.objects), maps.Clone(num.shapes)
	prog, err := compile(m, l, num, c.program, journaled)
	if err != nil {
		return nil, err
	}
	u := &evolution{typeCheck: newTypeCheck(m, prog, &old), num: num, reverted: map[string]bool{}}
	u.confirmed = &Confirmations{Given: m.Confirmed, Leftover: old.types.Confirmed}
	prog.Structs, prog.RecordTypes.Structs = u.catalog.GoTypes(), u.catalog.AllGoTypes()
	u.findFeeds(c.program)
	num.progress = storedProgress{}
	num.declared = declare(m, prog)
	num.declared.inherit(old.declared, num)
	u.incompatible = u.evolve(b, finished)
	u.continueMigrations()
	u.report = u.run()
	u.accept(num, u.report)
	return u, nil
}

// remove adds to b the deletion of everything that the new version no longer declares. del must list exactly the depots
// and PStates among it.
func (u *evolution) remove(del []string, b *storage.Batch) {
	u.incompatible = pstate.Join(u.num.deletable(del), u.incompatible)
	u.num.forget(b, u.prog, u.m.Name)
}

// conflicts returns the reasons why the new version cannot use the data, or nil.
func (u *evolution) conflicts() error {
	return pstate.Join(u.incompatible, u.report.refused, pstate.Join(u.report.blocked()...), u.lateConversions(u.old))
}
