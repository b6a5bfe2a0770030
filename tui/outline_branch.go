package tui

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// branch is a part of an outline: a value behind its name, with what is in it below.
type branch struct {
	// key is what stands before the value: the key of an element, or one of the types below; nil for nothing.
	key any
	// v is the value, or a group or lines.
	v    any
	open bool
	subs []branch // nil until they are needed
}

// What stands before a value, when that is no key.
type (
	caption string // as it is written; by itself it is a line of text
	field   string // of a record
	nth     int    // in a list
	// Labeler is a key that formats itself.
	Labeler interface{ Label() string }
	// Summarizer is a key that appends a summary to its row while its Group is collapsed.
	Summarizer interface{ Summary() string }
)

// What an outline has in the place of values.
type (
	// group is branches that belong together.
	group func() []branch
	// lines are texts for w cells, which have no head.
	lines func(w int) []string
)

// headless reports whether a branch has no row of its own.
func (b *branch) headless() bool {
	_, text := b.v.(lines)
	return text
}

// titled reports whether a branch is nothing but what its row begins with.
func (b *branch) titled() bool {
	switch b.v.(type) {
	case nil:
		_, line := b.key.(caption)
		return line
	case group, lines:
		return true
	}
	return false
}

// textual reports whether a branch is a value without elements: a text may have more than its row has room for.
func (b *branch) textual() bool {
	switch b.v.(type) {
	case nil, group, lines:
		return false
	}
	return leaf(b.v)
}

// label is what a row begins with, with the keys of the run in their colours.
func (b *branch) label(keys *keyColors) string {
	switch k := b.key.(type) {
	case nil:
		return ""
	case caption:
		return string(k)
	case field:
		return draw.Sanitize(string(k)) + ": "
	case nth:
		return draw.Muted.Render(strconv.Itoa(int(k))+":") + " "
	case Labeler:
		return k.Label()
	}
	return keys.key(b.key) + ": "
}

// is reports whether a key leads to the branch.
func (b *branch) is(key any) bool {
	switch k := b.key.(type) {
	case nil:
		return value.Equal(b.v, key) // an element of a set
	case caption, Labeler:
		return false
	case field:
		return key == string(k)
	case nth:
		return key == int64(k)
	}
	return value.Equal(b.key, key)
}

// text is all of a value without elements.
func (b *branch) text() string {
	if s, ok := b.v.(string); ok {
		return draw.Sanitize(s)
	}
	return spelled(b.v)
}

// size is how many branches are below.
func (b *branch) size() int {
	if _, ok := b.v.(group); ok {
		b.unfold(0)
		return len(b.subs)
	}
	return length(b.v)
}

// fits reports whether a branch is seen as a whole in its row.
func (b *branch) fits(w, depth int) bool {
	if _, ok := b.v.(group); ok {
		return false
	}
	return draw.Width(b.label(nil)+show(b.v)) <= room(w, depth)
}

// unfold keeps what is below a branch, for w cells.
func (b *branch) unfold(w int) {
	if b.subs != nil {
		return
	}
	if b.subs = b.below(w); !b.textual() {
		return
	}
	for _, l := range broken(b.text(), w) {
		b.subs = append(b.subs, branch{key: caption(l)})
	}
}

// below takes a branch apart, for w cells. A text is no collection: there is nothing below it.
func (b *branch) below(w int) []branch {
	if b.subs != nil {
		return b.subs
	}
	var out []branch
	switch v := b.v.(type) {
	case group:
		return v()
	case lines:
		for _, l := range v(w) {
			out = append(out, branch{key: caption(l)})
		}
	case *value.Map:
		out = make([]branch, 0, v.Len())
		for k, e := range v.All() {
			out = append(out, branch{key: k, v: e})
		}
	case *value.Set:
		out = make([]branch, 0, v.Len())
		for e := range v.All() {
			out = append(out, branch{v: e})
		}
	case *value.List:
		out = make([]branch, 0, v.Len())
		for e := range v.All() {
			out = append(out, branch{key: nth(len(out)), v: e})
		}
	case *value.Record:
		for i, f := range v.Type().Fields {
			out = append(out, branch{key: field(f), v: v.At(i)})
		}
	}
	return out
}

// forgetLines drops texts that were broken for another width.
func forgetLines(bs []branch) {
	for i := range bs {
		if b := &bs[i]; b.headless() || b.textual() {
			b.subs = nil
		} else {
			forgetLines(b.subs)
		}
	}
}
