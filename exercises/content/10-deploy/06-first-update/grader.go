//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const update = `
  ramaworkshop deploy --action update --source 10-deploy/first-update`

func Grade(t *grade.T) {
	if !handles(t) {
		return
	}
	d, ok := look(t)
	if !ok {
		return
	}
	if !d.keptAlice() {
		return
	}
	edited := map[any]bool{}
	for _, r := range d.records("*userDepot") {
		if isA(r, "EditProfileField") && grade.Field(r, "field") == "location" {
			edited[grade.Field(r, "username")] = true
		}
	}
	updated, failed := d.updated()
	there, greeted, migrated := false, false, false
	for _, u := range d.users() {
		there = there || u.name == "dave"
		// Look for a user who signed up after the update. The new code gives each new user the location "somewhere". If
		// the user has since edited the location, that evidence is gone, so go by the sign-up time.
		greeted = greeted || !edited[u.name] && u.place == "somewhere" ||
			edited[u.name] && d.SourceChanged(app) && u.since.After(d.UpdatedAt(app))
		// A location with a "city" field shows that the learner has already deployed the next exercise's migration.
		migrated = migrated || grade.Field(u.place, "city") != nil
	}
	if updated && !migrated && !d.runsFile("10-deploy/first-update") {
		return
	}
	t.Check("the cluster runs the new version", func(k *grade.C) {
		switch {
		case !updated && failed != "":
			k.Fail("update-failed", "The last update failed, and the old version is still running: "+
				"%s%s", failed, d.again(update))
		case !updated && (greeted || migrated):
			k.Fail("launched-anew", "The new handler is running, but you deployed it with a launch instead of an update. "+
				"Deploying that way loses all existing data, which would be unacceptable with real users. Restore the old "+
				"version, and then update it:%s%s%s%s", destroy, launch, signUp("alice"), update)
		case !updated:
			k.Fail("not-updated", "Your file has the new handler, but the cluster is still running the old one. To update it, "+
				"run:%s", update)
		}
	})
	if !updated || migrated {
		return
	}
	t.Check("a sign-up shows the new handler", func(k *grade.C) {
		switch {
		case greeted && there:
		case there:
			k.Fail("old-handler", "dave signed up before this version was deployed, so his profile does not show what the "+
				"new handler does. Sign up another user:%s", signUp("erin"))
		default:
			k.Fail("nobody-new", "The update is complete. Now sign up dave:%s", signUp("dave"))
		}
	})
}

// handles reports whether the handlers in the learner's file work correctly on a simulated cluster.
func handles(t *grade.T) bool {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	_, err := c.Depot(app, "*userDepot").Append(t.Context(), newUser(NewUUID(), "dave", "Dave"))
	t.NoError("users can sign up", err)
	got, err := c.PState(app, "$$profiles").SelectOne(t.Context(), Key("dave", "location"))
	if err != nil {
		t.NoError("profiles can be read", err)
	}
	t.Check("your file has the new handler", func(k *grade.C) {
		if got == nil {
			k.Fail("handler-as-before", "In your file, a new user gets no location. The CreateUser handler must set it to "+
				`"somewhere".`)
		} else if got != "somewhere" {
			k.Fail("other-location", `In your file, a new user gets the location %s; expected "somewhere".`, quoted(got))
		}
	})
	return got == "somewhere" && keepsLocation(t, c) && stillSignsUp(t)
}

// keepsLocation checks that a second CreateUser does not reset the location that a user has set.
func keepsLocation(t *grade.T, c *Cluster) (ok bool) {
	users := c.Depot(app, "*userDepot")
	create := newUser(NewUUID(), "erin", "Erin")
	for _, command := range []any{create, EditProfileField{Username: "erin", Field: "location", Value: "Rome"}} {
		_, err := users.Append(t.Context(), command)
		t.NoError("users can sign up", err)
	}
	t.Check("your file has the new handler", func(k *grade.C) {
		for _, again := range []any{create, newUser(NewUUID(), "erin", "Mallory")} {
			got, err := appendAndRead(t, k, c, again, "erin", "location")
			if k.NoError(err); got != "Rome" {
				k.Fail("location-reset", `In your file, erin set her location to "Rome", but after another CreateUser for `+
					"her username it is %s. Write the default location only when the profile is created.", quoted(got))
				return
			}
		}
		ok = true
	})
	return ok
}
