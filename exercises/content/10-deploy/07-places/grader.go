//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const update = `
  ramaworkshop deploy --action update --source 10-deploy/places`

func Grade(t *grade.T) {
	if !handles(t) || !migrates(t) || !edits(t) || !stillSignsUp(t) || !t.Separately(rejectsOtherKeys) {
		return
	}
	d, ok := look(t)
	if !ok || !d.keptAlice() {
		return
	}
	updated, failed := d.updated()
	ok = false
	t.Check("locations on the cluster are migrated to places", func(k *grade.C) {
		places, lost, old := 0, "", false
		for _, u := range d.users() {
			text, isText := u.place.(string)
			switch old = old || isText; {
			case isText && failed != "":
				k.Fail("update-failed", "The last update failed, and the old version is still running: %s%s", failed,
					d.again(update))
			case isText:
				k.Fail("not-updated", "On the cluster, the location of %s is still the string %q. Update the app with this "+
					"command, which reports the reason if the update is rejected:%s",
					u.name, text, update)
			case u.place != nil:
				places++
				if grade.Field(u.place, "city") == nil {
					lost += fmt.Sprintf("\n  ramaworkshop append TodoAppModule '*userDepot' \\\n"+
						"    'EditProfileField{Username: %q, Field: \"location\",\n"+
						"      Value: M{\"city\": \"somewhere\"}}'", u.name)
				}
			}
		}
		if lost != "" {
			k.Fail("no-city", "Some places on the cluster have no city. A finished migration does not run again "+
				"unless you rename it. Set the missing cities with these commands:%s", lost)
			return
		}
		if places == 0 {
			k.Fail("no-location", "No user on the cluster has a location, so there is nothing to check. Update the app, and "+
				"sign up a user:%s%s", update,
				signUp("frank"))
		} else if !updated {
			k.Fail("launched-anew", "The cluster stores places, but the app was launched with them, so nothing was migrated. "+
				"Restore the old version, give alice a location, and then update the app:%s%s%s\n"+
				"  ramaworkshop append TodoAppModule '*userDepot' \\\n"+
				`    'EditProfileField{Username: "alice", Field: "location",`+"\n"+
				`      Value: "Oslo"}'%s`, destroy, launch, signUp("alice"), update)
		}
		ok = places > 0 && updated && !old
	})
	if ok {
		d.runsFile("10-deploy/places")
	}
}

// handles signs up a user on a simulated cluster. It checks that the learner's module stores the location as the map
// M{"city": "somewhere"}, not as a string.
func handles(t *grade.T) bool {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	_, err := c.Depot(app, "*userDepot").Append(t.Context(), newUser(NewUUID(), "dave", "Dave"))
	if err != nil {
		t.Diagnose("writes-a-text", "In your file, signing up now fails. Error: %v", err)
	}
	t.NoError("users can sign up", err)
	got, err := c.PState(app, "$$profiles").SelectOne(t.Context(), Key("dave", "location"))
	if err != nil {
		t.NoError("profiles can be read", err)
	}
	ok := Equal(got, M{"city": "somewhere"})
	t.Check("your file stores locations as places", func(k *grade.C) {
		if text, isText := got.(string); isText {
			k.Fail("still-a-text", "In your file, a location is still a string: a new user gets %q.", text)
			return
		}
		k.Equal(got, M{"city": "somewhere"}, "In your file, a new user gets the wrong location.")
	})
	return ok
}

// edits checks that the EditProfileField handler accepts both forms of a location: the string that old clients send,
// and the map that new clients send.
func edits(t *grade.T) (ok bool) {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	users := c.Depot(app, "*userDepot")
	_, err := users.Append(t.Context(), newUser(NewUUID(), "bob", "Bob"))
	t.NoError("users can sign up", err)
	bergen := M{"city": "Bergen", "country": "Norway"}
	t.Check("profiles can be edited", func(k *grade.C) {
		for _, e := range []struct {
			field       string
			value, want any
			code, rule  string
		}{
			{"location", "Rome", M{"city": "Rome"}, "old-writer", "A migration converts stored values, but not new writes. " +
				"The handler must convert a location that arrives as a string."},
			{"location", bergen, bergen, "place-rejected", "The handler must store a place unchanged."},
			{"location", "Lima", M{"city": "Lima"}, "old-writer", "A string must replace the whole place."},
			{"location", "", M{"city": ""}, "old-writer", "The empty string is a location too."},
			{"name", "Robert", "Robert", "other-field-rejected", "The handler must convert only the location."},
		} {
			edit := EditProfileField{Username: "bob", Field: e.field, Value: e.value}
			got, err := appendAndRead(t, k, c, edit, "bob", e.field)
			if err != nil {
				if grade.Inspect(err, "schema-field").Value == `"country"` {
					e.code, e.rule = "no-country", `Declare the location as FixedKeys{"city": String, "country": String}.`
				}
				k.Fail(e.code, "In your file, the command %v fails, so a cluster would retry it indefinitely. %s\nError: %v",
					Value(edit), e.rule, err)
				return
			}
			if !Equal(got, e.want) {
				code := "edit-not-stored"
				if e.value == "Lima" && Equal(got, M{"city": "Lima", "country": "Norway"}) {
					code = "old-country-kept"
				}
				k.Fail(code, "In your file, the command %v leaves the %s at %s; expected %s. %s", Value(edit),
					e.field, quoted(got), quoted(e.want), e.rule)
				return
			}
		}
		for _, location := range []any{"Rome", bergen} {
			edit := EditProfileField{Username: "nobody", Field: "location", Value: location}
			got, err := appendAndRead(t, k, c, edit, "nobody", "location")
			if k.NoError(err); got != nil {
				k.Fail("unknown-user-edited", "In your file, the command %v creates a profile for a user who never signed up. "+
					"As before, the handler must do nothing if the user does not exist.", Value(edit))
				return
			}
		}
		ok = true
	})
	return ok
}

// rejectsOtherKeys sets a user's location to {"cty": "Rome"}, and checks that the misspelled key is not stored.
func rejectsOtherKeys(t *grade.T) {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 1}))
	users := c.Depot(app, "*userDepot")
	_, err := users.Append(t.Context(), newUser(NewUUID(), "bob", "Bob"))
	t.NoError("users can sign up", err)
	// Ignore the error. The key "cty" is misspelled on purpose, and the learner's handler may either drop that key or
	// fail.
	users.Append(t.Context(), EditProfileField{Username: "bob", Field: "location", Value: M{"cty": "Rome"}})
	got, err := c.PState(app, "$$profiles").SelectOne(t.Context(), Key("bob", "location"))
	t.Check("your file stores locations as places", func(k *grade.C) {
		if k.NoError(err); grade.Field(got, "cty") != nil {
			k.Fail("wide-schema", `In your file, the schema accepts the location {"cty": "Rome"}. Declare the location as `+
				`FixedKeys{"city": String, "country": String}.`)
		}
	})
}

// mapType is a hint for a learner who type-asserts a stored map to the wrong Go type. Such an assertion compiles, but
// never succeeds.
const mapType = "A stored map arrives as map[any]any, not as map[string]any or M."

// migrates() tests the learner's migration function on sample profiles.
func migrates(t *grade.T) bool {
	for _, location := range []any{"Oslo", "new york, NY", "", M{"city": "Oslo", "country": "Norway"}, nil} {
		old := M{"name": "Bob", "createdAtMillis": 1_700_000_000_000, "registrationID": NewUUID()}
		if location != nil {
			old["location"] = location
		}
		made, found, err := t.Migrate(TodoAppModule, "$$profiles", old)
		// Accept a module without a migration, because the learner may delete the migration once it has completed.
		// If it is deleted too early, the cluster rejects the update.
		if !found {
			return true
		}
		code, why := wrong(old, made, err)
		t.Check("your migration preserves existing profiles", func(k *grade.C) {
			if code != "" {
				k.Fail(code, "%s", why)
			}
		})
		if code != "" {
			return false
		}
	}
	return true
}

// The wrong function returns a finding code and an explanation if a profile was migrated incorrectly. Its arguments are
// the migration's input (old) and results (made, err).
func wrong(old M, made any, err error) (code, why string) {
	if err != nil {
		return "function-fails", fmt.Sprintf("Your migration function failed on the profile %v: %v\n%s",
			Value(old), err, mapType)
	}
	for _, field := range []string{"name", "createdAtMillis", "registrationID"} {
		if !Equal(grade.Field(made, field), old[field]) {
			return "fields-lost", fmt.Sprintf("For the profile %v, your migration function returned %v, which does not "+
				"preserve the field %q. The returned value replaces the whole profile.", Value(old), Value(made), field)
		}
	}
	place := grade.Field(made, "location")
	city, _ := grade.Field(place, "city").(string)
	switch was := old["location"].(type) {
	case string:
		if Equal(place, was) {
			return "not-converted", fmt.Sprintf(`Your migration function left the location %q unchanged; expected {"city": `+
				"%[1]q}. %s", was, mapType)
		}
		if country := grade.Field(place, "country"); country != nil {
			return "invented-country", fmt.Sprintf("Your migration function gave the location %q the country %s. An old "+
				"location has no country, so leave that key out.", was, quoted(country))
		}
		if grade.Field(place, "city") != was {
			return "other-place", fmt.Sprintf(`Your migration function converted the location %q to %v; expected {"city": `+
				"%q}.", was, Value(place), was)
		}
	case M:
		if !Equal(place, was) {
			return "made-twice", fmt.Sprintf("The location %[2]v was already a place, but your migration function converted "+
				"it to %[1]v. The function must not change profiles that are already in the new format. Convert the location "+
				"only if it is a string.",
				Value(place), Value(was))
		}
	default:
		if place != nil && city == "" {
			return "place-of-nothing", fmt.Sprintf("For a profile with no location, your migration function created %v, a "+
				"place without a city. Create a place only if the location is a string.", Value(place))
		}
	}
	return "", ""
}
