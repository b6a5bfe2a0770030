package interp

import (
	"fmt"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"sync"
)

// The compiler's errors are written for those who know Go. Where they are terse, they are told
// with the reason and with what can be done; where they are clear they are left alone.

type rewrite struct {
	match func() *regexp.Regexp // compiled on first use, which keeps the start of every command short
	text  string
}

func rw(match, text string) rewrite {
	return rewrite{sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^" + match + "$") }), text}
}

var typeRewrites = []rewrite{
	rw(`missing return`,
		"missing return; every path through the function must end with a return statement"),
	rw(`no new variables on left side of :=`,
		"no new variables on left side of :=; use = to assign to existing variables"),
	rw(`(invalid operation: .*) \(mismatched types (.+) and (.+)\)`,
		"$1: mismatched types $2 and $3; convert one of the operands"),
	rw(`(non-boolean condition in .*)`, "$1; use a comparison, such as x != 0"),
	rw(`cannot assign to struct field (.+) in map`,
		"cannot assign to struct field $1 in map; copy the struct to a variable, change the copy, and store it back in the "+
			"map"),
	rw(`(assignment mismatch: .*)`,
		"$1; use one variable for each value, or _ to discard a value"),
	rw(`not enough arguments in call to (.+\.DeclareDepot)\n\thave \(.*\)\n\twant \(.*\)`,
		`$1 requires a depot partitioner: Random, or HashBy("key") to keep records with the same key in one partition`),
	rw(`((?:not enough|too many) arguments in call to [^\n]+)\n\thave (.*)\n\twant (.*)`,
		"$1: have $2, want $3"),
	rw(`((?:not enough|too many) return values)\n\thave (.*)\n\twant (.*)`,
		"$1: have $2, want $3"),
	rw(`(cannot use nil as .+)`, "$1: this type cannot be nil"),
	rw(`(invalid recursive type .*)`, "$1: a value of this type would contain itself; use a pointer"),
	rw(`(.*) \((?:value|variable|constant .*|no value) of type .*\) is not used`,
		"the value of $1 is not used; assign it, or remove it"),
	rw(`(in call to .*, )?(cannot infer \w+).*`,
		"$1$2 from the arguments; specify the type in square brackets after the function name"),
	rw(`(.*) is not a type`, "$1 is not a type, but a type is required here"),
	rw(`missing init expr for const declaration`, "missing value in constant declaration"),
	rw(`(.*) \(type\) is not an expression`,
		"$1 is a type, but a value is required here; create one with ${1}{} or ${1}(x)"),
	rw(`declared and not used: (.*)`,
		"$1 is declared and not used; use it, or remove it"),
	rw(`(".*"(?: imported as \w+)?) (?:and not used|imported and not used)`,
		"$1 is imported and not used; remove the import"),
	rw(`package (\w+); expected package (\w+)`,
		"this file is in package $1, but the previous file is in package $2; all files of a program must be in the same "+
			"package"),
	rw(`(initialization cycle: (\w+) refers to itself)`,
		"$1; to call itself, a dataflow function must use Self(...) instead of its own name"),
	rw(`too many arguments in conversion to rama\.Set`,
		`Set is a type: write Set{...} to create a set; to bind a variable, use Out, as in Let(1).Out("*x")`),
	rw(`label (.+) declared and not used`, "label $1 is declared and not used; remove it"),
}

// typeSentence makes a sentence of an error of the type checker.
func typeSentence(msg string) string {
	for _, r := range typeRewrites {
		if r.match().MatchString(msg) {
			msg = r.match().ReplaceAllString(msg, r.text)
			break
		}
	}
	return oneLine(advised(msg))
}

var cannotUse = regexp.MustCompile(
	`^cannot use (.+) \((?:.* of (?:\w+ )?type|untyped) (.+?)\) as (.+) value in .+$`)

// advised adds how to convert, where two basic types do not fit.
func advised(msg string) string {
	m := cannotUse.FindStringSubmatch(msg)
	if m == nil || strings.HasSuffix(msg, "(overflows)") || strings.HasSuffix(msg, "(truncated)") {
		return msg
	}
	from, to := strings.TrimSuffix(m[2], " constant"), m[3]
	switch {
	case isNumber(from) && isNumber(to):
		return fmt.Sprintf("%s; convert it with %s(%s)", msg, to, m[1])
	case isNumber(from) && to == "string":
		return msg + "; use fmt.Sprint or package strconv to convert a number to a string"
	case from == "string" && isNumber(to):
		return msg + "; use strconv.Atoi or strconv.ParseFloat to convert a string to a number"
	}
	return msg
}

func isNumber(s string) bool {
	o, ok := types.Universe.Lookup(s).(*types.TypeName)
	if !ok {
		return false
	}
	b, ok := o.Type().(*types.Basic)
	return ok && b.Info()&types.IsNumeric != 0
}

func oneLine(s string) string {
	s = strings.ReplaceAll(s, "\n\t", ", ")
	return strings.Join(strings.Fields(s), " ")
}

// continued adds to a problem what the type checker says in a second error: where the other
// declaration or the previous case is.
func continued(msg, more, file string, at token.Position) string {
	more = strings.TrimSpace(more)
	line := at.Line
	switch {
	case strings.HasPrefix(more, "other declaration of"):
		msg = strings.Replace(msg, " redeclared in this block", " is declared twice", 1)
		if at.Filename != file {
			return fmt.Sprintf("%s; the other declaration is in %s on line %d. All Go files in a folder form one program, so "+
				"check whether one file is a copy of the other", msg, at.Filename, line)
		}
		return fmt.Sprintf("%s; the other declaration is on line %d", msg, line)
	case strings.HasPrefix(more, "previous case"):
		return fmt.Sprintf("%s; the previous case is on line %d", msg, line)
	}
	return msg + "; " + more
}
