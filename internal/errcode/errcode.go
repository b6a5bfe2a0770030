// Package errcode gives errors stable codes, so that graders need not match the wording of messages.
package errcode

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Code identifies a kind of error. A released code keeps its meaning.
type Code string

// Info is a code with the details of one error. Each code uses only some of the fields.
type Info struct {
	Code Code
	// Name is the variable, object, operation or navigator that the error is about.
	Name string
	// Want is the expected schema, or the name that was probably meant.
	Want string
	// Got is the kind of the offending value, such as "nil" or "List", and Value is that value, printed briefly.
	Got, Value string
}

// Coded is an error that has a code.
type Coded interface {
	error
	ErrorInfo() Info
}

// Of returns the details of the outermost error in err's tree that has them.
func Of(err error) Info {
	var c Coded
	if errors.As(err, &c) {
		return c.ErrorInfo()
	}
	return Info{}
}

// About returns the details of an error that concerns a name.
func (c Code) About(name string) Info { return Info{Code: c, Name: name} }

// Errorf is fmt.Errorf for an error that has this code and no details.
func (c Code) Errorf(format string, args ...any) error { return Info{Code: c}.Errorf(format, args...) }

// Found adds the offending value.
func (i Info) Found(v any) Info {
	i.Got, i.Value = value.KindOf(v).String(), value.Brief(v)
	return i
}

// Errorf is fmt.Errorf for an error with these details.
func (i Info) Errorf(format string, args ...any) error { return i.Wrap(fmt.Errorf(format, args...)) }

// Wrap adds the details to err, and keeps its message. Without a code, it returns err.
func (i Info) Wrap(err error) error {
	if i.Code == "" {
		return err
	}
	return &coded{err, i}
}

type coded struct {
	error
	info Info
}

func (c *coded) Unwrap() error   { return c.error }
func (c *coded) ErrorInfo() Info { return c.info }
