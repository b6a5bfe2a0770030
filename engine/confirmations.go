package engine

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
)

// Confirmations decides which warnings of an update the module has accepted. Both fields have the form of
// Module.Confirmed.
type Confirmations struct {
	// Given holds those of the new version, and Leftover those of the running one.
	Given, Leftover map[string][]string
}

// Warning returns a warning that ends with the call that accepts it, or an ActionConfirm if the module has that call.
// The call stays valid in later versions, so use Warning if the cause lasts, or if the name contains a migration's ID.
func (c *Confirmations) Warning(object, name, detail string) Change {
	w := Change{Action: ActionWarn, Object: object, Name: name, Detail: detail}
	if slices.Contains(c.Given[object], name) {
		w.Action = ActionConfirm
	} else {
		w.Detail += ". To accept this, add " + recordtype.Confirmation(object, name)
	}
	return w
}

// OneTimeWarning is Warning for an effect of this update alone. If the running version has already accepted such an
// effect, the name gets a number, so that a leftover call does not accept another one.
func (c *Confirmations) OneTimeWarning(object, name, detail string) Change {
	numbered := name
	for n := 2; slices.Contains(c.Leftover[object], numbered); n++ {
		numbered = fmt.Sprintf("%s #%d", name, n)
	}
	return c.Warning(object, numbered, detail)
}

// Unverified is Warning for something that could not be checked.
func (c *Confirmations) Unverified(object, name, detail string) Change {
	w := c.Warning(object, name, detail)
	w.Unverified = true
	return w
}
