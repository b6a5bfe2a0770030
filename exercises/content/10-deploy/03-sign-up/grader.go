//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	d, ok := look(t)
	if !ok {
		return
	}
	name := d.one("$$profiles", Key("alice", "name"))
	t.Check("alice has signed up", func(k *grade.C) {
		if name == nil {
			d.noUser(k, "alice")
		}
	})
	if name == nil {
		return
	}
	place := d.one("$$profiles", Key("alice", "location"))
	// A later exercise migrates the location from a string to a map with a "city" key. Accept both forms.
	if city := grade.Field(place, "city"); city != nil {
		place = city
	}
	t.Check("alice lives in Oslo", func(k *grade.C) {
		if place == nil {
			// Find out why Alice has no location. Only an EditProfileField record can set one, so look at those
			// records.
			var edits []any
			var aMap any
			for _, r := range d.records("*userDepot") {
				if isA(r, "EditProfileField") {
					edits = append(edits, r)
				} else if grade.Field(r, "field") != nil || grade.Field(r, "Field") != nil {
					aMap = r
				}
			}
			for _, r := range edits {
				if f := grade.Field(r, "field"); f != nil && f != "location" {
					k.Fail("other-field", `*userDepot contains the record %v, which edits the field %q instead of "location". If `+
						"the profile schema has no such field, the record fails, and is retried until it is skipped.",
						Value(r), fmt.Sprint(f))
					return
				}
			}
			for _, r := range edits {
				if who, _ := grade.Field(r, "username").(string); who != "alice" {
					k.Fail("other-user", "*userDepot contains the record %v, which edits the profile of %q. The username must be "+
						`exactly "alice".`, Value(r), who)
					return
				}
				k.Fail("too-early", "alice has signed up, but her profile has no location, although *userDepot contains %v. "+
					"An edit takes effect only if the profile already exists. Append the record again.", Value(r))
				return
			}
			for _, r := range d.records("*listDepot") {
				if isA(r, "EditProfileField") {
					k.Fail("other-depot", "*listDepot contains the record %v, but that depot handles only list commands. Append the "+
						"record to *userDepot.", Value(r))
					return
				}
			}
			if aMap != nil {
				k.Fail("edit-is-a-map", "*userDepot contains the record %v, which is a map and not an EditProfileField. A "+
					"record written in JSON becomes a map, and the app ignores it. Write the record as a Go struct literal, as in "+
					"'EditProfileField{...}'.", Value(aMap))
				return
			}
			k.Fail("no-location", "alice has signed up, but her profile has no location yet. Append an EditProfileField "+
				"record to set it.")
			return
		}
		k.Equal(place, "Oslo", `alice's profile has the wrong "location". Append another EditProfileField record to `+
			"replace it.")
	})
	if place != "Oslo" {
		return
	}
	t.Check("alice's name is Alice", func(k *grade.C) {
		if name != "Alice" {
			k.Fail("other-profile-name", "alice's profile has the name %s; expected \"Alice\". To correct it, run:\n"+
				"  ramaworkshop append TodoAppModule '*userDepot' \\\n"+
				`    'EditProfileField{Username: "alice", Field: "name", Value: "Alice"}'`, quoted(name))
		}
	})
	if name != "Alice" {
		return
	}
	t.Check("you know when append returns", func(k *grade.C) {
		k.Choose("AppendReturns", AppendReturns, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "Alice's location is Oslo. To finish, answer the question in your file by setting AppendReturns."},
			{Name: "WhenSent", Text: WhenSent, Code: "not-when-sent",
				Why: "If the append command returned as soon as the record was sent, it could not report a rejected record. Your " +
					"next command might also read the profile before the record was stored."},
			{Name: "WhenStored", Text: WhenStored, Code: "not-when-stored",
				Why: `"ramaworkshop append" waits until the record is processed, not just stored. Otherwise, your next command ` +
					"might read the old value. (A Go program can choose the shorter wait with AppendAck.)"},
			{Name: "WhenProcessed", Text: WhenProcessed},
		})
	})
}
