package cliargs

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// CheckKeys checks a path's keys against the schema s. It returns a warning for an invalid key, such as a misspelled
// field name, or "" if it finds none. It stops at the first navigator other than Key or Must.
func CheckKeys(s *pstate.Schema, nav []path.Nav) string {
	for _, n := range nav {
		if n.Name != "Key" && n.Name != "Must" {
			return ""
		}
		for _, k := range n.Args {
			if s == nil {
				return ""
			}
			var why string
			if s, why = childSchema(s, k); why != "" {
				return why
			}
		}
	}
	return ""
}

// childSchema returns the schema of the value at key k, or nil if s does not specify one. It returns a warning if s
// does not allow the key.
func childSchema(s *pstate.Schema, k any) (child *pstate.Schema, warning string) {
	var names []string
	switch {
	case s.Kind == pstate.MapSchema:
		if c := s.Key; c.Class == value.KindNone || c.Record != nil || c.Class == value.KindOf(k) {
			return s.Elem, ""
		}
		return nil, fmt.Sprintf("the key %s is %s, but the schema requires %s keys", value.Brief(k),
			value.Describe(k), s.Key)
	case s.Kind == pstate.FixedSchema:
		for _, f := range s.Fields {
			if f.Key == k {
				return f.Schema, ""
			}
			names = append(names, f.Key)
		}
	case s.Record != nil:
		names = s.Record.Fields
		if s.Record.Index(fmt.Sprint(k)) >= 0 {
			return nil, ""
		}
	// Do not warn about other schemas, such as lists. They reject an invalid key with an error when the path runs.
	default:
		return nil, ""
	}
	name, _ := k.(string)
	if like := near.Name(name, names); like != "" {
		return nil, fmt.Sprintf("the schema has no key %s; did you mean %q?", value.Brief(k), like)
	}
	return nil, fmt.Sprintf("the schema has no key %s; its keys are %s", value.Brief(k), strings.Join(names, ", "))
}
