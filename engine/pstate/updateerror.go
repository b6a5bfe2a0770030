package pstate

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// UpdateError reports that a module update is incompatible with the stored data. Nothing was
// changed.
type UpdateError struct {
	// Object is the name of the incompatible depot or PState.
	Object string
	// At is the part of a PState's schema that the error is about. It is "" if the error is about the whole object.
	At string
	// The Was field describes the stored data. The Want field describes the new declaration.
	Was, Want string
	// The Do field is the suggested fix. If Was is empty, it also describes what the update would do to the data.
	Do string
}

const narrowedPrefix = "stored values may not match the new schema; "

// ErrorInfo implements errcode.Coded.
func (e *UpdateError) ErrorInfo() errcode.Info {
	switch {
	case strings.HasPrefix(e.Do, narrowedPrefix):
		return errcode.SchemaNarrowed.About(e.Object)
	case e.Want == "missing" && e.At == "":
		return errcode.ObjectRemoved.About(e.Object)
	}
	return errcode.IncompatibleUpdate.About(e.Object)
}

func (e *UpdateError) Error() string {
	at := e.Object
	if e.At != "" {
		at += " (" + value.Cut(e.At, mostPlace) + ")"
	}
	if e.Was == "" {
		return at + " " + e.Do
	}
	s := fmt.Sprintf("%s was %s", at, value.Cut(e.Was, mostSchema))
	if e.Want != "" {
		s += " but is now " + value.Cut(e.Want, mostSchema)
	}
	return s + ": " + e.Do
}

// An error message shows at most mostSchema characters of a schema, and at most mostPlace characters of a location
// within a schema.
const (
	mostSchema = 120
	mostPlace  = 300
)

// mostTold is the maximum number of reasons or keys that an error lists.
const mostTold = 5

// updateErrors combines several errors into one. Its message shows only the first few of them.
type updateErrors struct{ errs []error }

// Join is like errors.Join, for the errors that prevent an update. The message lists the first few
// and counts the rest.
func Join(errs ...error) error {
	all := &updateErrors{}
	for _, err := range errs {
		if r, ok := err.(*updateErrors); ok {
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

func (r *updateErrors) Error() string {
	var lines []string
	for _, err := range r.errs[:min(len(r.errs), mostTold)] {
		lines = append(lines, err.Error())
	}
	if more := len(r.errs) - mostTold; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns all errors, for errors.Is and errors.As.
func (r *updateErrors) Unwrap() []error { return r.errs }
