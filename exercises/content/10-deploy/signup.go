//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// stillSignsUp checks that the CreateUser handler still registers users correctly after the learner's change.
func stillSignsUp(t *grade.T) (ok bool) {
	c := t.Cluster()
	t.NoError("the app launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 4}))
	do := func(command any) any {
		acks, err := c.Depot(app, "*userDepot").Append(t.Context(), command)
		t.NoError("users can sign up", err)
		return acks["core"]
	}
	read := func(field string) any {
		got, err := c.PState(app, "$$profiles").SelectOne(t.Context(), Key("grace", field))
		t.NoError("profiles can be read", err)
		return got
	}
	create := newUser(NewUUID(), "grace", "Grace")
	responses := L{do(create)}
	first := read("location")
	do(EditProfileField{Username: "grace", Field: "location", Value: "Rome"})
	edited := read("location")
	responses = append(responses, do(create), do(newUser(NewUUID(), "grace", "Eve")))
	if grade.Field(create, "registrationID") == nil { // such an app cannot recognize a retry
		responses[1] = nil
	}
	got := M{
		"responses": responses, "name": read("name"), "location": read("location"),
		"has a default location": first != nil, "has a creation time": read("createdAtMillis") != nil,
	}
	want := M{
		"responses": L{nil, nil, M{"error": "User already exists"}}, "name": "Grace", "location": edited,
		"has a default location": true, "has a creation time": true,
	}
	t.Check("signing up still works", func(k *grade.C) {
		if ok = Equal(got, want); !ok {
			k.Fail("sign-up-changed", "With your file, grace signed up, set her location and resent her sign-up. Then someone "+
				"else asked for her username. The result is incorrect.")
			k.Equal(got, want, "")
		}
	})
	return ok
}

// appendAndRead appends a user's command, and reads a field of a profile. A failure of k is traced from that command.
func appendAndRead(t *grade.T, k *grade.C, c *Cluster, command any, username, field string) (got any, err error) {
	k.During(t.Span(func() {
		_, err = c.Depot(app, "*userDepot").Append(t.Context(), command)
		if err == nil {
			got, err = c.PState(app, "$$profiles").SelectOne(t.Context(), Key(username, field))
		}
	}))
	return got, err
}

// newUser returns a CreateUser. In an app from an early release, that type has no registration ID.
func newUser(registration UUIDValue, username, name string) any {
	command := CreateUser{Username: username, Name: name}
	if with, err := TransformIn(command, Must("registrationID"), TermVal(registration)); err == nil {
		return with
	}
	return command
}
