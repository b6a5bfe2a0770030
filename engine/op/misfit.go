package op

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Overflow and division by zero are errors, never a wrong number.
var (
	ErrOverflow  = errors.New("the result overflows a Long (64 bits)")
	ErrDivByZero = errors.New("division by zero")
)

// misfit is the error of an operation that got what it cannot take. wants goes on from "takes".
func misfit(name, wants string, got any) error {
	return errcode.WrongType.About(written(name)).Found(got).Errorf(
		"%s takes %s, but got %s%s", written(name), wants, shown(got), hint(name, wants, got))
}

// Misfit is misfit for what is no operation: caller is its name as a program writes it, "aggs.Merge".
func Misfit(caller, wants string, got any) error { return misfit(caller, wants, got) }

// written is a name as a program writes it; one with a package is there already.
func written(name string) string {
	if strings.Contains(name, ".") {
		return name
	}
	return "ops." + name
}

// shown names a value for an error, and prints what a line has room for.
func shown(v any) string {
	switch value.KindOf(v) {
	case value.KindNil:
		return "nil"
	case value.KindNone:
		if _, ok := v.(value.Reference); ok {
			return value.Describe(v)
		}
		if _, ok := v.(path.Struct); ok {
			return "a stored structure"
		}
		if s, ok := v.(fmt.Stringer); ok {
			return "the function " + s.String()
		}
		return "a function"
	}
	return value.Describe(v) + ": " + value.Brief(v)
}

// ofList names, beside operations that take several arguments, those that take a List of them.
var ofList = map[string]string{"Plus": "Sum", "Min": "MinOf", "Max": "MaxOf"}

// hint says what makes the one of the other, where there is something.
func hint(name, wants string, got any) string {
	number := strings.Contains(wants, "number") || strings.Contains(wants, "Long")
	text := strings.Contains(wants, "a String") || strings.Contains(wants, "Strings")
	switch v := got.(type) {
	case value.Reference:
		return "; select the elements that you need with LocalSelect"
	case nil:
		switch {
		case wants == comparables:
			return "; if the value can be missing, supply a default with NilToVal in a path or Or in an expression"
		case number:
			return "; if the value can be missing, default it to 0: use NilToVal(0) in a path, or use Or(x, 0) in an expression"
		case text:
			return `; if the value can be missing, default it to an empty string with Or(x, "")`
		}
	case string:
		if _, err := strconv.ParseFloat(v, 64); err == nil && number {
			return "; convert a string to a number with ops.ParseLong or ops.ParseDouble"
		}
	case float64:
		if strings.Contains(wants, "Long") {
			return "; convert a Double to a Long with ops.Floor, ops.Round or ops.ToLong"
		}
	case *value.List, *value.Set:
		if other := ofList[name]; other != "" {
			return "; use ops." + other + " for a List or Set"
		}
	case *value.Map, *value.Record:
		if strings.HasPrefix(wants, "a List or Set") {
			return "; use ops.MapVals to get the values of a Map"
		}
	}
	if text && value.KindOf(got) != value.KindNone {
		return "; convert any value to a string with ops.Str"
	}
	return ""
}

// long returns a Long.
func long(name, wants string, v any) (int64, error) {
	i, ok := v.(int64)
	if !ok {
		return 0, misfit(name, wants, v)
	}
	return i, nil
}

// element refuses what cannot stand in a collection.
func element(name string, vs ...any) error {
	for _, v := range vs {
		if kindOf(v) == value.KindNone {
			return fmt.Errorf("ops.%s got %s, which cannot be stored in a collection: keep it in a variable of its own "+
				"instead", name, shown(v))
		}
	}
	return nil
}

// amount returns a number of elements.
func amount(name string, v any) (int64, error) {
	const wants = "a non-negative Long as the number of elements"
	n, err := long(name, wants, v)
	if err == nil && n < 0 {
		err = misfit(name, wants, v)
	}
	return n, err
}

func outOfRange(name string, i any, n int) error {
	return errcode.OutOfRange.Errorf("ops.%s: index %s is out of range: %s", name, value.Brief(i), thereAre(n))
}

// thereAre tells a number of elements.
func thereAre(n int) string {
	switch n {
	case 0:
		return "there are no elements"
	case 1:
		return "there is 1 element"
	}
	return fmt.Sprintf("there are %d elements", n)
}
