package merge

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
)

type merger struct {
	base, ours, theirs *Source
	written            map[string]bool
	conflicts          []string
}

// Merge applies the changes between base and theirs to ours. Where both sides have changed the same lines, ours is
// kept, and conflicts has the label. The result need not compile. It is nil if a source is nil, or if it would have a
// syntax error or lack a change of ours.
func Merge(base, ours, theirs *Source) (result *Source, conflicts []string) {
	if base == nil || ours == nil || theirs == nil {
		return nil, nil
	}
	m := &merger{base: base, ours: ours, theirs: theirs, written: map[string]bool{"": true}}
	for key := range base.modules {
		m.alignLocals(key)
	}
	m.base = &Source{parts: maps.Clone(m.base.parts)}
	m.separateHelpers()
	m.keepHelpers(m.ours, m.theirs)
	m.keepHelpers(m.theirs, m.ours)
	var files []exercises.File
	for _, name := range m.children("") {
		text, err := tidy(m.text(name, ""), m.ours, m.theirs)
		if err != nil {
			return nil, nil
		}
		for _, own := range ours.Files {
			if own.Name == name && tokens(string(own.Text)) == tokens(string(text)) {
				text = own.Text
			}
		}
		files = append(files, exercises.File{Name: name, Text: text})
	}
	if len(m.unwritten(m.ours)) > 0 {
		return nil, nil
	}
	conflicts = slices.DeleteFunc(m.conflicts, func(label string) bool { return label == "" })
	return Parse(files...), append(conflicts, m.unwritten(m.theirs)...)
}

// unwritten returns the labels of the parts that a side has changed, and that the result lacks.
func (m *merger) unwritten(side *Source) (labels []string) {
	for key, p := range side.parts {
		if b := m.base.parts[key]; !m.written[key] && p.label != "" && (b == nil || b.code != p.code) {
			labels = append(labels, p.label)
		}
	}
	return labels
}

// changedByUs reports whether our part with a key, or a part in it, differs from the base.
func (m *merger) changedByUs(key string) bool {
	b, o := m.base.parts[key], m.ours.parts[key]
	return b == nil || b.code != o.code || slices.ContainsFunc(o.children, m.changedByUs)
}

// belongsTo reports whether the result has a part as a child of parent.
func (m *merger) belongsTo(key, parent string) bool {
	switch b, o, t := m.base.parts[key], m.ours.parts[key], m.theirs.parts[key]; {
	case o == nil:
		return b == nil || b.isEmptyHandler() && !t.isEmptyHandler()
	case t == nil:
		return m.changedByUs(key)
	case b != nil && b.parent == o.parent:
		return t.parent == parent
	default:
		return o.parent == parent
	}
}

// children returns the merged list of a part. An element that only one side has follows its predecessor on that side.
func (m *merger) children(parent string) []string {
	list := func(s *Source) []string { return cmp.Or(s.parts[parent], &part{}).children }
	first, second := list(m.ours), list(m.theirs)
	if slices.Equal(first, list(m.base)) {
		first, second = second, first
	}
	keys, at := slices.Clone(first), 0
	for _, key := range second {
		if !slices.Contains(keys, key) {
			keys = slices.Insert(keys, at, key)
		}
		at = max(at, slices.Index(keys, key)+1)
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !m.belongsTo(key, parent) })
}

// text returns the merged text of a part, followed by a comma if that is the separator.
func (m *merger) text(key, separator string) string {
	m.written[key] = true
	b, o, t := m.base.parts[key], m.ours.parts[key], m.theirs.parts[key]
	if b != nil && t == nil {
		m.conflicts = append(m.conflicts, o.label)
	}
	b, o, t = cmp.Or(b, &part{}), cmp.Or(o, t), cmp.Or(t, o)
	merged := func(base, ours, theirs string) string {
		text, ok := mergeText(base, ours, theirs)
		if !ok {
			m.conflicts = append(m.conflicts, o.label)
		}
		return text
	}
	text, inner := merged(b.lead, o.lead, t.lead), cmp.Or(o.separator, t.separator)
	switch {
	case o.isEmptyHandler() == t.isEmptyHandler():
		text += merged(b.head, o.head, t.head)
	case o.isEmptyHandler():
		text += newComments(o.head, b.head+t.head) + t.head
	default:
		text += newComments(t.head, b.head+o.head) + o.head
	}
	for i, child := range m.children(key) {
		if i > 0 && inner == "\n" {
			text = join(text, "\n")
		}
		text = join(text, m.text(child, inner))
	}
	text = join(text, merged(b.tail, o.tail, t.tail)) + strings.TrimSpace(separator)
	if trail := merged(b.trail, o.trail, t.trail); trail != "" {
		text += trail + "\n"
	}
	return text
}

var comment = regexp.MustCompile(`//.*|(?s:/\*.*?\*/)`)

// newComments returns the comments of an empty handler that known lacks, one on each line.
func newComments(handler, known string) (lines string) {
	for _, c := range comment.FindAllString(handler, -1) {
		if !strings.Contains(known, c) {
			lines += c + "\n"
		}
	}
	return lines
}

// join concatenates two texts, which share a line break if both have one.
func join(a, b string) string {
	if strings.HasPrefix(b, "\n") {
		a = strings.TrimSuffix(a, "\n")
	}
	return a + b
}

// mergeText returns ours and false if the changes conflict.
func mergeText(base, ours, theirs string) (string, bool) {
	switch b, o, t := tokens(base), tokens(ours), tokens(theirs); {
	case t == b || t == o:
		return ours, true
	case o == b:
		return theirs, true
	}
	return linediff.Merge(base, ours, theirs)
}
