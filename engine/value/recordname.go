package value

import (
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
)

// RecordName returns the name of the records of the Go type t.
func RecordName(t reflect.Type) string {
	if t.Name() == "" {
		return "struct"
	}
	if adopt := adoptedNames.Load(); adopt != nil && strings.HasSuffix(t.Name(), "]") {
		return (*adopt)(t.String())
	}
	return t.String()
}

var adoptedNames atomic.Pointer[func(name string) string]

var importPaths = regexp.MustCompile(`[^][*,\s]*/`)

// AdoptNames makes generic structs use the record names that stored data has for them. Such a name contains the import
// path of each type argument, which the interpreter and the compiler spell differently: shop.List[shop.Item] and
// shop.List[example.org/app/shop.Item]. The name is part of stored keys and of their hashes, so it must not change.
//
// Call AdoptNames after RegisterProgram and before the first conversion, in a process that runs only one module.
func AdoptNames(stored []string) {
	var packageNames []string // a package's name need not be that of its directory
	for _, t := range ProgramTypes() {
		if name, _, _ := strings.Cut(t.String(), "."); t.PkgPath() != "" {
			packageNames = append(packageNames, t.PkgPath()+".", name+".")
		}
	}
	replacer := strings.NewReplacer(packageNames...)
	neutral := func(name string) string { return importPaths.ReplaceAllString(replacer.Replace(name), "") }
	spellings := map[string][]string{}
	for _, name := range stored {
		spellings[neutral(name)] = append(spellings[neutral(name)], name)
	}
	adopt := func(name string) string {
		// Two import paths name different packages, so exactly one of the names must come from the interpreter.
		if s := spellings[neutral(name)]; len(s) == 1 && strings.Contains(s[0], "/") != strings.Contains(name, "/") {
			return s[0]
		}
		return name
	}
	adoptedNames.Store(&adopt)
	for _, t := range ProgramTypes() {
		Register(t)
	}
}
