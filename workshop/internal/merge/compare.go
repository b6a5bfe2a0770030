package merge

import (
	"maps"
	"slices"
	"strings"
)

// Part describes a declaration, a field, a schema key, a statement of a module or a handler. It has the same key in
// every version of a program.
type Part struct {
	Label string // see Source.Code
	File  string
	Code  string // in a form for comparisons, without the parts inside it and the comments around it
}

// Part returns the zero Part if s is nil or lacks the key.
func (s *Source) Part(key string) Part {
	if s == nil || s.parts[key] == nil {
		return Part{}
	}
	p, file := s.parts[key], key
	for s.parts[file].parent != "" {
		file = s.parts[file].parent
	}
	return Part{Label: p.label, File: file, Code: tokens(p.head + "\n" + p.tail)}
}

// ChangedParts returns the sorted keys of the parts whose Code differs. It returns nil if a source is nil.
func ChangedParts(from, to *Source) []string {
	if from == nil || to == nil {
		return nil
	}
	parts := maps.Clone(from.parts)
	maps.Copy(parts, to.parts)
	maps.DeleteFunc(parts, func(key string, p *part) bool {
		isFileOrImport := p.parent == "" || p.label == ""
		a, b := from.parts[key], to.parts[key]
		isUntouched := a != nil && b != nil && a.code == b.code // saves scanning the part again
		return isFileOrImport || isUntouched || from.Part(key).Code == to.Part(key).Code
	})
	return slices.Sorted(maps.Keys(parts))
}

// IsRenamed reports whether a function of from is in to under a new name.
func IsRenamed(from, to *Source, name string) bool {
	rest, isFunction := strings.CutPrefix(from.Part(name).Code, "func "+name+" ")
	for key := range to.parts {
		if isFunction && from.parts[key] == nil && to.Part(key).Code == "func "+key+" "+rest {
			return true
		}
	}
	return false
}

// Contains reports whether deleting tokens from p can result in other.
func (p Part) Contains(other Part) bool {
	rest := strings.Fields(other.Code)
	for token := range strings.FieldsSeq(p.Code) {
		if len(rest) > 0 && rest[0] == token {
			rest = rest[1:]
		}
	}
	return len(rest) == 0
}

// Distance counts the tokens that only one of two parts has, in any order.
func (p Part) Distance(other Part) (distance int) {
	surplus := map[string]int{}
	for token := range strings.FieldsSeq(p.Code) {
		surplus[token]++
	}
	for token := range strings.FieldsSeq(other.Code) {
		surplus[token]--
	}
	for _, n := range surplus {
		distance += max(n, -n)
	}
	return distance
}
