package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Change is one effect that an update would have.
type Change struct {
	// Action is one of the constants below.
	Action string `json:"action"`
	// Object is the name of a depot or PState, or a phrase such as "topology counts". It may be empty for a refusal.
	Object string `json:"object,omitempty"`
	Detail string `json:"detail,omitempty"`
	// Name identifies a warning among those of its object. It is empty for a warning about a record type.
	Name string `json:"name,omitempty"`
	// Unverified is set if the versions could not be compared in this respect, so the effect is only possible.
	Unverified bool `json:"unverified,omitempty"`
	// KeepsData is set for a warning about an effect that neither loses stored data nor makes the module misread it.
	KeepsData bool `json:"keeps_data,omitempty"`
	// Damage is set if stored data would be lost, counted twice, converted twice or separated from its keys. Such a
	// change is a refusal, unless the user consents to it.
	Damage bool `json:"damage,omitempty"`
	// Trial is set for an ActionSample whose function was called.
	Trial *Trial `json:"sample,omitempty"`
}

// DamagesIf turns a warning into a refusal, if its effect is known to damage data.
func (c Change) DamagesIf(known bool) Change {
	if known && c.Action == ActionWarn {
		c.Action, c.Damage = ActionRefuse, true
	}
	return c
}

// refused turns a warning into a refusal that only the module can lift.
func (c Change) refused() Change {
	if c.Action == ActionWarn {
		c.Action = ActionRefuse
	}
	return c
}

// RisksData reports whether c warns that stored data may be lost or misread.
func (c Change) RisksData() bool { return c.Action == ActionWarn && !c.Unverified && !c.KeepsData }

// The actions of a Change.
const (
	ActionAdd     = "add"
	ActionChange  = "change"
	ActionMigrate = "migrate"
	ActionSample  = "sample"
	ActionDelete  = "delete"
	ActionConfirm = "confirm"
	ActionWarn    = "warn"
	ActionRefuse  = "refuse"
)

// planUpdate completes the checks of a new version with those that involve other modules and the stored records. An
// update, its dry run and a launch on existing data all act on the result: u.refusal and u.changes.
func (c *Router) planUpdate(u *evolution, sample sampler, data *updateData) {
	mirrors := c.mirrorsOf(u.m.Name)
	u.sample = sample
	u.incompatible = pstate.Join(u.incompatible, u.checkMigrations(), unoffered(u.prog, mirrors))
	for _, conversion := range u.conversions() {
		u.checkRepeated(conversion)
		u.checkIdempotence(conversion)
		u.checkMigratedMaps(conversion)
		for _, m := range conversion.Records {
			u.checkSkippedStructs(conversion, m)
		}
	}
	u.checkPartitioners(data, mirrors)
	u.checkFeeds(data)
}

func (u *evolution) note(c Change) { u.findings = append(u.findings, c) }

// found returns the findings that have an action, except those about something that could not be checked.
func (u *evolution) found(action string) []Change {
	all := slices.Concat(u.findings, u.overlapsAndGaps, u.report.doubtful)
	return slices.DeleteFunc(all, func(c Change) bool { return c.Action != action || c.Unverified })
}

// refusal returns all reasons to refuse the new version, or nil.
func (u *evolution) refusal() error {
	err := u.conflicts()
	for _, c := range u.found(ActionRefuse) {
		err = pstate.Join(err, &UpdateError{Object: c.Object, Do: c.Detail})
	}
	for _, c := range u.refusedWarnings() {
		err = pstate.Join(err, &UpdateError{
			Object: c.Object, Was: "refused because of RefuseWarnings", Do: c.Object + " " + c.Detail,
		})
	}
	return err
}

func (u *evolution) refusedWarnings() []Change {
	if !u.m.RefuseWarnings {
		return nil
	}
	return u.found(ActionWarn)
}

// warn reports the warnings of an accepted version to a program that uses the library.
func (u *evolution) warn() {
	for _, c := range appendErrors(u.found(ActionWarn), ActionWarn, u.report.blocked()) {
		if value.Warn != nil {
			value.Warn("module " + u.m.Name + ": " + c.Object + " " + c.Detail)
		}
	}
	u.checkLateTypes()
}

// changes lists the effects of the update, and the reasons for its refusal.
func (u *evolution) changes() (out []Change) {
	listed := func(name string) bool { return !strings.Contains(name, " source *") }
	for _, name := range u.num.names() {
		was, now := u.old.shapes[name], u.num.shapes[name]
		if _, existed := u.old.objects[name]; !existed && listed(name) {
			out = append(out, Change{Action: ActionAdd, Object: name, Detail: schemaText(now)})
		} else if a, b := schemaText(was), schemaText(now); a != b {
			out = append(out, Change{Action: ActionChange, Object: name, Detail: a + " becomes " + b})
		}
		generation, on := pstate.StoredMigration(now)
		if strings.HasPrefix(name, "*") {
			generation, on = storedDepotMigration(now)
		} else if _, accepted := u.evolved[name]; was != nil && !accepted {
			continue // a PState whose change is refused keeps its old shape
		}
		if previous, _ := was.Get("gen"); on && previous != any(generation) {
			out = append(out, Change{Action: ActionMigrate, Object: name, Detail: "starts rewriting the stored data"})
		} else if on && u.unfinished[name] {
			out = append(out, Change{Action: ActionMigrate, Object: name, Detail: "resumes the unfinished migration"})
		}
	}
	for _, name := range u.old.names() {
		if !u.num.used[name] && listed(name) {
			out = append(out, Change{Action: ActionDelete, Object: name, Detail: schemaText(u.old.shapes[name])})
		}
	}
	for _, d := range u.catalog.Differences(u.old.types.Catalog) {
		out = append(out, Change{Action: ActionChange, Object: "type " + d.Change, Detail: d.Was + " becomes " + d.Want})
	}
	out = slices.Concat(out, u.declarationChanges(), u.findings, u.overlapsAndGaps, u.report.doubtful)
	out = appendErrors(out, ActionConfirm, u.report.confirmed)
	if all, ok := u.conflicts().(interface{ Unwrap() []error }); ok {
		out = appendErrors(out, ActionRefuse, all.Unwrap())
	}
	SortChanges(out)
	return out
}

// SortChanges groups changes by their action.
func SortChanges(changes []Change) {
	order := []string{
		ActionAdd, ActionChange, ActionMigrate, ActionSample, ActionDelete, ActionConfirm, ActionWarn, ActionRefuse,
	}
	slices.SortStableFunc(changes, func(a, b Change) int {
		return slices.Index(order, a.Action) - slices.Index(order, b.Action)
	})
}

func appendErrors(changes []Change, action string, errs []error) []Change {
	for _, err := range errs {
		c := Change{Action: action, Detail: err.Error()}
		if e, ok := err.(*UpdateError); ok {
			if c.Object = e.Object; action == ActionConfirm {
				c.Detail = fmt.Sprintf("(%s) was %s but is now %s", e.At, e.Was, e.Want)
			}
			c.Detail = strings.TrimPrefix(c.Detail, e.Object+" ")
		}
		changes = append(changes, c)
	}
	return changes
}

// schemaText prints the schema in a PState's shape. It returns "" for any other object.
func schemaText(shape *value.Map) string {
	v, _ := shape.Get("schema")
	if s, _ := pstate.ReadSchema(v); s != nil {
		return s.String()
	}
	return ""
}
