package grade

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// ErrorInfo describes an error of the engine. Unlike the message, it stays the same in later releases.
type ErrorInfo struct {
	// Code is the kind of error, such as "unbound" or "wrong-type".
	Code string
	// Name is the variable, object, operation or navigator that the error is about, such as "*song" or "ops.Plus".
	Name string
	// Want is the expected schema, or for "unbound" a similar name that is bound.
	Want string
	// Got is the kind of the offending value, such as "nil" or "List", and Value is that value, printed briefly.
	Got, Value string
	// File and Line are the position of the statement. Line is 0 if that is unknown.
	File string
	Line int
}

// Inspect describes the first error in err that has one of the codes, or any code if none is given. The result is
// zero if there is no such error. It panics if a code does not exist.
func Inspect(err error, codes ...string) ErrorInfo {
	if found := errorsWith(err, codes...); len(found) > 0 {
		return found[0]
	}
	return ErrorInfo{}
}

// HasCode reports whether err includes an error with the code, and with one of the names if any are given. A failed
// launch can include several errors. It panics if the code does not exist.
func HasCode(err error, code string, names ...string) bool {
	return slices.ContainsFunc(errorsWith(err, code), func(e ErrorInfo) bool {
		return len(names) == 0 || slices.Contains(names, e.Name)
	})
}

func errorsWith(err error, codes ...string) []ErrorInfo {
	for _, code := range codes {
		if !slices.Contains(errcode.All(), errcode.Code(code)) {
			panic(fmt.Sprintf("grade: unknown error code %q; the codes are %q", code, errcode.All()))
		}
	}
	return slices.DeleteFunc(splitErrors(err), func(e ErrorInfo) bool {
		return e.Code == "" || len(codes) > 0 && !slices.Contains(codes, e.Code)
	})
}

func splitErrors(err error) (out []ErrorInfo) {
	var joined interface{ Unwrap() []error }
	if err == nil {
		return nil
	} else if errors.As(err, &joined) {
		for _, part := range joined.Unwrap() {
			out = append(out, splitErrors(part)...)
		}
		return out
	}
	at := dataflow.Mistakes(err)[0].At
	var failure *rama.TopologyError
	if errors.As(err, &failure) {
		at = failure.At
	}
	info := errcode.Of(err)
	file, line, _ := dataflow.Pos(at).Split()
	return []ErrorInfo{{string(info.Code), info.Name, info.Want, info.Got, info.Value, file, line}}
}
