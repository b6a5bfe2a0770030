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
	there, greeted := false, false
	for _, u := range d.users() {
		there = there || u.name == "dave"
		greeted = greeted || u.place == "somewhere" || grade.Field(u.place, "city") != nil // the next exercise makes it that
	}
	t.Check("the cluster runs the new version", func(k *grade.C) {
		updated, failed := d.updated()
		switch {
		case !updated && failed != "":
			k.Fail("update-failed", "The last update failed, and the old version is still running: "+
				"%s%s", failed, d.again(update))
		case !updated && greeted:
			k.Fail("launched-anew", "The new handler is running, but you deployed it with a launch instead of an update. "+
				"Deploying that way loses all existing data, which would be unacceptable with real users. Restore the old "+
				"version, and then update it:%s%s%s%s", destroy, launch, signUp("alice"), update)
		case !updated:
			k.Fail("not-updated", "Your file has the new handler, but the cluster is still running the old one. To update it, "+
				"run:%s", update)
		case greeted:
		case there:
			k.Fail("old-handler", "dave has no location, so the old handler processed his sign-up. Either he signed up before "+
				"the update, or the update deployed source code from a different directory. Deploy the new version, and then "+
				"sign up another user:%s%s", update,
				signUp("erin"))
		default:
			k.Fail("nobody-new", "The update is complete. Now sign up a new user:%s", signUp("dave"))
		}
	})
}

// handles tries the learner's file in a cluster of its own.
func handles(t *grade.T) bool {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	_, err := c.Depot(app, "*userDepot").Append(t.Context(), CreateUser{RegistrationID: NewUUID(), Username: "dave", Name: "Dave"})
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
	return got == "somewhere" && keepsLocation(t, c)
}

// keepsLocation checks that a second CreateUser does not reset the location that a user has set.
func keepsLocation(t *grade.T, c *Cluster) (ok bool) {
	users := c.Depot(app, "*userDepot")
	create := CreateUser{RegistrationID: NewUUID(), Username: "erin", Name: "Erin"}
	for _, command := range []any{create, EditProfileField{Username: "erin", Field: "location", Value: "Rome"}} {
		_, err := users.Append(t.Context(), command)
		t.NoError("users can sign up", err)
	}
	t.Check("your file has the new handler", func(k *grade.C) {
		for _, again := range []CreateUser{create, {RegistrationID: NewUUID(), Username: "erin", Name: "Mallory"}} {
			_, err := users.Append(t.Context(), again)
			k.NoError(err)
			got, err := c.PState(app, "$$profiles").SelectOne(t.Context(), Key("erin", "location"))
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
