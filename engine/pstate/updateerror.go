package pstate

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// UpdateError is why a module cannot take the place of another whose data is there. Nothing was
// changed.
type UpdateError struct {
	// Object is the depot or PState.
	Object string
	// At is the place in a PState's schema, "" for the object itself.
	At string
	// Was and Want are what the data has, and what the new module declares.
	Was, Want string
	// Do is what to do about it.
	Do string
}

func (e *UpdateError) Error() string {
	at := e.Object
	if e.At != "" {
		at += " (" + value.Cut(e.At, mostPlace) + ")"
	}
	s := fmt.Sprintf("%s was %s", at, value.Cut(e.Was, mostSchema))
	if e.Want != "" {
		s += " but is now " + value.Cut(e.Want, mostSchema)
	}
	return s + ": " + e.Do
}

// mostSchema and mostPlace are how many characters errors quote of a schema, and of the way to a place.
const (
	mostSchema = 120
	mostPlace  = 300
)

// mostTold is how many of the reasons against an update, and of the keys that there are, an error tells.
const mostTold = 5

// reasons are errors of which the text tells the first few.
type reasons struct{ errs []error }

// Join is errors.Join for what speaks against an update: the text tells the first few, and how many
// more there are.
func Join(errs ...error) error {
	all := &reasons{}
	for _, err := range errs {
		if r, ok := err.(*reasons); ok {
			all.errs = append(all.errs, r.errs...)
		} else if err != nil {
			all.errs = append(all.errs, err)
		}
	}
	if len(all.errs) == 0 {
		return nil
	}
	return all
}

func (r *reasons) Error() string {
	var lines []string
	for _, err := range r.errs[:min(len(r.errs), mostTold)] {
		lines = append(lines, err.Error())
	}
	if more := len(r.errs) - mostTold; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns all of them, for errors.Is and errors.As.
func (r *reasons) Unwrap() []error { return r.errs }
