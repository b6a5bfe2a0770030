package valueview

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Branch is a node of an Outline. It shows a value with a label. The value's elements are the branch's children.
type Branch struct {
	// Key labels the row. It is a map key, a Caption, an Index, a Labeler, or nil for no label.
	Key any
	// Value is the content to show: an ordinary value, a [Group] of child branches, or [Lines] of text.
	Value any
	// Expanded reports whether the children are shown.
	Expanded bool
	subs     []Branch // the children, which are computed on first use
}

// Special types for Branch.Key. A Key of any other type is displayed as a map key.
type (
	// Caption is a key that is shown verbatim. A branch with a Caption and no value is a line of text.
	Caption string
	field   string // a field name of a record
	// Index is the key of a list element.
	Index int
	// Labeler is a Branch.Key that supplies its own label text.
	Labeler interface{ Label() string }
	// Summarizer is a Branch.Key that supplies a summary, to be shown while the branch is collapsed. It applies only if
	// the branch's Value is a Group.
	Summarizer interface{ Summary() string }
)

// Special types for Branch.Value. A Value of any other type is displayed as Rama data.
type (
	// Group is a branch value that produces the branch's children on demand.
	Group func() []Branch
	// Lines is a Branch.Value that produces lines of text for a width of w terminal columns. The lines are shown
	// without a heading row.
	Lines func(w int) []string
)

// isLines reports whether a branch is a block of text, which is shown without a heading row.
func (b *Branch) isLines() bool {
	_, text := b.Value.(Lines)
	return text
}

// LabelOnly reports whether the branch has no data value to show next to its label. The heading of a Group is an
// example.
func (b *Branch) LabelOnly() bool {
	switch b.Value.(type) {
	case nil:
		_, line := b.Key.(Caption)
		return line
	case Group, Lines:
		return true
	}
	return false
}

// isText reports whether the branch holds a scalar, such as a long string. Such a branch expands into lines of text,
// whereas a collection expands into its elements.
func (b *Branch) isText() bool {
	switch b.Value.(type) {
	case nil, Group, Lines:
		return false
	}
	return brief.IsLeaf(b.Value)
}

// label formats b.Key, which is shown at the start of the branch's row. Partitioning keys are coloured.
func (b *Branch) label(keys *KeyColors) string {
	switch k := b.Key.(type) {
	case nil:
		return ""
	case Caption:
		return string(k)
	case field:
		return draw.Sanitize(string(k)) + ": "
	case Index:
		return draw.Muted.Render(strconv.Itoa(int(k))+":") + " "
	case Labeler:
		return k.Label()
	}
	return keys.FormatKey(b.Key) + ": "
}

// hasKey reports whether key identifies this branch within its parent. key can be a map key, a field name, a list index
// or a set element.
func (b *Branch) hasKey(key any) bool {
	switch k := b.Key.(type) {
	case nil:
		return value.Equal(b.Value, key) // a set element is its own key
	case Caption, Labeler:
		return false
	case field:
		return key == string(k)
	case Index:
		return key == int64(k)
	}
	return value.Equal(b.Key, key)
}

// text returns the full text of a leaf value. It is not safe to print.
func (b *Branch) text() string {
	return value.Text(b.Value)
}

// printed returns the full text of a leaf value for the screen. Each line of a string is quoted separately.
func (b *Branch) printed() string {
	s, isString := b.Value.(string)
	if !isString {
		return draw.Sanitize(b.text())
	}
	var lines []string
	for line := range strings.Lines(s) {
		lines = append(lines, strconv.Quote(line))
	}
	return strings.Join(lines, "\n")
}

// size returns the number of children.
func (b *Branch) size() int {
	if _, ok := b.Value.(Group); ok {
		b.loadChildren(0)
		return len(b.subs)
	}
	return brief.Len(b.Value)
}

// fits reports whether the whole branch fits on one row.
func (b *Branch) fits(w, depth int) bool {
	if _, ok := b.Value.(Group); ok {
		return false
	}
	return draw.Width(b.label(nil)+Format(b.Value)) <= contentWidth(w, depth)
}

// loadChildren computes the branch's children and caches them in b.subs. w is the available width in cells.
func (b *Branch) loadChildren(w int) {
	if b.subs != nil {
		return
	}
	if b.subs = b.children(w); !b.isText() {
		return
	}
	for _, l := range wrapLongText(b.printed(), w) {
		b.subs = append(b.subs, Branch{Key: Caption(l)})
	}
}

// children returns one branch for each item in b.Value, such as a map entry or a line of text. Text is rendered at
// width w.
func (b *Branch) children(w int) []Branch {
	if b.subs != nil {
		return b.subs
	}
	var out []Branch
	switch v := b.Value.(type) {
	case Group:
		return v()
	case Lines:
		for _, l := range v(w) {
			out = append(out, Branch{Key: Caption(l)})
		}
	}
	out = slices.Grow(out, brief.Len(b.Value))
	for e := range brief.Elements(b.Value) {
		switch b.Value.(type) {
		case *value.Set:
			e.Key = nil
		case *value.List:
			e.Key = Index(len(out))
		case *value.Record:
			e.Key = field(e.Key.(string))
		}
		out = append(out, Branch{Key: e.Key, Value: e.Value})
	}
	return out
}

// clearWrappedText discards the branches' cached wrapped text. It is called when the width changes.
func clearWrappedText(bs []Branch) {
	for i := range bs {
		if b := &bs[i]; b.isLines() || b.isText() {
			b.subs = nil
		} else {
			clearWrappedText(b.subs)
		}
	}
}
