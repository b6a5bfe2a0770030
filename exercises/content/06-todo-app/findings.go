//go:build exercise

package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// eventFails says what a command that fails means.
func (r *run) eventFails(err error) (text, at string) {
	var te *TopologyError
	if errors.As(err, &te) {
		return fmt.Sprintf("%s: the event fails and will be retried forever: %s%s", r.what, te.Text, beyond(err)), te.At
	}
	return fmt.Sprintf("%s: the append failed: %v", r.what, err), ""
}

// beyond says what it means that a path went on from an item's id.
func beyond(err error) string {
	if e := grade.Inspect(err, "wrong-type"); e.Got != "UUID" || strings.HasPrefix(e.Name, "ops.") {
		return ""
	}
	return ". That step is applied to an ID. To find an item by its ID, use Selected, which tests the ID while the " +
		"path stays at the item."
}

// cameAgain reports whether the command is the registration that made its user, once more.
func (r *run) cameAgain() bool {
	c, ok := r.command.(CreateUser)
	return ok && r.want.registration != "" && r.want.users[c.Username].registration == r.want.registration
}

func registeredOver() (code, text string) {
	return "registered-over", "has changed. The user's registration was retried, and the retry wrote the profile again. " +
		"That write would undo any edits to the profile."
}

// wrongAck explains the answer to a CreateUser; known says that there was such a user.
func (r *run) wrongAck(got, want any, known bool) (code, text string) {
	switch {
	case want == nil && known:
		return "registration-refused", fmt.Sprintf("%s was a retry of the registration that created this user. The client "+
			"resent the registration because the first response was lost. Your module wrongly replied that the username is "+
			"taken.", r.what)
	case want == nil:
		return "ack-for-new", fmt.Sprintf("%s created a new user, but the append returned a value.", r.what)
	case got == nil && Equal(r.want.users[r.command.(CreateUser).Username].fields["name"], r.command.(CreateUser).Name):
		return "another-of-that-name", fmt.Sprintf("After %s, the client should have received an error, but got none. This "+
			"registration comes from a different person with the same name as the existing user. A registration is a retry "+
			"only if it has the same registrationID as the original registration.", r.what)
	case got == nil:
		return "ack-missing", fmt.Sprintf("After %s, the client got no error, so it assumes that the registration "+
			"succeeded. No AckReturn returned the error for this record.", r.what)
	}
	return "ack-text", fmt.Sprintf("After %s, the append returned a different value from the one that clients "+
		"expect.", r.what)
}

// unexpected is the finding for a wrong value whose cause the run does not show.
func unexpected(f fault) (code, text string) {
	if f.field == "items" {
		return "unexpected-value", "are not the expected ones."
	}
	return "unexpected-value", "does not have the expected value."
}

// sharerHasLeft explains a retry of ShareList that stops because the sharer is no longer an owner.
const sharerHasLeft = "is missing a list that bob owns. When alice shared the list, the first attempt made bob an " +
	"owner but did not update his profile. Then alice removed herself as an owner. The retry did not update his " +
	"profile either. The profile update must not depend on whether alice is still an owner."

func lacksListOfBob(f fault) bool {
	got, _ := f.got.(Set)
	want, _ := f.want.(Set)
	return f.pstate == "$$profiles" && f.key == "bob" && len(got) < len(want)
}

// symptom is the finding for a fault in a scenario with unusual data. It describes the fault without naming a cause.
func (r *run) symptom(f fault) (code, text string) {
	code, text = unexpected(f)
	value := grade.Field(r.command, "value")
	switch {
	case r.way == concurrent:
		return "neither-order", text + " The result matches neither order of the two commands. " + atomicity
	case r.note != "" && !r.supplied && r.handler == "ShareList" && lacksListOfBob(f):
		return "late-repeat", sharerHasLeft
	case r.note != "":
		return "late-repeat", text
	case f.kind == missing:
		return "entry-missing", "is missing."
	case f.field == "createdAtMillis" && f.kind == differs:
		return "other-time", "is not the time of the command."
	case f.unchanged && value == "":
		return "empty-string-ignored", "did not change. The empty string is a valid value."
	case f.unchanged && value == false:
		return "false-ignored", "did not change. false is a valid value."
	case r.handler == "AddTodo" && f.field == "items":
		return "unexpected-items", text + " A record is a duplicate if, and only if, the list has an item with its ID."
	}
	return code, text
}

// explain names the mistake that leaves a fault.
func (r *run) explain(f fault) (code, text string) {
	if r.plain && f.kind != elsewhere {
		return r.symptom(f)
	}
	if r.way == concurrent {
		_, text = unexpected(f)
		return "race", text + " The earlier checks, which sent one command at a time, have passed. " + atomicity
	}
	if faults := r.t.Faults(); (strings.HasPrefix(faults, "lose") || strings.HasPrefix(faults, "stop")) && !r.t.Retried() {
		return "not-retried", "is incorrect after a fault, and the command was never retried."
	}
	if r.meanwhile != nil && lacksListOfBob(f) && !r.want.users["alice"].lists["home"] {
		return "sharer-has-left", sharerHasLeft
	}
	switch f.kind {
	case elsewhere:
		return r.explainElsewhere(f)
	case surplus:
		return r.explainSurplus(f)
	case missing:
		return r.explainMissing(f)
	case noTime:
		if f.got == nil {
			return "no-time", "is not set."
		}
		return "time-not-millis", "is not a time in milliseconds since 1970."
	case otherTime:
		if r.cameAgain() {
			return registeredOver()
		} else if r.handler == "CreateUser" {
			return "time-changed", "has changed."
		}
		return listReset()
	}
	switch c := r.command.(type) {
	case CreateUser, EditProfileField:
		return r.explainUser(f)
	case CreateList:
		if !r.want.lists[r.names[c.ListID]].owners[c.Username] {
			return explainNoOwner(f)
		}
		return r.explainList(f)
	case ShareList, RemoveList:
		return r.explainList(f)
	}
	return r.explainItems(f)
}

func listReset() (code, text string) {
	return "list-reset", "has changed. The list was created a second time, which overwrote its contents. A command can " +
		"be delivered twice, so write the list only if it does not exist yet."
}

// explainNoOwner is for a CreateList of a list that is there, and does not have the user as an owner.
func explainNoOwner(f fault) (code, text string) {
	if f.pstate == "$$lists" {
		return listReset()
	}
	return "not-an-owner", "contains a list that this user does not own. The list already existed when CreateList was " +
		"processed. Either someone else created the list, or this CreateList is a duplicate that arrived after the user " +
		"stopped being an owner."
}

func (r *run) explainElsewhere(f fault) (code, text string) {
	if f.pstate == "$$lists" {
		return "list-elsewhere", fmt.Sprintf("is in the wrong partition. The list's ID hashes to task %d, so clients and "+
			"other commands look for the list there.", r.home(f.pstate, f.key))
	}
	return "profile-elsewhere", fmt.Sprintf("is in the wrong partition. The key hashes to task %d, so clients and "+
		"other commands look for the profile there.", r.home(f.pstate, f.key))
}

func (r *run) explainSurplus(f fault) (code, text string) {
	switch {
	case f.pstate == "$$profiles":
		return "ghost-user", "exists, but that user was never created. A write through the Key navigator creates the " +
			"key if it is missing."
	case r.handler == "RemoveList":
		return "empty-list-stays", "exists, although no one should own that list now."
	}
	return "ghost-list", "exists, but that list was never created. A write through the Key navigator creates the " +
		"key if it is missing."
}

func (r *run) explainMissing(f fault) (code, text string) {
	switch {
	case r.handler == "CreateUser" || r.handler == "CreateList":
		return "nothing-written", "is missing."
	case f.pstate == "$$profiles":
		return "profile-removed", `has been deleted entirely.`
	case r.handler == "RemoveList":
		return "deleted-for-others", "has been deleted, but other users still own it."
	}
	return "list-removed", "has been deleted, with all of its items. A path that removes a value must end at that " +
		"value, not at the list."
}

func (r *run) explainUser(f fault) (code, text string) {
	if _, ok := r.command.(CreateUser); ok {
		if f.got == nil {
			return "nothing-written", "is not set."
		}
		if r.created["$$profiles "+f.key] == nil { // the profile is new
			return unexpected(f)
		}
		if r.cameAgain() {
			return registeredOver()
		}
		if f.field == "registrationID" {
			return "registration-id-changed", "has changed. It must remain the ID of the registration that created the " +
				"profile."
		}
		return "user-overwritten", "has changed. The user already existed, and a different registration overwrote the " +
			"profile."
	}
	c := r.command.(EditProfileField)
	switch {
	case f.field == c.Field:
		return "nothing-written", "does not have the new value."
	case Equal(f.got, c.Value):
		return "another-field", fmt.Sprintf("has changed, but the command edits the field %q.", c.Field)
	case f.got != nil:
		return unexpected(f)
	}
	return "profile-replaced", "is missing, although the command edits another field."
}

func (r *run) explainList(f fault) (code, text string) {
	got, _ := f.got.(Set)
	want, _ := f.want.(Set)
	switch {
	case f.field != "owners" && f.field != "lists":
		return unexpected(f)
	case r.handler == "CreateList" && f.field == "owners" && len(got) == 0:
		return "no-owner", "is empty. The user who creates a list is its first owner."
	case r.handler == "CreateList" && f.field == "owners":
		return "another-owner", "should contain only the user who created the list."
	case r.handler == "RemoveList" && f.field == "owners" && len(got) > len(want):
		return "owner-stays", "still contains the user who removed the list."
	case r.handler == "RemoveList" && f.field == "owners":
		return "others-removed", "has lost an owner who did not remove the list."
	case r.handler == "RemoveList" && len(got) < len(want):
		return "lists-removed", "has lost a list that the user still owns."
	case (r.way == interrupted2 || r.way == interrupted3 || r.way == searched) && f.field == "lists" && r.t.Retried():
		return "retry-stops-early", "is inconsistent with the list, although the command was retried."
	case r.handler == "RemoveList":
		return "still-in-profile", "still contains the list, although the user is no longer an owner."
	case f.field == "owners" && len(got) > len(want):
		return "stranger-shares", "has a new owner, added by a user who does not own the list."
	case f.field == "owners" && len(got) < len(want) && missesOld(got, r.command):
		return "owners-replaced", "contains only the newest owner."
	case f.field == "owners":
		return "nothing-written", "does not contain the new owner."
	case len(got) > len(want):
		return r.explainShared()
	case len(got) == 1 && len(want) > 1 && got[0] == r.named(grade.Field(r.command, "listID")):
		return "lists-replaced", "contains only the newest list."
	}
	return "not-in-profile", "does not contain the list, although the user is one of its owners."
}

func (r *run) explainShared() (code, text string) {
	c, ok := r.command.(ShareList)
	if !ok {
		return "something-else", "has more elements than expected."
	}
	if r.want.lists[r.names[c.ListID]] == nil {
		return "missing-list-shared", "contains a list that does not exist. The sender's profile can still name a " +
			"deleted list, so ShareList must do nothing if the list is missing."
	}
	return "stranger-shares", "contains a list that should not have been shared. The user who sent ShareList does not " +
		"own the list."
}

// missesOld reports whether owners lack the one who shares, who is one of them.
func missesOld(owners Set, command any) bool {
	c, ok := command.(ShareList)
	if !ok || len(owners) == 0 {
		return false
	}
	for _, o := range owners {
		if o == c.Username {
			return false
		}
	}
	return true
}

// itemIDs are the ids of items, in order.
func itemIDs(items any) []string {
	var out []string
	l, _ := items.(L)
	for _, it := range l {
		out = append(out, fmt.Sprint(it.(M)["todoID"]))
	}
	return out
}

func count(ids []string, id string) int {
	n := 0
	for _, i := range ids {
		if i == id {
			n++
		}
	}
	return n
}

// idOf is the item that a command is about.
func (r *run) idOf() string {
	return fmt.Sprint(r.named(grade.Field(r.command, "todoID")))
}
